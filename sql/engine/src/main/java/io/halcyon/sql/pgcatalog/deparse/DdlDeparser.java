package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.pgcatalog.ObjectDirectory;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeNames;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds catalog objects by their OIDs, and writes their names as DDL does under a search path. The
/// definitions come from {@link TableDeparser}, {@link IndexDeparser}, {@link ConstraintDeparser}
/// and the other deparsers of this package. Stateless.
public final class DdlDeparser {
  private DdlDeparser() {}

  /// Returns whether a relation's unqualified name resolves to it, or null if it does not exist.
  public static @Nullable Boolean isVisible(long oid, List<String> path, CatalogSnapshot catalog) {
    Descriptor found = catalog.find((int) oid);
    if (found instanceof Relation relation) {
      return isVisible(relation, path, catalog);
    }
    RelationDescriptor system = SystemTables.find(oid);
    if (system != null) {
      return system.schema().equals("pg_catalog") || path.contains(system.schema());
    }
    CompositeDescriptor type = CompositeDescriptor.ofRelation((int) oid, catalog);
    if (type != null) {
      return path.contains(catalog.schemaName(type.schema()));
    }
    TableDescriptor table = tableOfIndex(oid, catalog);
    return table == null ? null : path.contains(catalog.schemaName(table.schema()));
  }

  private static boolean isVisible(Relation relation, List<String> path, CatalogSnapshot catalog) {
    for (String name : path) {
      SchemaDescriptor schema = catalog.schema(name);
      Relation found = schema == null ? null : catalog.relation(schema.id(), relation.name());
      if (found != null) {
        return found.id() == relation.id();
      }
    }
    return false;
  }

  /// Returns the columns that are not hidden.
  public static List<ColumnDescriptor> visibleColumns(TableDescriptor table) {
    return table.columns().stream().filter(column -> !column.hidden()).toList();
  }

  /// Returns the user-visible indexes, which excludes the index of a hidden primary key.
  public static List<IndexDescriptor> visibleIndexes(TableDescriptor table) {
    return table.indexes().stream()
        .filter(index -> !index.primary() || table.hasPrimaryKey())
        .toList();
  }

  /// Returns the table of the index with an OID, or null if there is none.
  public static @Nullable TableDescriptor tableOfIndex(long oid, CatalogSnapshot catalog) {
    for (Descriptor descriptor : catalog.withPart((int) oid)) {
      if (descriptor instanceof TableDescriptor table
          && table.indexes().stream().anyMatch(index -> index.id() == oid)) {
        return table;
      }
    }
    return null;
  }

  /// Returns the name of an index, qualified unless its schema is on the search path. Returns null
  /// if it does not exist.
  public static @Nullable String nameOfIndex(long oid, List<String> path, CatalogSnapshot catalog) {
    TableDescriptor table = tableOfIndex(oid, catalog);
    if (table == null) {
      return null;
    }
    IndexDescriptor index = indexOf(table, oid);
    String schema = catalog.schemaName(table.schema());
    return QuotedName.along(path, schema, index.name());
  }

  /// Returns the OID of a schema, or null if no schema has that name.
  public static @Nullable Long schemaId(String name, CatalogSnapshot catalog) {
    long id = SystemOids.schemaId(name, catalog);
    return id == 0 ? null : (Long) id;
  }

  /// Returns the SQL name of a schema, or null if no schema has that OID.
  public static @Nullable String schemaName(long oid, CatalogSnapshot catalog) {
    for (String name : List.of("pg_catalog", "information_schema")) {
      if (SystemOids.schemaId(name, catalog) == oid) {
        return name;
      }
    }
    return catalog.find((int) oid) instanceof SchemaDescriptor schema
        ? QuotedName.of(schema.name())
        : null;
  }

  /// Returns the name of the sequence that belongs to a column; null if there is none.
  ///
  /// @throws SqlError if there is no such column
  public static @Nullable String sequenceOf(long relation, String column, CatalogSnapshot catalog) {
    ColumnDescriptor found =
        catalog.find((int) relation) instanceof TableDescriptor table ? table.column(column) : null;
    RelationDescriptor described =
        catalog.find((int) relation) instanceof Relation stored
            ? catalog.described(stored)
            : SystemTables.find(relation);
    if (found == null
        && described != null
        && Lists.any(described.columns(), each -> !each.hidden() && each.name().equals(column))) {
      return null;
    }
    // An index or a composite type.
    if (described == null && ObjectDirectory.of(catalog).columns(relation).containsValue(column)) {
      return null;
    }
    if (found == null) {
      throw new SqlError(
          SqlState.UNDEFINED_COLUMN,
          "column \"%s\" of relation \"%s\" does not exist"
              .formatted(column, nameOf((int) relation, catalog)));
    }
    for (Descriptor descriptor : catalog.dependents((int) relation)) {
      if (descriptor instanceof SequenceDescriptor sequence
          && sequence.ownerTable() == relation
          && sequence.ownerColumn() == found.id()) {
        return QuotedName.of(catalog.schemaName(sequence.schema()))
            + "."
            + QuotedName.of(sequence.name());
      }
    }
    return null;
  }

  private static String nameOf(int id, CatalogSnapshot catalog) {
    Descriptor found = catalog.find(id);
    return found == null ? Integer.toString(id) : found.name();
  }

  /// Returns the schema name of a type; for a domain, that of its base type.
  public static String schemaOf(SqlType type, CatalogSnapshot catalog) {
    int oid = type.isArray() ? type.elementOid() : type.oid();
    int relation = RowTypes.relation(oid);
    return switch (catalog.find(relation == 0 ? oid : relation)) {
      case UserDefinedType userType -> catalog.schemaName(userType.schema());
      case Relation of when relation != 0 -> catalog.schemaName(of.schema());
      case null, default ->
          Extension.has(type)
              ? InstalledExtensions.of(catalog).schemaOf(Extension.of(type))
              : "pg_catalog";
    };
  }

  /// Returns the name of a type, qualified unless its schema is on the search path.
  public static String typeName(SqlType type, List<String> path, CatalogSnapshot catalog) {
    Domain domain = type.domain();
    boolean array = type.isArray() && (domain == null || domain.element() != null);
    int oid =
        domain != null
            ? DomainDescriptor.idOf(domain.oid())
            : array ? type.elementOid() : type.oid();
    int relation = RowTypes.relation(oid);
    String brackets = array ? "[]" : "";
    if (oid == Types.EARTH.declaredOid()) {
      return InstalledExtensions.of(catalog).name(Extension.EARTHDISTANCE, "earth", path)
          + brackets;
    }
    return switch (catalog.find(relation == 0 ? oid : relation)) {
      case UserDefinedType userType ->
          QuotedName.along(path, catalog.schemaName(userType.schema()), userType.name()) + brackets;
      case Relation of when relation != 0 ->
          QuotedName.along(path, catalog.schemaName(of.schema()), of.name()) + brackets;
      case null, default ->
          Extension.has(type)
              ? InstalledExtensions.of(catalog)
                      .name(Extension.of(type), (array ? Types.elementOf(type) : type).name(), path)
                  + brackets
              : TypeNames.display(type, -1);
    };
  }

  public static IndexDescriptor indexOf(TableDescriptor table, long oid) {
    return table.indexes().stream().filter(index -> index.id() == oid).findFirst().orElseThrow();
  }

  /// Returns a `COLLATE` clause with a leading space, or an empty string for null.
  static String collateClause(
      @Nullable Collation collation, List<String> path, CatalogSnapshot catalog) {
    return collation == null
        ? ""
        : " COLLATE " + new CatalogView(catalog, path, Map.of()).collationText(collation.oid());
  }
}
