package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Materialized;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.function.SupportFunctions;
import io.halcyon.sql.pgcatalog.AclColumns;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.pgcatalog.deparse.DefaultValueDeparser;
import io.halcyon.sql.pgcatalog.deparse.IndexDeparser;
import io.halcyon.sql.reference.TextPrinter;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/// `pg_class`, `pg_attribute` and `pg_attrdef`. Stateless.
final class PgRelations {
  private static final long HEAP = 2;
  private static final Map<String, Long> METHODS =
      new TreeMap<>(
          Map.of("btree", 403L, "gist", 783L, "gin", 2742L, "hnsw", 15_602L, "ivfflat", 15_603L));
  private static final int ATTRDEFS_FROM = 1 << 29;

  private PgRelations() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_class", PgRelations::classes),
        SystemTable.of("pg_catalog.pg_attribute", PgRelations::attributes),
        SystemTable.of("pg_catalog.pg_attrdef", PgRelations::defaults),
        PgSecurityLabels.CATALOG,
        PgSecurityLabels.VIEW,
        SystemTable.of(
            "pg_catalog.pg_am",
            (_, _, rows) -> {
              method(rows, HEAP, "heap", "t", "heap_tableam_");
              METHODS.forEach(
                  (name, oid) -> method(rows, oid, name, "i", name.equals("btree") ? "bt" : name));
            }));
  }

  /// Tools list only the methods whose handler is in `pg_proc`.
  private static void method(SystemRows rows, long oid, String name, String type, String prefix) {
    var _ =
        rows.next()
            .set("oid", oid)
            .set("amname", name)
            .set("amtype", type)
            .set("amhandler", SupportFunctions.orCallable(prefix + "handler").getFirst().id());
  }

  /// Returns the OID of an index's access method.
  static long methodOf(TableDescriptor table, IndexDescriptor index) {
    return methodNamed(IndexDeparser.method(table, index));
  }

  static long methodNamed(String name) {
    return Objects.requireNonNull(METHODS.get(name));
  }

  private static void classes(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (SystemTable table :
        rows.wanted(wantedSystemTables(rows, "oid"), "relname", each -> each.relation().name())) {
      RelationDescriptor relation = table.relation();
      int width = relation.columns().size();
      long schema = SystemOids.schemaId(relation.schema(), catalog);
      String kind = table.view() ? "v" : "r";
      relation(rows, relation.id(), relation.name(), schema, kind, width);
      var _ =
          rows.set("reltype", table.rowType().oid())
              .set("relisshared", table.shared())
              .set("relam", table.view() ? 0 : HEAP)
              .set("relreplident", "n")
              .set("relacl", PgInitialPrivileges.of(table, catalog, session));
    }
    List<Descriptor> byOid = rows.wantedByAny(catalog.all(), "oid", PgRelations::relationIds);
    for (Descriptor descriptor : rows.wantedByAny(byOid, "relname", PgRelations::relationNames)) {
      switch (descriptor) {
        case TableDescriptor table -> table(rows, table, catalog, session);
        case ViewDescriptor view -> {
          relation(rows, view.id(), view.name(), view.schema(), "v", view.columns().size());
          setOwnerAndAcl(rows, view.id(), "r", catalog, session);
          var _ =
              rows.set("reloptions", DatabaseRows.config(view.written()))
                  .set("relhastriggers", !view.triggers().isEmpty());
        }
        case SequenceDescriptor sequence -> {
          relation(rows, sequence.id(), sequence.name(), sequence.schema(), "S", 3);
          setOwnerAndAcl(rows, sequence.id(), "s", catalog, session);
          var _ = rows.set("reltuples", 1.0);
          if (catalog.find(sequence.ownerTable()) instanceof TableDescriptor owner) {
            markUnlogged(rows, owner);
          }
        }
        case CompositeDescriptor type -> {
          relation(
              rows,
              type.relationId(),
              type.name(),
              type.schema(),
              "c",
              type.attributes().size() + type.dropped().size());
          var _ = rows.set("reltype", type.id()).set("relowner", catalog.owner(type.id()).id());
        }
        default -> {
          // Not a relation.
        }
      }
    }
  }

  private static List<SystemTable> wantedSystemTables(SystemRows rows, String oidColumn) {
    return rows.wanted(SystemTables.all(), oidColumn, table -> table.relation().id());
  }

  /// Returns the OIDs that an object's rows of `pg_class` may have.
  private static List<?> relationIds(Descriptor object) {
    return withIndexes(
        object,
        object instanceof CompositeDescriptor type ? type.relationId() : object.id(),
        IndexDescriptor::id);
  }

  private static List<?> relationNames(Descriptor object) {
    return withIndexes(object, object.name(), IndexDescriptor::name);
  }

  private static <V> List<V> withIndexes(
      Descriptor object, V own, Function<IndexDescriptor, V> ofIndex) {
    return object instanceof TableDescriptor table
        ? Stream.concat(Stream.of(own), table.indexes().stream().map(ofIndex)).toList()
        : List.of(own);
  }

  private static void setOwnerAndAcl(
      SystemRows rows, int id, String kind, CatalogSnapshot catalog, SessionContext session) {
    var _ =
        rows.set("relowner", catalog.owner(id).id())
            .set("reltype", RowTypes.oid(catalog.find(id)))
            .set("relacl", AclColumns.acl(id, kind, catalog, session));
  }

  private static void table(
      SystemRows rows, TableDescriptor table, CatalogSnapshot catalog, SessionContext session) {
    boolean keys = !table.foreignKeys().isEmpty() || !catalog.referring(table.id()).isEmpty();
    Materialized view = table.materialized();
    String kind = view == null ? "r" : "m";
    relation(rows, table.id(), table.name(), table.schema(), kind, lastNumber(table));
    setOwnerAndAcl(rows, table.id(), "r", catalog, session);
    TableStatistics known = session.services().inspection().statistics(table.id());
    var _ =
        rows.set("relam", HEAP)
            .set("reltablespace", PgTablespaces.oid(table, catalog))
            .set("reltuples", known == null ? -1.0 : (double) (float) known.rows())
            // As in PostgreSQL, a rewrite or a truncation changes it.
            .set("relfilenode", table.partitioned() ? 0 : Math.abs(table.origin()))
            .set("relispopulated", view == null || view.populated())
            .set("relreplident", String.valueOf(table.replication().identity().code()))
            .set("relrowsecurity", table.security().enabled())
            .set("relforcerowsecurity", table.security().forced())
            .set("relchecks", table.checks().size())
            .set("relhasindex", !DdlDeparser.visibleIndexes(table).isEmpty())
            // psql looks for foreign keys only if this is set.
            .set("relhastriggers", keys || !table.triggers().isEmpty());
    markUnlogged(rows, table);
    PgPartitions.ofTable(rows, table, catalog, session);
    for (IndexDescriptor index : DdlDeparser.visibleIndexes(table)) {
      int parts = index.parts().size() + index.include().size();
      relation(rows, index.id(), index.name(), table.schema(), "i", parts);
      var _ =
          rows.set("relam", methodOf(table, index))
              .set("reltablespace", PgTablespaces.oid(table, catalog))
              .set(
                  "reltuples",
                  known == null || index.predicate() != null ? -1.0 : (double) (float) known.rows())
              .set("relreplident", "n")
              .set("reloptions", DatabaseRows.config(IndexDeparser.parameters(index)))
              .set("relowner", catalog.owner(table.id()).id());
      markUnlogged(rows, table);
      PgPartitions.ofIndex(rows, table, index, catalog);
    }
  }

  /// Indexes and owned sequences have their table's persistence.
  private static void markUnlogged(SystemRows rows, TableDescriptor table) {
    if (table.replication().unlogged()) {
      var _ = rows.set("relpersistence", "u");
    }
  }

  private static void relation(
      SystemRows rows, long id, String name, long schema, String kind, int width) {
    var _ =
        rows.next()
            .set("oid", id)
            .set("relname", name)
            .set("relnamespace", schema)
            .set("relowner", SystemOids.OWNER)
            .set("relfilenode", kind.equals("v") || kind.equals("c") ? 0 : id)
            .set("reltuples", -1.0)
            .set("relpersistence", schema == SchemaDescriptor.TEMPORARY.id() ? "t" : "p")
            .set("relkind", kind)
            .set("relnatts", width)
            .set("relhasrules", kind.equals("v") || kind.equals("m"))
            .set("relispopulated", true)
            .set("relreplident", kind.equals("r") || kind.equals("m") ? "d" : "n")
            .all(0, "reltype", "reloftype", "relam", "reltablespace", "relpages", "relallvisible")
            .all(0, "reltoastrelid", "relchecks", "relrewrite")
            .all(false, "relhasindex", "relisshared", "relhastriggers", "relhassubclass")
            .all(false, "relrowsecurity", "relforcerowsecurity", "relispartition");
  }

  private static void attributes(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    wantedSystemTables(rows, "attrelid").forEach(table -> columns(rows, table.relation()));
    for (Descriptor descriptor :
        rows.wantedByAny(catalog.all(), "attrelid", PgRelations::relationIds)) {
      switch (descriptor) {
        case TableDescriptor table -> {
          columns(rows, table, catalog, session);
          DdlDeparser.visibleIndexes(table).forEach(index -> parts(rows, table, index, catalog));
        }
        case ViewDescriptor view -> {
          for (int i = 0; i < view.columns().size(); i++) {
            SqlType type = view.typeOf(i, catalog);
            String name = view.columns().get(i);
            attribute(rows, view.id(), name, type, i + 1, view.modifiers().get(i));
            var _ = rows.set("attacl", AclColumns.columnAcl(view.id(), i + 1, catalog, session));
          }
        }
        case SequenceDescriptor sequence -> columns(rows, catalog.described(sequence));
        case CompositeDescriptor type -> {
          for (TypeDetails.Field field : catalog.type(type.id()).fields()) {
            attribute(
                rows,
                type.relationId(),
                field.name(),
                field.type(),
                field.number(),
                field.modifier());
          }
          type.dropped().forEach(number -> droppedColumn(rows, type.relationId(), number));
        }
        default -> {
          // No columns.
        }
      }
    }
  }

  private static int lastNumber(TableDescriptor table) {
    return DdlDeparser.visibleColumns(table).stream()
        .mapToInt(ColumnDescriptor::id)
        .max()
        .orElse(0);
  }

  private static void columns(SystemRows rows, RelationDescriptor computed) {
    int number = 1;
    for (RelationDescriptor.Column column : computed.columns()) {
      attribute(rows, computed.id(), column.name(), column.type(), number++, -1);
      var _ = rows.set("attnotnull", computed.kind() == RelationDescriptor.Kind.SEQUENCE);
    }
  }

  /// Adds a table's columns. `pg_dump` relies on gapless column numbers, so removed and hidden
  /// columns are listed as dropped.
  private static void columns(
      SystemRows rows, TableDescriptor table, CatalogSnapshot catalog, SessionContext session) {
    systemColumn(rows, table, "tableoid", Types.OID, -6);
    systemColumn(rows, table, "xmax", Types.XID, -4);
    systemColumn(rows, table, "xmin", Types.XID, -2);
    systemColumn(rows, table, "ctid", Types.TID, -1);
    BitSet shown = new BitSet();
    for (ColumnDescriptor column : DdlDeparser.visibleColumns(table)) {
      column(rows, table, column);
      var _ = rows.set("attacl", AclColumns.columnAcl(table.id(), column.id(), catalog, session));
      shown.set(column.id());
    }
    for (int number = shown.nextClearBit(1);
        number < shown.length();
        number = shown.nextClearBit(number + 1)) {
      droppedColumn(rows, table.id(), number);
    }
  }

  private static void droppedColumn(SystemRows rows, int relation, int number) {
    attribute(rows, relation, "........pg.dropped." + number + "........", Types.INT4, number, -1);
    var _ = rows.all(0, "atttypid", "attstattarget").set("attisdropped", true);
  }

  private static void systemColumn(
      SystemRows rows, TableDescriptor table, String name, SqlType type, int number) {
    if (table.column(name) == null) {
      attribute(rows, table.id(), name, type, number, -1);
      var _ = rows.set("attnotnull", true).set("attstattarget", 0);
    }
  }

  private static void column(SystemRows rows, TableDescriptor table, ColumnDescriptor column) {
    attribute(rows, table.id(), column.name(), column.sqlType(), column.id(), column.modifier());
    String identity =
        switch (column.generated()) {
          case IDENTITY_ALWAYS -> "a";
          case IDENTITY_BY_DEFAULT -> "d";
          case NO, STORED -> "";
        };
    boolean stored = column.generated() == ColumnDescriptor.Generated.STORED;
    var _ =
        rows.set("attnotnull", column.notNull())
            .set("atthasdef", column.defaultText() != null && !column.identity())
            .set("attidentity", identity)
            .set("atthasmissing", column.missing() != null)
            .set(
                "attmissingval",
                column.missing() == null
                    ? null
                    : SqlArray.of(Types.TEXT, List.of(column.missing())))
            .set("attislocal", table.partition() == null)
            .set("attinhcount", table.partition() == null ? 0 : 1)
            .set("attgenerated", stored ? "s" : "");
  }

  private static void parts(
      SystemRows rows, TableDescriptor table, IndexDescriptor index, CatalogSnapshot catalog) {
    Set<String> taken = new HashSet<>();
    int number = 1;
    for (IndexDescriptor.Part part : index.written()) {
      boolean expression = part.column() == 0;
      SqlType type =
          expression ? catalog.type(part.type()) : table.columnById(part.column()).sqlType();
      int modifier = expression ? -1 : table.columnById(part.column()).modifier();
      attribute(rows, index.id(), partName(table, part, taken, catalog), type, number++, modifier);
      var _ = rows.set("attcollation", PgConstraints.collation(table, part));
    }
    for (int id : index.include()) {
      ColumnDescriptor column = table.columnById(id);
      attribute(rows, index.id(), column.name(), column.sqlType(), number++, column.modifier());
      var _ = rows.set("attcollation", 0);
    }
  }

  private static String partName(
      TableDescriptor table,
      IndexDescriptor.Part part,
      Set<String> taken,
      CatalogSnapshot catalog) {
    String expression = part.expression();
    String stem =
        expression == null
            ? table.columnById(part.column()).name()
            : TextPrinter.columnName(expression, table, catalog);
    String name = stem;
    for (int suffix = 1; !taken.add(name); suffix++) {
      name = stem + suffix;
    }
    return name;
  }

  private static void attribute(
      SystemRows rows, long relation, String name, SqlType type, int number, int modifier) {
    var _ =
        rows.next()
            .set("attrelid", relation)
            .set("attname", name)
            .set("atttypid", type.declaredOid())
            .set("attstattarget", -1)
            .set("attlen", type.length())
            .set("attnum", number)
            .set("attndims", type.isArray() ? 1 : 0)
            .set("attcacheoff", -1)
            .set("atttypmod", type.domain() == null ? modifier : -1)
            .set("attcollation", type.collationOid())
            .set("attislocal", true)
            .set("attinhcount", 0)
            .all("", "attcompression", "attidentity", "attgenerated")
            .all(false, "attnotnull", "atthasdef", "atthasmissing", "attisdropped");
    TypeStorage.ofAttribute(rows, type);
  }

  /// Returns the OID of a column's default.
  static long defaultId(TableDescriptor table, ColumnDescriptor column) {
    return ATTRDEFS_FROM + table.id() * 1_600L + column.id();
  }

  private static void defaults(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (TableDescriptor table : rows.wantedTables(catalog, "adrelid")) {
      for (ColumnDescriptor column : DdlDeparser.visibleColumns(table)) {
        if (column.defaultText() != null && !column.identity()) {
          String text = DefaultValueDeparser.of(table, column, session.searchPath(), catalog);
          var _ =
              rows.next()
                  .set("oid", defaultId(table, column))
                  .set("adrelid", table.id())
                  .set("adnum", column.id())
                  .set("adbin", text);
        }
      }
    }
  }
}
