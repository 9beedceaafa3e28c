package io.halcyon.sql.pgcatalog;

import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.type.CatalogResource;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A virtual table, whose rows are computed. It has the columns of PostgreSQL's table or view of
/// that name, if there is one.
///
/// @param view whether it is a view in PostgreSQL
/// @param shared whether it has the same rows in all databases
public record SystemTable(
    RelationDescriptor relation, boolean view, boolean shared, SqlType rowType, Source source) {
  /// Produces the rows.
  public interface Source {
    void fill(CatalogSnapshot catalog, SessionContext session, SystemRows rows);
  }

  /// How many OIDs are reserved for Halcyon's own views; those of their types follow.
  private static final int OWN_OIDS = 100;

  private static final Map<String, String[]> DEFINITIONS = new HashMap<>();

  static {
    for (String[] row : CatalogResource.rows("relations")) {
      DEFINITIONS.put(row[1] + "." + row[2], row);
    }
  }

  /// @param name the schema-qualified name
  public static SystemTable of(String name, Source source) {
    return of(Objects.requireNonNull(DEFINITIONS.get(name), name), source);
  }

  /// Returns a PostgreSQL system table with extra columns appended.
  public static SystemTable extended(String name, String columns, Source source) {
    String[] row = Objects.requireNonNull(DEFINITIONS.get(name), name).clone();
    row[4] += "," + columns;
    return of(row, source);
  }

  /// Returns a view that Halcyon defines.
  ///
  /// @param oid an OID that no other relation has
  /// @param columns comma-separated pairs of name and type
  public static SystemTable custom(int oid, String name, String columns, Source source) {
    String rowType = Integer.toString(oid + OWN_OIDS);
    String arrayType = Integer.toString(oid + 2 * OWN_OIDS);
    return of(
        new String[] {
          Integer.toString(oid), "pg_catalog", name, "v", columns, rowType, arrayType, "0"
        },
        source);
  }

  private static SystemTable of(String[] row, Source source) {
    List<RelationDescriptor.Column> made = new ArrayList<>();
    for (String column : row[4].split(",")) {
      String[] parts = column.split(" ");
      SqlType type = Objects.requireNonNull(Types.find(parts[1]), parts[1]);
      made.add(new RelationDescriptor.Column(parts[0], type, -1, false, false));
    }
    RelationDescriptor relation =
        new RelationDescriptor(
            Long.parseLong(row[0]), 1, row[1], row[2], made, RelationDescriptor.Kind.VIRTUAL, null);
    SqlType rowType =
        Types.compositeOf(Integer.parseInt(row[5]), row[2], Integer.parseInt(row[6]), List.of());
    return new SystemTable(relation, row[3].equals("v"), row[7].equals("1"), rowType, source);
  }

  public List<@Nullable Object[]> rows(CatalogSnapshot catalog, SessionContext session) {
    return rows(catalog, session, null);
  }

  /// @param conditions allow the source to leave out rows that do not meet them
  List<@Nullable Object[]> rows(
      CatalogSnapshot catalog, SessionContext session, @Nullable ScanConditions conditions) {
    SystemRows rows = new SystemRows(relation, conditions);
    source.fill(catalog, session, rows);
    return rows.list();
  }
}
