package io.halcyon.sql.statistics;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundExpression.Column;
import io.halcyon.sql.bound.BoundExpression.Constant;
import io.halcyon.sql.bound.BoundExpression.RuntimeValue;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.KeyTuples;
import io.halcyon.sql.catalog.ColumnStatistics;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.LabelPath;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Estimates the selectivity of predicates from column statistics, or else from defaults.
/// Predicates are assumed to be independent, except for bounds on the same expression.
///
/// @param rows the row count before any predicate
/// @param columns returns a column's statistics, or null
/// @param assumed estimates the comparisons whose values a generic plan leaves open
public record Selectivity(
    double rows, IntFunction<@Nullable ColumnStatistics> columns, Assumed assumed) {
  /// The selectivity of a predicate that cannot be estimated.
  public static final double UNKNOWN = 0.33;

  static final double UNKNOWN_DISTINCT = 200;
  private static final double EQUALITY = 1 / UNKNOWN_DISTINCT;
  private static final double RANGE = 0.3;
  private static final int UNKNOWN_LENGTH = 10;

  /// The elements of a longer list count as average values.
  private static final int LISTED_MAX = 32;

  private static final Set<String> PATTERNS = Set.of("~~", "~~*", "!~~", "!~~*");
  private static final Set<String> SEARCHES = Set.of("@>", "?", "?|", "?&");

  private static final Set<String> FIELDS = Set.of("->", "->>", "#>", "#>>");

  /// The functions whose results have about as many distinct values as their argument.
  private static final Set<String> CASE_MAPPINGS = Set.of("lower", "upper");

  /// Supplies selectivities for comparisons with parameters.
  public interface Assumed {
    /// Returns whether the selectivity of a comparison is assumed.
    boolean covers(Comparison comparison);

    /// Returns the selectivity of comparisons of one subject, of which some are covered.
    double of(List<Comparison> comparisons);
  }

  private static final Assumed NOTHING =
      new Assumed() {
        @Override
        public boolean covers(Comparison comparison) {
          return false;
        }

        @Override
        public double of(List<Comparison> comparisons) {
          throw new IllegalArgumentException("no comparison is covered");
        }
      };

  public Selectivity(double rows, IntFunction<@Nullable ColumnStatistics> columns) {
    this(rows, columns, NOTHING);
  }

  /// Returns the selectivity of a conjunction.
  public double ofConditions(List<BoundExpression> predicates) {
    List<Comparison> comparisons = new ArrayList<>();
    List<BoundExpression> others = new ArrayList<>();
    double selectivity = 1;
    for (BoundExpression predicate : predicates) {
      Comparison comparison = Comparison.of(predicate);
      OptionalDouble ofField =
          comparison != null
                  && comparison.kind() == Comparison.Kind.EQUAL
                  && comparison.subject() instanceof Call
              ? sampled(predicate)
              : OptionalDouble.empty();
      if (ofField.isPresent()) {
        selectivity *= ofField.getAsDouble();
      } else if (comparison == null) {
        others.add(predicate);
      } else {
        comparisons.add(comparison);
      }
    }
    selectivity *= of(comparisons);
    for (BoundExpression other : others) {
      selectivity *= ofOther(other, comparisons);
    }
    return selectivity;
  }

  private double ofOther(BoundExpression predicate, List<Comparison> beside) {
    return switch (predicate) {
      case Constant constant -> Boolean.TRUE.equals(constant.value()) ? 1 : 0;
      case BoundExpression.And and -> ofConditions(and.operands());
      case BoundExpression.Or or -> {
        double none = 1;
        for (BoundExpression operand : or.operands()) {
          none *= 1 - ofConditions(List.of(operand));
        }
        yield 1 - none;
      }
      case BoundExpression.Not not -> 1 - ofConditions(List.of(not.operand()));
      case BoundExpression.IsTruth(_, var operand, var expected, boolean negated)
          when expected != null -> {
        double met = ofConditions(List.of(operand));
        yield expected != negated ? met : 1 - met;
      }
      case Call call when call.arguments().size() == 2 -> ofCall(call, beside);
      default -> UNKNOWN;
    };
  }

  private double ofCall(Call call, List<Comparison> beside) {
    BoundExpression subject = Comparison.subject(call.arguments().getFirst());
    BoundExpression operand = call.arguments().getLast();
    ColumnStatistics column = column(subject);
    return switch (symbol(call)) {
      case "<>" -> 1 - (column == null ? 0 : column.nullFraction()) - equal(operand, column);
      case "~", "^@" ->
          Lists.any(beside, each -> isRange(each) && each.subject().equals(subject)) ? 1 : UNKNOWN;
      case "~~", "~~*", "!~~", "!~~*" -> {
        // The bounds that were derived from a prefix have been counted.
        if (Lists.any(beside, each -> isRange(each) && each.subject().equals(subject))) {
          yield 1;
        }
        yield sampled(call).orElse(UNKNOWN);
      }
      default -> sampled(call).orElse(UNKNOWN);
    };
  }

  /// Returns the selectivity of a pattern, or of a test of a `jsonb` column or of a field of it,
  /// among the values in the column's statistics. It is empty for another predicate, or without
  /// statistics.
  public OptionalDouble sampled(BoundExpression predicate) {
    if (!(predicate instanceof Call call) || call.arguments().size() != 2) {
      return OptionalDouble.empty();
    }
    String symbol = symbol(call);
    BoundExpression subject = Comparison.subject(call.arguments().getFirst());
    BoundExpression whole = withoutFields(subject);
    ColumnStatistics column = column(whole);
    boolean suits =
        column != null
            && (column.type().equals(Types.JSONB)
                ? SEARCHES.contains(symbol)
                    || (subject instanceof Call
                        && (PATTERNS.contains(symbol) || Operators.compares(call.function())))
                : column.type().category() == 'S' && PATTERNS.contains(symbol));
    return column != null && suits && Folding.isImmutable(call.arguments().getLast(), false)
        ? ConstantValues.matching(column, call)
        : OptionalDouble.empty();
  }

  /// Returns the symbol of a built-in operator; empty for another call.
  private static String symbol(Call call) {
    Operator operator = Operators.ofFunction(call.function().id());
    return operator == null ? "" : operator.symbol();
  }

  /// Returns the document from which an expression takes a field with a constant name.
  private static BoundExpression withoutFields(BoundExpression value) {
    return value instanceof Call call
            && FIELDS.contains(symbol(call))
            && Folding.isImmutable(call.arguments().getLast(), false)
        ? withoutFields(call.arguments().getFirst())
        : value;
  }

  /// Returns the selectivity of a conjunction of comparisons.
  public double of(List<Comparison> comparisons) {
    if (comparisons.size() == 1) {
      return assumed.covers(comparisons.getFirst())
          ? assumed.of(comparisons)
          : of(comparisons.getFirst());
    }
    Map<BoundExpression, List<Comparison>> bySubject = new LinkedHashMap<>();
    comparisons.forEach(
        each -> bySubject.computeIfAbsent(each.subject(), _ -> new ArrayList<>()).add(each));
    double selectivity = 1;
    // The columns of listed tuples are not independent.
    double ofColumns = 1;
    double ofOneTuple = 1;
    int tuples = 1;
    for (List<Comparison> same : bySubject.values()) {
      double own = Lists.any(same, assumed::covers) ? assumed.of(same) : ofOneSubject(same);
      Comparison column =
          same.stream().filter(each -> KeyTuples.of(each) != null).findFirst().orElse(null);
      if (column == null) {
        selectivity *= own;
      } else {
        ofColumns *= own;
        ofOneTuple *= Math.min(own, equal(null, column(column.subject())));
        tuples = Math.max(tuples, tupleCount(column));
      }
    }
    return selectivity * Math.min(ofColumns, tuples * ofOneTuple);
  }

  private static int tupleCount(Comparison column) {
    return Math.max(length(column), Objects.requireNonNull(KeyTuples.of(column)).expected());
  }

  /// Returns the estimated number of combinations of values that the `IN`s among comparisons list.
  public static double combinations(List<Comparison> comparisons) {
    double count = 1;
    double ofColumns = 1;
    int tuples = 1;
    for (Comparison each : comparisons) {
      if (each.kind() == Comparison.Kind.IN && KeyTuples.of(each) == null) {
        count *= length(each);
      } else if (each.kind() == Comparison.Kind.IN) {
        ofColumns *= length(each);
        tuples = Math.max(tuples, tupleCount(each));
      }
    }
    return count * Math.min(ofColumns, tuples);
  }

  private double ofOneSubject(List<Comparison> comparisons) {
    double lower = 1;
    double upper = 1;
    double named = 1;
    for (Comparison each : comparisons) {
      if (!isRange(each)) {
        named = Math.min(named, of(each));
      } else if (each.kind().fromBelow()) {
        lower = Math.min(lower, of(each));
      } else {
        upper = Math.min(upper, of(each));
      }
    }
    if (lower < 1 && upper < 1 && !Lists.any(comparisons, each -> !isOfOtherRows(each.value()))) {
      // A range whose bounds come from another row is assumed to be narrow.
      return Math.min(named, EQUALITY);
    }
    ColumnStatistics column = column(comparisons.getFirst().subject());
    if (column == null || lower == 1 || upper == 1 || Lists.any(comparisons, this::guesses)) {
      return Math.min(named, lower * upper);
    }
    // Each bound excludes the NULLs, which must be subtracted only once.
    return Math.min(
        named, Math.max(lower + upper - (1 - column.nullFraction()), column.equalToAny()));
  }

  private static boolean isOfOtherRows(@Nullable BoundExpression value) {
    return value instanceof RuntimeValue || (value != null && BoundTrees.has(value, Column.class));
  }

  /// Returns whether the selectivity of a comparison is a default that no statistics support.
  public boolean guesses(Comparison comparison) {
    ColumnStatistics column = column(comparison.subject());
    if (column == null || assumed.covers(comparison)) {
      return column == null;
    }
    return switch (comparison.kind()) {
      case IS_NULL, NOT_NULL, EQUAL -> false;
      case IN ->
          !(comparison.value() instanceof Constant
              || comparison.value() instanceof RuntimeValue
              || comparison.value() instanceof BoundExpression.ArrayConstructor);
      case LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL, DESCENDANT ->
          ConstantValues.comparableTo(column, comparison.value()) == null;
    };
  }

  private static boolean isRange(Comparison comparison) {
    return switch (comparison.kind()) {
      case LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL -> true;
      case EQUAL, IN, IS_NULL, NOT_NULL, DESCENDANT -> false;
    };
  }

  private double of(Comparison comparison) {
    ColumnStatistics column = column(comparison.subject());
    ColumnStatistics original =
        comparison.subject() instanceof Call call
                && CASE_MAPPINGS.contains(call.function().implementation())
            ? column(call.arguments().getFirst())
            : null;
    if (original != null
        && (comparison.kind() == Comparison.Kind.EQUAL
            || comparison.kind() == Comparison.Kind.IN)) {
      int values = comparison.kind() == Comparison.Kind.IN ? length(comparison) : 1;
      return Math.min(1, values * equal(null, original));
    }
    return switch (comparison.kind()) {
      case EQUAL -> equal(comparison.value(), column);
      case IN -> Math.min(1, among(comparison, column));
      case IS_NULL -> column == null ? EQUALITY : column.nullFraction();
      case NOT_NULL -> 1 - (column == null ? EQUALITY : column.nullFraction());
      case LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL -> range(comparison, column);
      case DESCENDANT -> subtree(comparison, column);
    };
  }

  private static double subtree(Comparison comparison, @Nullable ColumnStatistics column) {
    if (column != null
        && ConstantValues.comparableTo(column, comparison.value()) instanceof String root) {
      double inside = column.lessThan(LabelPath.subtreeEnd(root)) - column.lessThan(root);
      return Math.clamp(Math.max(inside, column.equalTo(root)), 0, 1);
    }
    boolean several = comparison.value() != null && comparison.value().type().isArray();
    return Math.min(1, EQUALITY * (several ? Math.max(1, length(comparison)) : 1));
  }

  private static double among(Comparison in, @Nullable ColumnStatistics column) {
    return in.value() instanceof BoundExpression.ArrayConstructor list
            && list.elements().size() <= LISTED_MAX
        ? list.elements().stream().mapToDouble(each -> equal(each, column)).sum()
        : length(in) * equal(null, column);
  }

  private static double equal(
      @Nullable BoundExpression operand, @Nullable ColumnStatistics column) {
    if (column == null || column.distinct() < 1) {
      return column == null ? EQUALITY : EQUALITY * (1 - column.nullFraction());
    }
    Object value = ConstantValues.comparableTo(column, operand);
    return value == null ? column.equalToAny() : column.equalTo(value);
  }

  private static double range(Comparison comparison, @Nullable ColumnStatistics column) {
    if (comparison.value() instanceof RuntimeValue bound && bound.expectedValues() > 0) {
      return Math.min(1, bound.expectedValues() * equal(null, column));
    }
    Object value = column == null ? null : ConstantValues.comparableTo(column, comparison.value());
    if (column == null || value == null) {
      return RANGE;
    }
    double less = column.lessThan(value);
    double selectivity =
        switch (comparison.kind()) {
          case LESS -> less;
          case LESS_OR_EQUAL -> less + column.equalTo(value);
          case GREATER -> 1 - column.nullFraction() - less - column.equalTo(value);
          default -> 1 - column.nullFraction() - less;
        };
    return Math.clamp(selectivity, 0, 1);
  }

  /// Returns the estimated number of values of an `IN`.
  public static int length(Comparison comparison) {
    return switch (comparison.value()) {
      case Constant(_, _, _, SqlArray array) -> array.size();
      case BoundExpression.ArrayConstructor array -> array.elements().size();
      case RuntimeValue keys -> keys.expectedValues();
      case null, default -> UNKNOWN_LENGTH;
    };
  }

  private @Nullable ColumnStatistics column(BoundExpression subject) {
    return subject instanceof Column column && column.levelsUp() == 0
        ? columns.apply(column.index())
        : null;
  }
}
