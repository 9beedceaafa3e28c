package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.PublicationDescriptor.Operation;
import io.halcyon.sql.catalog.Publications;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableReplication.Membership;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.ObjectClass;
import io.halcyon.sql.pgcatalog.ObjectDirectory;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.deparse.ExpressionDeparser;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The tables and functions of `pg_catalog` about publications. Stateless.
public final class PgPublications {
  /// The OID of `pg_publication`.
  static final long CATALOG = 6104;

  private PgPublications() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_publication", PgPublications::publications),
        SystemTable.of("pg_catalog.pg_publication_namespace", PgPublications::schemas),
        SystemTable.of("pg_catalog.pg_publication_rel", PgPublications::members),
        SystemTable.of("pg_catalog.pg_publication_tables", PgPublications::published));
  }

  private static void publications(
      CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (PublicationDescriptor each : catalog.publications().all()) {
      var _ =
          rows.next()
              .set("oid", each.id())
              .set("pubname", each.name())
              .set("pubowner", catalog.owner(each.id()).id())
              .set("puballtables", each.allTables())
              .set("pubinsert", each.operations().contains(Operation.INSERT))
              .set("pubupdate", each.operations().contains(Operation.UPDATE))
              .set("pubdelete", each.operations().contains(Operation.DELETE))
              .set("pubtruncate", each.operations().contains(Operation.TRUNCATE))
              .set("pubviaroot", each.viaRoot());
    }
  }

  private static void schemas(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (PublicationDescriptor each : catalog.publications().all()) {
      for (PublicationDescriptor.Schema entry : each.schemas()) {
        var _ =
            rows.next()
                .set("oid", entry.id())
                .set("pnpubid", each.id())
                .set("pnnspid", entry.schema());
      }
    }
  }

  private static void members(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (PublicationDescriptor each : catalog.publications().all()) {
      for (TableDescriptor table : catalog.publications().members(each)) {
        Membership entry = Objects.requireNonNull(table.replication().in(each.id()));
        var _ =
            rows.next()
                .set("oid", entry.id())
                .set("prpubid", each.id())
                .set("prrelid", table.id())
                .set("prqual", filter(entry, table, catalog, session))
                .set("prattrs", columns(entry));
      }
    }
  }

  private static void published(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (PublicationDescriptor each : catalog.publications().all()) {
      for (TableDescriptor table : catalog.publications().tables(each)) {
        Membership entry = Publications.restriction(each, table);
        Map<Integer, String> columns = new TreeMap<>(table.numberedColumns());
        if (entry != null && !entry.columns().isEmpty()) {
          columns.keySet().retainAll(entry.columns());
        }
        var _ =
            rows.next()
                .set("pubname", each.name())
                .set("schemaname", catalog.schemaName(table.schema()))
                .set("tablename", table.name())
                .set(
                    "attnames",
                    columns.isEmpty()
                        ? null
                        : SqlArray.of(Types.NAME, List.copyOf(columns.values())))
                .set("rowfilter", filter(entry, table, catalog, session));
      }
    }
  }

  /// Returns the rows of `pg_get_publication_tables`.
  ///
  /// @throws SqlError 42704 if there is no such publication
  public static List<@Nullable Object[]> tablesOf(
      String name, CatalogSnapshot catalog, SessionContext session) {
    PublicationDescriptor publication = catalog.publications().require(name);
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (TableDescriptor table : catalog.publications().tables(publication)) {
      Membership entry = Publications.restriction(publication, table);
      rows.add(
          new @Nullable Object[] {
            (long) table.id(), columns(entry), filter(entry, table, catalog, session)
          });
    }
    return rows;
  }

  /// Implements `pg_relation_is_publishable`; null if there is no such relation.
  public static @Nullable Boolean isPublishable(long oid, CatalogSnapshot catalog) {
    if (catalog.find((int) oid) instanceof Relation relation) {
      return Publications.isPublishable((Descriptor) relation);
    }
    return ObjectDirectory.of(catalog).all(ObjectClass.RELATION).containsKey(oid)
        ? Boolean.FALSE
        : null;
  }

  private static @Nullable SqlArray columns(@Nullable Membership entry) {
    return entry == null || entry.columns().isEmpty()
        ? null
        : PgConstraints.vector(Types.INT2, entry.columns());
  }

  private static @Nullable String filter(
      @Nullable Membership entry,
      TableDescriptor table,
      CatalogSnapshot catalog,
      SessionContext session) {
    String text = entry == null ? null : entry.filter();
    if (text == null) {
      return null;
    }
    // psql and pg_dump print the text after `WHERE`, where it needs its parentheses.
    String shown =
        ExpressionDeparser.deparse(
            text, ExpressionDeparser.NameScope.table(table), session.searchPath(), catalog);
    return "(" + shown + ")";
  }
}
