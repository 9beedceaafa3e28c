package io.halcyon.sql.plan.logical;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The optional rules of the optimizer. A query has the same result without any of them.

public enum RuleName {
  INLINE_COMMON_TABLE,
  FACTOR_DISJUNCTION,
  PUSH_FILTER_THROUGH_PROJECT,
  PUSH_FILTER_THROUGH_SORT,
  PUSH_FILTER_THROUGH_GROUPING,
  PUSH_FILTER_THROUGH_SET_OPERATION,
  PUSH_FILTER_THROUGH_BARRIER,
  PULL_UP_PROJECTION,
  SIMPLIFY_OUTER_JOIN,
  PUSH_FILTER_INTO_JOIN,
  INLINE_CONSTANT_ROW,
  INLINE_LATERAL_VALUES,
  PUSH_LATERAL_THROUGH_JOIN,
  INFER_TRANSITIVE_PREDICATES,
  INFER_PREDICATES_FROM_DISJUNCTION,
  PUSH_JOIN_CONDITION,
  SIMPLIFY_SCAN_PREDICATES,
  COMMUTE_RIGHT_JOIN,
  REORDER_JOINS,
  LOOKUP_JOIN,
  RUNTIME_FILTER,
  COLOCATED_JOIN,
  BROADCAST_JOIN,
  SUBQUERY_TO_SEMI_JOIN,
  SEMI_JOIN_TO_INNER_JOIN,
  DECORRELATE_BY_KEYS,
  DECORRELATE_BY_JOIN,
  PUSH_AGGREGATE_THROUGH_JOIN,
  PUSH_TOP_N_THROUGH_JOIN,
  PUSH_TOP_N_THROUGH_AGGREGATE,
  PRESORTED_TOP_N,
  PARAMETERIZED_JOIN,
  ELIMINATE_OUTER_JOIN,
  OUTER_JOIN_TO_ANTI_JOIN;

  /// The session setting that lists the rules not to apply.
  public static final String SETTING = "halcyon.disabled_rules";

  /// Parses names separated by commas.
  ///
  /// @throws SqlError 22023 for an unknown name
  public static Set<RuleName> parse(@Nullable String list) {
    if (list == null || list.isBlank()) {
      return Set.of();
    }
    return Arrays.stream(list.split(",", -1))
        .map(name -> named(name.strip()))
        .collect(Collectors.toUnmodifiableSet());
  }

  private static RuleName named(String name) {
    for (RuleName rule : values()) {
      if (rule.name().equalsIgnoreCase(name)) {
        return rule;
      }
    }
    String all =
        Arrays.stream(values())
            .map(rule -> rule.name().toLowerCase(Locale.ROOT))
            .collect(Collectors.joining(", "));
    throw new SqlError(
            SqlState.INVALID_PARAMETER_VALUE,
            "invalid value for parameter \"%s\": \"%s\"".formatted(SETTING, name))
        .withHint("Available values: " + all + ".");
  }
}
