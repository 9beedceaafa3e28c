package io.halcyon.sql.bound;

import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An expression whose names and types are resolved.
///
/// Each has a type, a type modifier (-1 if there is none) and its position in the statement text.
public sealed interface BoundExpression {
  Position at();

  SqlType type();

  int modifier();

  /// An expression without operands.
  sealed interface Leaf extends BoundExpression {}

  /// A predicate: true, false or unknown.
  sealed interface Condition extends BoundExpression {
    @Override
    default SqlType type() {
      return Types.BOOL;
    }

    @Override
    default int modifier() {
      return -1;
    }
  }

  /// An expression that evaluates some operands only when needed.
  sealed interface Conditional extends BoundExpression {}

  /// An expression that computes a value from other values.
  sealed interface Composite extends BoundExpression {}

  /// A constant. With type `unknown`, the value is the text of a literal.
  record Constant(Position at, SqlType type, int modifier, @Nullable Object value) implements Leaf {
    /// Requires identical values, because equal ones are not interchangeable: adding a month
    /// differs from adding 30 days.
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Constant that
          && type.equals(that.type)
          && type.collatesLike(that.type)
          && modifier == that.modifier
          && (ValueCodec.writes(type)
              ? ValueCodec.identical(type, value, that.value)
              : Objects.equals(value, that.value));
    }

    @Override
    public int hashCode() {
      return Objects.hash(type, modifier, value);
    }
  }

  /// A reference to an input column.
  ///
  /// @param levelsUp 0 for the query's own input, 1 for that of the enclosing query
  /// @param index among the columns of that input
  /// @param table the name or alias of its table; empty if it has none
  record Column(
      Position at, SqlType type, int modifier, int levelsUp, int index, String table, String name)
      implements Leaf {}

  /// `$number`.
  record Parameter(Position at, SqlType type, int modifier, int number) implements Leaf {}

  /// A value that an operator supplies when it opens its input, such as the keys of a lookup join.
  /// It occurs only in plans.
  ///
  /// @param expectedValues how many distinct values it is expected to select; 0 if unknown
  /// @param tuples the keys of which this array holds one column; null if it stands alone
  record RuntimeValue(
      Position at,
      SqlType type,
      int modifier,
      int slot,
      int expectedValues,
      @Nullable KeyTuples tuples)
      implements Leaf {
    public RuntimeValue(Position at, SqlType type, int modifier, int slot, int expectedValues) {
      this(at, type, modifier, slot, expectedValues, null);
    }
  }

  /// The value that an enclosing `Case` or `ElementConversion` provides, identified by `slot`.
  record Placeholder(Position at, SqlType type, int modifier, int slot) implements Leaf {}

  /// An aggregate in a subquery whose arguments are all outer references. It aggregates the outer
  /// query's rows and is constant within the subquery. It is replaced once the query `levelsUp` is
  /// bound.
  ///
  /// @param aggregate an {@link Aggregate} or a {@link GroupingCall}, relative to that outer query
  record OuterAggregate(Position at, int levelsUp, BoundExpression aggregate) implements Leaf {
    @Override
    public SqlType type() {
      return aggregate.type();
    }

    @Override
    public int modifier() {
      return aggregate.modifier();
    }
  }

  /// `current_date` and the like.
  record ContextValue(Position at, SqlType type, int modifier, ContextKind kind, int precision)
      implements Leaf {
    /// The session value to return.
    public enum ContextKind {
      DATE,
      TIME,
      TIMESTAMP,
      LOCAL_TIME,
      LOCAL_TIMESTAMP,
      USER,
      SESSION_USER,
      DATABASE
    }
  }

  /// A function call, possibly written as an operator or a cast.
  ///
  /// @param modifier set if the call coerces its argument to a type modifier
  /// @param variadicArray whether the last argument is the array of the variadic arguments
  record Call(
      Position at,
      Function function,
      SqlType type,
      int modifier,
      List<BoundExpression> arguments,
      boolean variadicArray)
      implements Composite {}

  /// A conjunction of two or more operands.
  record And(Position at, List<BoundExpression> operands) implements Condition {}

  /// A disjunction of two or more operands.
  record Or(Position at, List<BoundExpression> operands) implements Condition {}

  /// Logical negation.
  record Not(Position at, BoundExpression operand) implements Condition {}

  /// `IS [NOT] NULL`. For a row, the test applies to all fields.
  record IsNull(Position at, BoundExpression operand, boolean negated) implements Condition {}

  /// `IS [NOT] TRUE`, `FALSE` or `UNKNOWN`. `expected` is null for `UNKNOWN`.
  record IsTruth(Position at, BoundExpression operand, @Nullable Boolean expected, boolean negated)
      implements Condition {}

  /// `IS [NOT] DISTINCT FROM`.
  record DistinctFrom(
      Position at, Function equality, BoundExpression left, BoundExpression right, boolean negated)
      implements Condition {}

  /// `left operator ANY|ALL (array)`.
  record QuantifiedArray(
      Position at, Function function, boolean all, BoundExpression left, BoundExpression array)
      implements Condition {
    /// Returns the predicate that `left` equals one of `values`.
    ///
    /// @param element the type of the values; must have an array type unless there is only one
    ///   value
    public static BoundExpression among(
        BoundExpression left, Function equality, SqlType element, @Nullable Object[] values) {
      Position at = left.at();
      if (values.length == 1) {
        BoundExpression value = new Constant(at, element, -1, values[0]);
        return new Call(at, equality, Types.BOOL, -1, List.of(left, value), false);
      }
      SqlType array = Objects.requireNonNull(Types.arrayOf(element), "no arrays of it");
      return new QuantifiedArray(
          at, equality, false, left, new Constant(at, array, -1, SqlArray.of(element, values)));
    }
  }

  /// A row comparison. The first unequal field decides.
  ///
  /// @param equalities for each field except the last
  /// @param comparisons for each field
  record RowComparison(
      Position at,
      List<Function> equalities,
      List<Function> comparisons,
      List<BoundExpression> left,
      List<BoundExpression> right)
      implements Condition {}

  /// `CASE`.
  ///
  /// @param operand the value that the conditions refer to through `Placeholder`s; null for a
  ///   searched `CASE`
  record Case(
      Position at,
      SqlType type,
      int modifier,
      @Nullable BoundExpression operand,
      int slot,
      List<When> whens,
      BoundExpression otherwise)
      implements Conditional {}

  /// One branch of a `Case`.
  record When(BoundExpression condition, BoundExpression result) {}

  /// `COALESCE`: the first non-NULL operand.
  record Coalesce(Position at, SqlType type, int modifier, List<BoundExpression> operands)
      implements Conditional {}

  /// `NULLIF`: NULL if the operands are equal, otherwise the left one.
  record NullIf(
      Position at,
      SqlType type,
      int modifier,
      Function equality,
      BoundExpression left,
      BoundExpression right)
      implements Composite {}

  /// `GREATEST` or `LEAST` of the non-NULL operands.
  record Extreme(
      Position at, SqlType type, int modifier, boolean greatest, List<BoundExpression> operands)
      implements Composite {}

  /// `ARRAY[…]`.
  ///
  /// @param nested whether the elements are arrays, of one dimension less
  record ArrayConstructor(
      Position at, SqlType type, int modifier, List<BoundExpression> elements, boolean nested)
      implements Composite {}

  /// `base[…]`: an element, or a slice if any subscript is a range.
  record Subscript(
      Position at,
      SqlType type,
      int modifier,
      BoundExpression base,
      List<Bounds> bounds,
      boolean slice)
      implements Composite {}

  /// One dimension of a `Subscript`.
  ///
  /// @param lower null if omitted, or if this is not a slice
  /// @param upper null if omitted
  record Bounds(@Nullable BoundExpression lower, @Nullable BoundExpression upper) {}

  /// `ROW(…)`.
  ///
  /// @param names of the fields
  record RowConstructor(
      Position at, SqlType type, int modifier, List<BoundExpression> fields, List<String> names)
      implements Composite {}

  /// The same value, read as another type or with another collation.
  record Relabel(Position at, SqlType type, int modifier, BoundExpression operand)
      implements Composite {
    /// Returns `value` with the collation of `type`.
    public static BoundExpression collatingLike(SqlType type, BoundExpression value) {
      return value.type().collatesLike(type)
          ? value
          : new Relabel(
              value.at(), value.type().collated(type.collation()), value.modifier(), value);
    }

    /// Returns whether its collation differs from its operand's.
    public boolean changesCollation() {
      return !type.collatesLike(operand.type());
    }

    /// Also compares collations, which type equality ignores.
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Relabel that
          && type.equals(that.type)
          && type.collatesLike(that.type)
          && modifier == that.modifier
          && operand.equals(that.operand);
    }

    @Override
    public int hashCode() {
      return Objects.hash(type, modifier, operand);
    }
  }

  /// A cast through the value's text representation.
  record TextConversion(Position at, SqlType type, int modifier, BoundExpression operand)
      implements Composite {}

  /// A coercion to a domain: returns the operand after checking the domain's constraints.
  ///
  /// @param conditions the domain's constraints, over a row whose only column is the value
  record DomainValue(
      Position at,
      SqlType type,
      int modifier,
      BoundExpression operand,
      List<BoundExpression> conditions)
      implements Composite {}

  /// A cast of each array element to another type.
  ///
  /// @param element the conversion of one element, which it refers to as the `Placeholder` of
  ///   `slot`
  record ElementConversion(
      Position at,
      SqlType type,
      int modifier,
      BoundExpression operand,
      int slot,
      BoundExpression element)
      implements Composite {}

  /// An aggregate call. It occurs only where rows are grouped.
  ///
  /// @param direct the direct (non-aggregated) arguments of an ordered-set aggregate
  /// @param arguments evaluated for each row
  /// @param order the input order; for an ordered-set aggregate, that of `WITHIN GROUP`
  /// @param filter the `FILTER` predicate; null if there is none
  record Aggregate(
      Position at,
      Function function,
      SqlType type,
      int modifier,
      List<BoundExpression> direct,
      List<BoundExpression> arguments,
      List<SortKey> order,
      boolean distinct,
      @Nullable BoundExpression filter)
      implements Composite {}

  /// A call with `OVER`. It occurs only in a select list and in clauses derived from it.
  ///
  /// @param filter an aggregate's `FILTER` predicate; null if there is none
  record WindowCall(
      Position at,
      Function function,
      SqlType type,
      int modifier,
      List<BoundExpression> arguments,
      @Nullable BoundExpression filter,
      BoundWindow window)
      implements Composite {}

  /// `GROUPING(…)`: a bit mask of the keys that are not in the current grouping set.
  record GroupingCall(Position at, List<BoundExpression> keys) implements Composite {
    @Override
    public SqlType type() {
      return Types.INT4;
    }

    @Override
    public int modifier() {
      return -1;
    }
  }

  /// A scalar, `EXISTS` or `ARRAY` subquery.
  record Subquery(Position at, SqlType type, int modifier, SubqueryKind kind, BoundQuery query)
      implements Composite {
    /// How the subquery's rows become a value.
    public enum SubqueryKind {
      SCALAR,
      EXISTS,
      ARRAY
    }
  }
}
