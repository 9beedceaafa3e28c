package io.halcyon.sql.text;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.FieldCoercion;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.value.BoundOrder;
import io.halcyon.sql.value.Cut;
import io.halcyon.sql.value.Range;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Builds ranges from user-supplied bounds. Stateless.
public final class RangeBounds {

  private RangeBounds() {}

  /// Returns a range in its canonical form.
  ///
  /// @throws SqlError 22000 if the lower bound exceeds the upper, 22003 or 22008 if a bound has no
  ///   successor
  public static Range range(RangeType type, Cut from, Cut to) {
    BoundOrder order = BoundOrder.of(type);
    Cut lower = from.orderedBy(order);
    Cut upper = to.orderedBy(order);
    if (lower.value() != null && upper.value() != null && lower.compareValues(upper) > 0) {
      throw new SqlError(
          SqlState.DATA_EXCEPTION,
          "range lower bound must be less than or equal to range upper bound");
    }
    return lower.isBelow(upper)
        ? Range.between(canonical(type, lower), canonical(type, upper))
        : Range.EMPTY;
  }

  /// For a discrete type, the cut just above a value equals the cut just below its successor.
  private static Cut canonical(RangeType type, Cut cut) {
    Object value = cut.value();
    if (value == null || !cut.above()) {
      return cut;
    }
    if (type.equals(RangeType.INT4)) {
      return new Cut((int) next((Integer) value, Integer.MAX_VALUE, "integer"), false);
    }
    if (type.equals(RangeType.INT8)) {
      return new Cut(next((Long) value, Long.MAX_VALUE, "bigint"), false);
    }
    return type.equals(RangeType.DATE) && Calendar.isFinite((Integer) value)
        ? new Cut(nextDay((Integer) value), false)
        : cut;
  }

  /// Returns the value of a bound; null if the range is unbounded.
  ///
  /// @throws SqlError 23514 if the subtype is a domain that does not allow the value
  public static @Nullable Object checked(
      RangeType type, @Nullable Object value, SessionContext session) {
    return value == null || type.subtype().domain() == null
        ? value
        : FieldCoercion.get().toField(subtypeAsField(type), value, session);
  }

  private static TypeDetails.Field subtypeAsField(RangeType type) {
    return new TypeDetails.Field(
        "", type.subtype(), Objects.requireNonNull(type.subtype().domain()).modifier());
  }

  private static long next(long value, long greatest, String type) {
    if (value == greatest) {
      throw new SqlError(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, type + " out of range");
    }
    return value + 1;
  }

  private static int nextDay(int day) {
    if (day + 1 >= Calendar.DATE_END) {
      throw new SqlError(SqlState.DATETIME_FIELD_OVERFLOW, "date out of range");
    }
    return day + 1;
  }
}
