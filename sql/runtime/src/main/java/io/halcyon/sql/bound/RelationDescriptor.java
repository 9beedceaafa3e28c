package io.halcyon.sql.bound;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A table or view as the binder needs to know it.
///
/// @param id the catalog's identity of it
/// @param version of its schema, which plans are kept for
/// @param kind what its rows are made of
/// @param key where the columns of its primary key are; empty if it has none
/// @param definition a view's query, to be bound in its place; null for others
/// @param row null if its rows have no type of their own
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

  /// What has the type of its rows that follows from its columns.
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

  /// What has no primary key.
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

  /// Returns it with all columns hidden but the first so many that are not.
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

  /// Returns the columns as those of rows; hidden ones have a name that nothing can mean.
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

  /// What rows are made of.
  public enum Kind {
    /// Stored rows.
    TABLE,
    /// Stored rows of a query: a materialized view.
    MATERIALIZED,
    /// The rows of a materialized view that nobody has stored yet; they cannot be read.
    UNPOPULATED,
    /// The rows of a query.
    VIEW,
    /// Computed when they are read: system catalogs.
    VIRTUAL,
    /// One row, made when it is read: where a sequence stands.
    SEQUENCE;

    /// Returns whether its rows are made when they are read.
    public boolean computed() {
      return this == VIRTUAL || this == SEQUENCE;
    }
  }

  /// A column.
  ///
  /// @param hidden whether it can neither be named nor is part of `*`: the key of a table without a
  ///   primary key
  public record Column(String name, SqlType type, int modifier, boolean notNull, boolean hidden) {}

  /// Returns a table with the stored values of its rows as one column more.
  public RelationDescriptor withStoredValues() {
    List<Column> all = new ArrayList<>(columns);
    all.add(new Column("", Types.BYTEA, -1, true, true));
    return new RelationDescriptor(id, version, schema, name, all, key, kind, null);
  }
}
