package io.halcyon.sql.function;

import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The constructor functions of user-defined range and multirange types. They are not stored: they
/// have the names of their types, and their OIDs follow those of the types. Stateless.
public final class RangeConstructors {
  /// The distance from the OID of a range type to that of its first constructor.
  public static final int FIRST_OFFSET = 4;

  /// How many constructors a range type and its multirange type have together.
  public static final int COUNT = 5;

  private RangeConstructors() {}

  /// Returns the constructors of a user-defined range or multirange type.
  public static List<Function> of(SqlType type) {
    RangeType ranges = RangeType.of(type);
    SqlType range = ranges.range();
    if (type.kind() == SqlType.Kind.RANGE) {
      SqlType bound = ranges.subtype().declaredAs(null).collated(null);
      return List.of(
          function(range, 0, "range_constructor2", List.of(bound, bound), null),
          function(range, 1, "range_constructor3", List.of(bound, bound, Types.TEXT), null));
    }
    SqlType multirange = ranges.multirange();
    return List.of(
        function(multirange, 2, "multirange_constructor0", List.of(), null),
        cast(ranges),
        function(multirange, 4, "multirange_constructor2", List.of(Types.listOf(range)), range));
  }

  /// Returns the function that converts a range to a multirange.
  public static Function cast(RangeType type) {
    return function(type.multirange(), 3, "multirange_constructor1", List.of(type.range()), null);
  }

  private static Function function(
      SqlType result,
      int index,
      String implementation,
      List<SqlType> arguments,
      @Nullable SqlType variadicElement) {
    return new Function(
        RangeType.of(result).range().oid() + FIRST_OFFSET + index,
        result.name(),
        Function.Kind.FUNCTION,
        implementation,
        variadicElement,
        result.kind() == SqlType.Kind.MULTIRANGE,
        false,
        Function.Volatility.IMMUTABLE,
        result,
        arguments,
        List.of(),
        List.of(),
        List.of(),
        0,
        null);
  }
}
