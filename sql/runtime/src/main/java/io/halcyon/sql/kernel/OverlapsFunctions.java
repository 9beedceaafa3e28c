package io.halcyon.sql.kernel;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Interval;
import io.halcyon.sql.value.Order;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `OVERLAPS` of two periods, each given by its endpoints or by its start and length.
final class OverlapsFunctions {
  private OverlapsFunctions() {}

  static void define(KernelTable table) {
    table.any("overlaps_timestamp", (a, _) -> overlaps(a, Order.of(Types.TIMESTAMP)));
    table.any("overlaps_time", (a, _) -> overlaps(a, Order.of(Types.TIME)));
    table.any("overlaps_timetz", (a, _) -> overlaps(a, Order.of(Types.TIMETZ)));
    for (SqlType type : List.of(Types.TIMESTAMP, Types.TIMESTAMPTZ, Types.TIME)) {
      for (boolean first : new boolean[] {true, false}) {
        for (boolean second : new boolean[] {true, false}) {
          if (first || second) {
            define(table, type, first, second);
          }
        }
      }
    }
  }

  private static void define(KernelTable table, SqlType type, boolean first, boolean second) {
    String name =
        "overlaps(%s, %s, %s, %s)"
            .formatted(type, first ? "interval" : type, type, second ? "interval" : type);
    Comparator<Object> order = Order.of(type);
    table.any(
        name,
        (a, session) -> {
          @Nullable Object[] ends = a.clone();
          if (first) {
            ends[1] = end(type, a[0], a[1], session);
          }
          if (second) {
            ends[3] = end(type, a[2], a[3], session);
          }
          return overlaps(ends, order);
        });
  }

  private static @Nullable Object end(
      SqlType type, @Nullable Object start, @Nullable Object length, SessionContext session) {
    if (start == null || length == null) {
      return null;
    }
    long from = (Long) start;
    Interval span = (Interval) length;
    if (type.equals(Types.TIME)) {
      return Math.floorMod(
          from + span.micros() % io.halcyon.sql.text.scalar.Calendar.MICROS_PER_DAY,
          io.halcyon.sql.text.scalar.Calendar.MICROS_PER_DAY);
    }
    return type.equals(Types.TIMESTAMPTZ)
        ? Timestamps.addZoned(from, span, session.zone())
        : Timestamps.add(from, span);
  }

  /// A period with ordered endpoints. If only one endpoint is known, it counts as the start.
  private record Period(Object start, @Nullable Object end) {
    static @Nullable Period of(@Nullable Object a, @Nullable Object b, Comparator<Object> order) {
      if (a != null && b != null) {
        return order.compare(a, b) <= 0 ? new Period(a, b) : new Period(b, a);
      }
      Object known = a == null ? b : a;
      return known == null ? null : new Period(known, null);
    }
  }

  /// Periods overlap if one starts inside the other, or both start together. Unless the first is
  /// certain, a missing end makes the result unknown.
  private static @Nullable Boolean overlaps(@Nullable Object[] ends, Comparator<Object> order) {
    Period one = Period.of(ends[0], ends[1], order);
    Period other = Period.of(ends[2], ends[3], order);
    if (one == null || other == null) {
      return null;
    }
    if (startsInside(one, other, order) || startsInside(other, one, order)) {
      return true;
    }
    return (one.end() == null || other.end() == null)
        ? null
        : (Boolean) (order.compare(one.start(), other.start()) == 0);
  }

  private static boolean startsInside(Period inner, Period outer, Comparator<Object> order) {
    Object end = outer.end();
    return end != null
        && order.compare(outer.start(), inner.start()) < 0
        && order.compare(inner.start(), end) < 0;
  }
}
