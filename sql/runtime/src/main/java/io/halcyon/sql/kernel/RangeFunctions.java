package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.RangeBounds;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.value.Cut;
import io.halcyon.sql.value.Multirange;
import io.halcyon.sql.value.Range;
import io.halcyon.sql.value.Ranges;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Functions and operators of ranges and multiranges.
final class RangeFunctions {

  private static final String RANGE = "range";
  private static final String MULTIRANGE = "multirange";

  /// Keyed by the middle part of PostgreSQL's function names.
  private static final Map<String, BiPredicate<Ranges, Ranges>> RELATIONS =
      Map.of(
          "overlaps", Ranges::overlaps,
          "contains", Ranges::contains,
          "contained_by", (a, b) -> b.contains(a),
          "adjacent", Ranges::isAdjacentTo,
          "before", Ranges::isBefore,
          "after", (a, b) -> b.isBefore(a),
          "overleft", Ranges::endsNoLaterThan,
          "overright", Ranges::beginsNoEarlierThan);

  private RangeFunctions() {}

  static void define(KernelTable table) {
    constructors(table);
    for (String kind : List.of(RANGE, MULTIRANGE)) {
      properties(table, kind);
    }
    RELATIONS.forEach((name, relation) -> {
      for (String form :
          List.of(
              "range_%s",
              "range_%s_multirange", "multirange_%s_range", "multirange_%s_multirange")) {
        table.two(form.replace("%s", name), (Ranges a, Ranges b) -> relation.test(a, b));
      }
    });
    table.two("range_union", (Range a, Range b) -> contiguous(a.union(b), "union"));
    table.two("range_minus", (Range a, Range b) -> contiguous(a.without(b), "difference"));
    table.two("range_intersect", (Range a, Range b) -> a.commonWith(b));
    table.two("range_merge", (Range a, Range b) -> a.union(b).hull());
    table.one("range_merge_from_multirange", (Ranges a) -> a.hull());
    table.two("multirange_union", (Ranges a, Ranges b) -> a.union(b));
    table.two("multirange_minus", (Ranges a, Ranges b) -> a.without(b));
    table.two("multirange_intersect", (Ranges a, Ranges b) -> a.intersection(b));
    table.rows("multirange_unnest", (a, _) -> ((Ranges) Objects.requireNonNull(a[0])).parts());
  }

  private static void constructors(KernelTable table) {
    table.typed("range_constructor2", types -> (a, session) -> range(types, a, "[)", session));
    table.typed(
        "range_constructor3", types -> (a, session) -> range(types, a, (String) a[2], session));
    table.any("multirange_constructor0", (_, _) -> Multirange.of(List.of()));
    table.one("multirange_constructor1", (Range only) -> new Multirange(only.parts()));
    table.one("multirange_constructor2", RangeFunctions::multirange);
  }

  private static void properties(KernelTable table, String kind) {
    table.one(kind + "_lower", (Ranges a) -> a.hull().lower().value());
    table.one(kind + "_upper", (Ranges a) -> a.hull().upper().value());
    table.one(kind + "_empty", (Ranges a) -> a.isEmpty());
    table.one(kind + "_lower_inc", (Ranges a) -> a.hull().includesLower());
    table.one(kind + "_upper_inc", (Ranges a) -> a.hull().includesUpper());
    table.one(kind + "_lower_inf", (Ranges a) -> !a.isEmpty() && a.hull().lower().value() == null);
    table.one(kind + "_upper_inf", (Ranges a) -> !a.isEmpty() && a.hull().upper().value() == null);
    table.two(kind + "_contains_elem", (Ranges a, Object value) -> a.containsValue(value));
    table.two("elem_contained_by_" + kind, (Object value, Ranges a) -> a.containsValue(value));
  }

  /// @param bounds `[)` or the like
  private static Range range(
      CallTypes types, @Nullable Object[] values, @Nullable String bounds, SessionContext session) {
    if (bounds == null) {
      throw new SqlError(
          SqlState.DATA_EXCEPTION, "range constructor flags argument must not be null");
    }
    if (!List.of("[]", "[)", "(]", "()").contains(bounds)) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "invalid range bound flags")
          .withHint("Valid values are \"[]\", \"[)\", \"(]\", and \"()\".");
    }
    RangeType type = RangeType.of(types.result());
    return RangeBounds.range(
        type,
        Cut.lower(RangeBounds.checked(type, values[0], session), bounds.startsWith("[")),
        Cut.upper(RangeBounds.checked(type, values[1], session), bounds.endsWith("]")));
  }

  private static Multirange multirange(SqlArray ranges) {
    if (ranges.dimensions() > 1) {
      throw new SqlError(
          SqlState.CARDINALITY_VIOLATION,
          "multiranges cannot be constructed from multidimensional arrays");
    }
    List<Range> parts = new ArrayList<>();
    for (Object each : ranges.elements()) {
      if (!(each instanceof Range part)) {
        throw new SqlError(
            SqlState.NULL_VALUE_NOT_ALLOWED, "multirange values cannot contain null members");
      }
      parts.add(part);
    }
    return Multirange.of(parts);
  }

  private static Range contiguous(Multirange result, String operation) {
    if (result.parts().size() > 1) {
      throw new SqlError(
          SqlState.DATA_EXCEPTION,
          "result of range %s would not be contiguous".formatted(operation));
    }
    return result.hull();
  }
}
