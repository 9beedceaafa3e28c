package io.halcyon.sql.plan.physical;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Constant;
import io.halcyon.sql.bound.BoundQuery;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The values of `OFFSET` and `LIMIT`.
public record LimitBounds(long offset, long count) {
  public static final LimitBounds ALL = new LimitBounds(0, Long.MAX_VALUE);

  /// Returns the bounds of a limit, if any; null if one is unknown or negative.
  public static @Nullable LimitBounds of(
      BoundQuery.@Nullable Limit limit, Function<BoundExpression, @Nullable Constant> values) {
    if (limit == null) {
      return ALL;
    }
    long offset = bound(limit.offset(), 0, values);
    long count = bound(limit.count(), Long.MAX_VALUE, values);
    return offset < 0 || count < 0 ? null : new LimitBounds(offset, count);
  }

  private static long bound(
      @Nullable BoundExpression bound,
      long absent,
      Function<BoundExpression, @Nullable Constant> values) {
    if (bound == null) {
      return absent;
    }
    Constant known = values.apply(bound);
    return known == null ? -1 : known.value() instanceof Long value ? value : absent;
  }

  /// Returns how many rows of the input are needed.
  public long end() {
    return count > Long.MAX_VALUE - offset ? Long.MAX_VALUE : count + offset;
  }

  /// Drops the offset from rows that stop at {@link #end}.
  public <T> List<T> skip(List<T> rows) {
    return rows.subList((int) Math.min(offset, rows.size()), rows.size());
  }
}
