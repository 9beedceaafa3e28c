package io.halcyon.sql.bind;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.ColumnUse;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.WholeRow;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A `FROM` item of a {@link Scope}. Builds the expressions that read its columns and its row.
///
/// @param schema null if the item has an alias
/// @param first the index of the item's first column in the query's input row
/// @param table the OID if the item is a table; otherwise 0
/// @param computed the expressions of the item's columns, over the input columns from `first` on;
///   null if they are the input columns themselves
/// @param row the type of the item's row; null for `record`
record FromItem(
    String name,
    @Nullable String schema,
    List<OutputColumn> columns,
    int first,
    Shape shape,
    long table,
    @Nullable List<BoundExpression> computed,
    @Nullable WholeRow row,
    Traits traits) {

  /// The meaning of a `FROM` item's name when it is used as a value.
  enum Shape {
    /// The item's row.
    ROW,
    /// The item's row, on the nullable side of an outer join.
    OPTIONAL_ROW,
    /// The item's only column, which is the result of a function.
    VALUE
  }

  /// Properties that are set after an item is added. The item's copies in other scopes share them.
  static final class Traits {
    private ColumnUse reads = ColumnUse.UNCHECKED;
    private @Nullable RelationDescriptor stored;
    private int starWidth = Integer.MAX_VALUE;
  }

  FromItem(
      String name,
      @Nullable String schema,
      List<OutputColumn> columns,
      int first,
      Shape shape,
      long table,
      @Nullable List<BoundExpression> computed) {
    this(name, schema, columns, first, shape, table, computed, null, new Traits());
  }

  FromItem optional() {
    return new FromItem(
        name, schema, columns, first, Shape.OPTIONAL_ROW, table, computed, row, traits);
  }

  FromItem shifted(int offset) {
    return new FromItem(name, schema, columns, first + offset, shape, table, computed, row, traits);
  }

  FromItem typed(@Nullable WholeRow type) {
    return new FromItem(name, schema, columns, first, shape, table, computed, type, traits);
  }

  /// Returns this item with a marker column appended; see {@link RowMarks}.
  ///
  /// @param index the index of the marker in the query's input row
  FromItem marked(int index) {
    List<OutputColumn> wider = new ArrayList<>(columns);
    List<BoundExpression> values = computed == null ? null : new ArrayList<>(computed);
    wider.add(RowMarks.MARK);
    if (values != null) {
      values.add(
          new BoundExpression.Column(new Position(0), Types.BOOL, -1, 0, index - first, "", ""));
    }
    return new FromItem(name, schema, wider, first, shape, table, values, row, traits);
  }

  void reportReads(ColumnUse reads) {
    traits.reads = reads;
  }

  void alsoReportReads(ColumnUse reads) {
    ColumnUse first = traits.reads;
    traits.reads =
        place -> {
          first.add(place);
          reads.add(place);
        };
  }

  /// @param place a column's index, or one of the constants of {@link ColumnUse}
  void markRead(int place) {
    traits.reads.add(place);
  }

  void setStored(RelationDescriptor relation) {
    traits.stored = relation;
  }

  /// Returns the table whose stored row values follow the item's columns; null if none do.
  @Nullable RelationDescriptor stored() {
    return traits.stored;
  }

  void limitStar(int count) {
    traits.starWidth = count;
  }

  boolean isInStar(int place) {
    return place < traits.starWidth;
  }

  /// Returns whether the qualifier of a column name is this item's name.
  boolean qualifies(List<String> parts) {
    return switch (parts.size()) {
      case 2 -> name.equals(parts.getFirst());
      case 3 -> name.equals(parts.get(1)) && parts.getFirst().equals(schema);
      default -> false;
    };
  }

  /// Returns the expression that reads a column from a query that is nested `levels` deep.
  BoundExpression reference(int index, int levels, Position at) {
    if (computed != null) {
      BoundExpression value = BoundTrees.placed(computed.get(index), at);
      return BoundTrees.raise(BoundTrees.shift(value, first), levels);
    }
    OutputColumn column = columns.get(index);
    return new BoundExpression.Column(
        at, column.type(), column.modifier(), levels, first + index, name, column.name());
  }

  /// Returns the value of the item's name, according to its {@link Shape}.
  BoundExpression value(Position at) {
    if (shape == Shape.VALUE) {
      return reference(0, 0, at);
    }
    return ifFound(
        row == null
            ? rowOf(column -> !column.name().isEmpty(), at)
            : row.value(place -> reference(place, 0, at), at));
  }

  /// Returns an expression that yields `value`, or NULL where an outer join has no matching row of
  /// the item.
  BoundExpression ifFound(BoundExpression value) {
    return shape == Shape.ROW
        ? value
        : RowFields.nullIfMissing(value, rowOf(_ -> true, value.at()));
  }

  private BoundExpression rowOf(Predicate<OutputColumn> wanted, Position at) {
    List<BoundExpression> fields = new ArrayList<>();
    List<String> names = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      if (wanted.test(columns.get(i))) {
        fields.add(reference(i, 0, at));
        names.add(columns.get(i).name());
      }
    }
    // The field types allow the fields to be referenced by name outside a subquery too.
    List<TypeDetails.Field> known =
        IntStream.range(0, fields.size())
            .mapToObj(i ->
                new TypeDetails.Field(names.get(i), fields.get(i).type(), fields.get(i).modifier()))
            .toList();
    return new BoundExpression.RowConstructor(
        at, Types.RECORD.withFields(known), -1, List.copyOf(fields), List.copyOf(names));
  }
}
