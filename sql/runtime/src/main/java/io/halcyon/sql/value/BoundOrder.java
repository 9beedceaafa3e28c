package io.halcyon.sql.value;

import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Arrays;
import java.util.Comparator;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The order and equality of the bounds of a user-defined range type. They differ from those of the
/// values' Java classes for `uuid`, floats, strings, arrays and rows. Immutable.
public final class BoundOrder {
  private final SqlType subtype;
  private final Comparator<Object> order;

  private BoundOrder(SqlType subtype) {
    this.subtype = subtype;
    this.order = Order.of(subtype);
  }

  /// Returns null for a built-in range type, whose bounds have their natural order.
  public static @Nullable BoundOrder of(RangeType type) {
    return type.isUserDefined() ? new BoundOrder(type.subtype()) : null;
  }

  int compare(Object left, Object right) {
    return order.compare(left, right);
  }

  /// Returns a hash code that is the same for values that compare as equal.
  int hash(Object value) {
    return hash(subtype, value);
  }

  private static int hash(SqlType type, @Nullable Object value) {
    return switch (value) {
      case null -> 0;
      case Double number -> number == 0 ? 0 : number.hashCode();
      case String text when type.isNondeterministic() ->
          Arrays.hashCode(CollatedText.key(type, text));
      case String text when type.equals(Types.CITEXT) -> LetterCase.lower(text).hashCode();
      case String text -> Order.withoutPadding(text).hashCode();
      case SqlArray array -> hash(array.elements(), _ -> Types.elementOf(type));
      case Row row -> hash(row.values(), row.types()::get);
      default -> value.hashCode();
    };
  }

  private static int hash(@Nullable Object[] values, IntFunction<SqlType> types) {
    int hash = 0;
    for (int i = 0; i < values.length; i++) {
      hash = 31 * hash + hash(types.apply(i), values[i]);
    }
    return hash;
  }
}
