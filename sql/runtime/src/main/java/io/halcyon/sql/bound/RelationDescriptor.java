package io.halcyon.sql.bound;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A table or view as the binder sees it.
///
/// @param id its id in the catalog
/// @param version the schema version for which cached plans are valid
/// @param kind where its rows come from
/// @param key the positions of the primary key's columns; empty if it has none
/// @param definition a view's query, which the binder inlines; null for other relations
/// @param row null if the relation has no row type
public record RelationDescriptor(
    long id,
    long version,
    String schema,
    String name,
    List<Column> columns,
    List<Integer> key,
    Kind kind,
    @Nullable Query definition,
    @Nullable WholeRow row) {
  /// A partitioned table's hidden column `tableoid`. No other column has this modifier.
  public static final OutputColumn TABLE_OID = new OutputColumn("", Types.OID, -2);

  public RelationDescriptor {
    columns = List.copyOf(columns);
    key = List.copyOf(key);
    if ((kind == Kind.VIEW) != (definition != null)) {
      throw new IllegalArgumentException("a view, and nothing else, has a definition");
    }
  }

  /// Creates a relation whose row type is derived from its columns.
  public RelationDescriptor(
      long id,
      long version,
      String schema,
      String name,
      List<Column> columns,
      List<Integer> key,
      Kind kind,
      @Nullable Query definition) {
    this(
        id,
        version,
        schema,
        name,
        columns,
        key,
        kind,
        definition,
        kind.computed() ? null : WholeRow.of(id, schema, name, columns));
  }

  /// Creates a relation without a primary key.
  public RelationDescriptor(
      long id,
      long version,
      String schema,
      String name,
      List<Column> columns,
      Kind kind,
      @Nullable Query definition) {
    this(id, version, schema, name, columns, List.of(), kind, definition);
  }

  /// Returns a copy in which only the first `count` visible columns remain visible.
  public RelationDescriptor showing(int count) {
    List<Column> shown = new ArrayList<>();
    int left = count;
    for (Column column : columns) {
      boolean hidden = column.hidden() || left-- <= 0;
      shown.add(
          new Column(column.name(), column.type(), column.modifier(), column.notNull(), hidden));
    }
    return new RelationDescriptor(
        id,
        version,
        schema,
        name,
        shown,
        key,
        kind,
        definition,
        row == null ? null : row.showing(count));
  }

  /// Returns the columns as output columns. Hidden ones get an empty name, which cannot be
  /// referenced.
  public List<OutputColumn> outputs() {
    return columns.stream()
        .map(column ->
            new OutputColumn(
                column.hidden() ? "" : column.name(), column.type(), column.modifier()))
        .toList();
  }

  /// Returns whether it is a partitioned table, whose rows are stored in other tables.
  public boolean partitioned() {
    return Lists.any(
        columns, column -> column.hidden() && column.modifier() == TABLE_OID.modifier());
  }

  /// Where a relation's rows come from.
  public enum Kind {
    /// Stored rows.
    TABLE,
    /// Stored rows of a query: a materialized view.
    MATERIALIZED,
    /// A materialized view that has not been populated and cannot be read.
    UNPOPULATED,
    /// The rows of a query.
    VIEW,
    /// Computed when they are read: system catalogs.
    VIRTUAL,
    /// One row with a sequence's current state, computed when it is read.
    SEQUENCE;

    /// Returns whether the rows are computed when they are read.
    public boolean computed() {
      return this == VIRTUAL || this == SEQUENCE;
    }
  }

  /// A column.
  ///
  /// @param hidden whether the column cannot be referenced and is not part of `*`, such as the key
  ///   of a table without a primary key
  public record Column(String name, SqlType type, int modifier, boolean notNull, boolean hidden) {}

  /// Returns this table with the stored row value as an extra column.
  public RelationDescriptor withStoredValues() {
    List<Column> all = new ArrayList<>(columns);
    all.add(new Column("", Types.BYTEA, -1, true, true));
    return new RelationDescriptor(id, version, schema, name, all, key, kind, null);
  }
}
