package io.halcyon.sql.plan.logical;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.access.AccessPathEnumerator;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundExpression.Constant;
import io.halcyon.sql.bound.BoundExpression.RuntimeValue;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.KeyTuples;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.VectorSettings;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.evaluate.TotalityAnalyzer;
import io.halcyon.sql.index.Implication;
import io.halcyon.sql.index.IndexedTable;
import io.halcyon.sql.statistics.Selectivity;
import io.halcyon.sql.statistics.TableProfile;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// The optimizer's only view of its {@link Environment}. It records each value that it reads as an
/// assumption, so a plan can be reused exactly when planning would read the same values. One
/// instance per plan.
public final class PlanningContext {
  /// Checking more assumptions would take about as long as planning.
  private static final int ASSUMPTIONS_MAX = 64;

  private final Environment environment;
  private final BoundQuery query;
  private final BooleanSupplier settingsAreFixed;
  private final ParameterUse use;
  private final Map<Object, Double> assumedRows;
  // The operands that a generic plan leaves open, and the estimates that depend on them.
  private final Set<BoundExpression> open = new HashSet<>();
  private final Map<Object, ParameterEstimate> estimates = new LinkedHashMap<>();
  private final List<Predicate<Environment>> statistics = new ArrayList<>();
  private final List<Predicate<Environment>> assumptions = new ArrayList<>();
  private final Map<Long, TableProfile> profiles = new HashMap<>();
  private final Set<Long> withObservedSettings = new HashSet<>();
  private final Set<RuleName> disabled;
  private final boolean readsFreely;
  private final long memoryBytes;
  private boolean reusable = true;
  private boolean custom;
  private int slots;

  /// @param settingsAreFixed whether the statement is known to change no setting while it runs
  public PlanningContext(
      Environment environment, BoundQuery query, BooleanSupplier settingsAreFixed) {
    this(environment, query, settingsAreFixed, ParameterUse.BY_VALUE, Map.of());
  }

  /// @param assumedRows overrides {@linkplain #estimates estimates} by their groups
  public PlanningContext(
      Environment environment,
      BoundQuery query,
      BooleanSupplier settingsAreFixed,
      ParameterUse use,
      Map<Object, Double> assumedRows) {
    this.use = use;
    this.assumedRows = assumedRows;
    this.environment = environment;
    this.query = query;
    this.settingsAreFixed = settingsAreFixed;
    this.disabled =
        observe(now ->
            RuleName.parse(
                now.evaluation().session().services().settings().find(RuleName.SETTING)));
    this.readsFreely = observe(now -> now.tables().readsFreely());
    this.memoryBytes = observe(Environment::memoryBytes);
  }

  /// @param question must not capture this context, because the callback outlives the transaction
  private <T> T observe(Function<Environment, T> question) {
    T answer = question.apply(environment);
    reusable &= assumptions.size() < ASSUMPTIONS_MAX;
    if (reusable) {
      assumptions.add(now -> Objects.equals(answer, question.apply(now)));
    }
    return answer;
  }

  /// Returns the assumptions that must hold to reuse the plan, or null if the plan is not reusable.
  public @Nullable List<Predicate<Environment>> assumptions() {
    return reusable && estimates.size() <= ASSUMPTIONS_MAX ? List.copyOf(assumptions) : null;
  }

  /// Returns the assumptions about statistics. Once one fails, it never holds again.
  public List<Predicate<Environment>> statistics() {
    return List.copyOf(statistics);
  }

  /// Returns the estimates of a generic plan that other values would change.
  public List<ParameterEstimate> estimates() {
    return List.copyOf(estimates.values());
  }

  /// Returns whether the plan depends on a value of this execution, other than a limit.
  public boolean isCustom() {
    return custom;
  }

  public boolean isEnabled(RuleName rule) {
    return !disabled.contains(rule);
  }

  /// Fails if the statement was cancelled or has timed out.
  public void checkCancelled() {
    environment.evaluation().expressionMemory().checkNotCancelled();
  }

  /// Returns whether reading extra rows cannot cause a serialization failure.
  public boolean readsFreely() {
    return readsFreely;
  }

  public long memoryBytes() {
    return memoryBytes;
  }

  public ZoneId zone() {
    return observe(now -> now.evaluation().session().zone());
  }

  public TableProfile profile(RelationDescriptor table) {
    return profiles.computeIfAbsent(
        table.id(),
        _ -> {
          TableProfile profile = observe(now -> now.tables().profile(table));
          if (reusable) {
            statistics.add(assumptions.getLast());
          }
          // `EXPLAIN` would otherwise tell which keys and values the hidden documents have.
          return profile.hasDocuments() && LogicalPlans.hidesRows(query)
              ? profile.withoutDocuments()
              : profile;
        });
  }

  public List<AccessPath> paths(TableAccess access) {
    if (!access.relation().kind().computed()) {
      // The paths depend on the profile, so record it as an assumption.
      var _ = profile(access.relation());
      var _ = indexes(access.relation());
    }
    return AccessPathEnumerator.paths(
        environment.tables(), access, session(), _ -> selectivity(profile(access.relation())));
  }

  private SessionContext session() {
    return environment.evaluation().session();
  }

  /// Returns the keys of a table that the session's settings allow.
  private IndexedTable indexes(RelationDescriptor relation) {
    IndexedTable all = environment.tables().indexes(relation);
    if (!all.agreements().isEmpty() && withObservedSettings.add(relation.id())) {
      var _ = observe(now -> all.unusableIn(now.evaluation().session()));
    }
    return all.seenBy(session());
  }

  private Selectivity selectivity(TableProfile table) {
    if (open.isEmpty()) {
      return table.selectivity();
    }
    return new Selectivity(
        table.rows(),
        table::column,
        new Selectivity.Assumed() {
          @Override
          public boolean covers(Comparison comparison) {
            return open.contains(comparison.value());
          }

          @Override
          public double of(List<Comparison> comparisons) {
            // The length of an array also enters costs directly, so other rows cannot be assumed
            // for it.
            boolean lists = Lists.any(comparisons, each -> each.kind() == Comparison.Kind.IN);
            // The ranges of one column grow and shrink together.
            Object group =
                Lists.any(comparisons, each -> each.kind() != Comparison.Kind.EQUAL)
                    ? comparisons.getFirst().subject()
                    : List.copyOf(comparisons);
            return estimate(
                    List.of(table.table().id(), List.copyOf(comparisons)),
                    List.of(table.table().id(), group),
                    lists ? 0 : table.rows(),
                    matchingRows(table, List.copyOf(comparisons), Set.copyOf(open)))
                / table.rows();
          }
        });
  }

  private static ToDoubleFunction<Environment> matchingRows(
      TableProfile table, List<Comparison> comparisons, Set<BoundExpression> open) {
    List<Boolean> opened =
        Lists.map(comparisons, each -> each.value() != null && open.contains(each.value()));
    Selectivity selectivity = table.selectivity();
    return now -> {
      List<Comparison> known = new ArrayList<>(comparisons);
      for (int i = 0; i < known.size(); i++) {
        Comparison each = known.get(i);
        if (opened.get(i)) {
          known.set(
              i,
              new Comparison(
                  each.subject(),
                  each.kind(),
                  evaluate(Objects.requireNonNull(each.value()), now),
                  each.valueType()));
        }
      }
      return selectivity.rows() * selectivity.of(known);
    };
  }

  private double estimate(
      Object key, Object group, double tableRows, ToDoubleFunction<Environment> rows) {
    return estimates
        .computeIfAbsent(
            key,
            _ -> {
              Double assumed = assumedRows.get(group);
              return new ParameterEstimate(
                  group,
                  assumed == null ? rows.applyAsDouble(environment) : assumed,
                  tableRows,
                  rows);
            })
        .planned();
  }

  /// Returns a row estimate that depends on the values of some expressions.
  ///
  /// @param rows receives the values, with null for an unknown one; must not capture this context
  public double rowsOf(
      List<BoundExpression> operands, ToDoubleFunction<List<@Nullable Object>> rows) {
    if (use != ParameterUse.FOR_ESTIMATES || !operands.stream().allMatch(this::isKnowable)) {
      return rows.applyAsDouble(values(operands, this::value));
    }
    return estimate(
        operands,
        operands,
        0,
        now -> rows.applyAsDouble(values(operands, each -> evaluate(each, now))));
  }

  private static List<@Nullable Object> values(
      List<BoundExpression> operands, Function<BoundExpression, @Nullable Constant> evaluator) {
    List<@Nullable Object> values = new ArrayList<>();
    for (BoundExpression operand : operands) {
      Constant known = evaluator.apply(operand);
      values.add(known == null ? null : known.value());
    }
    return values;
  }

  /// Returns a predicate of a scan as a generic plan has it; null if the predicate is to be planned
  /// with its values. Operands stay open unless their values may decide which indexes apply.
  public @Nullable BoundExpression generic(RelationDescriptor table, BoundExpression predicate) {
    if (use != ParameterUse.FOR_ESTIMATES) {
      return null;
    }
    IndexedColumns indexed = indexedColumns(table);
    BitSet columns = Conjuncts.columns(predicate);
    Comparison comparison = Comparison.of(predicate);
    if (columns.intersects(indexed.inverted())) {
      return null;
    }
    if (comparison == null) {
      boolean decides =
          columns.intersects(indexed.partial())
              || BoundTrees.anyChild(predicate, BoundExpression.Coalesce.class::isInstance);
      if (!decides && predicate instanceof BoundExpression.RowComparison rows) {
        // A comparison of the first fields is derived from it.
        leaveOpen(rows.right().getFirst());
      }
      return decides ? null : predicate;
    }
    BoundExpression operand = Objects.requireNonNull(comparison.value());
    if (!leaveOpen(operand) || !columns.intersects(indexed.partial())) {
      return predicate;
    }
    return observe(matchingPartialIndex(predicate, operand, indexed.partialConjuncts()));
  }

  /// Returns whether an operand varies by execution and can be evaluated for estimates.
  private boolean leaveOpen(BoundExpression operand) {
    boolean varies = isKnowable(operand) && !Folding.isImmutable(operand, false);
    if (varies) {
      open.add(operand);
    }
    return varies;
  }

  /// Returns a function that yields a comparison with its value if only that value proves a part of
  /// the predicate of a partial index, and else the comparison itself.
  private static Function<Environment, BoundExpression> matchingPartialIndex(
      BoundExpression predicate, BoundExpression operand, List<BoundExpression> conjuncts) {
    List<BoundExpression> wanted =
        Lists.filter(conjuncts, each -> !Implication.follows(each, predicate));
    return now -> {
      Constant value = evaluate(operand, now);
      BoundExpression known =
          BoundTrees.replaceChildren(
              predicate, child -> value != null && child.equals(operand) ? value : child);
      return Lists.any(wanted, each -> Implication.follows(each, known)) ? known : predicate;
    };
  }

  /// Returns the predicates from which bounds of an index may be derived. Deriving needs values, so
  /// a generic plan omits those that no index could use.
  public List<BoundExpression> mayBound(
      RelationDescriptor table, List<BoundExpression> predicates) {
    if (use != ParameterUse.FOR_ESTIMATES) {
      return predicates;
    }
    BitSet indexed = indexedColumns(table).ordered();
    return Lists.filter(predicates, each -> Conjuncts.columns(each).intersects(indexed));
  }

  /// Returns whether an ordered index has the values of an expression for all rows that satisfy the
  /// predicates. They are then no longer than a key.
  boolean isKeyPart(
      RelationDescriptor table, BoundExpression value, List<BoundExpression> predicates) {
    return Lists.any(
        indexes(table).indexes(),
        index ->
            index.index().isPublic()
                && !index.index().inverted()
                && index.containsAllRows(predicates)
                && Lists.map(index.subjects(), Comparison::subject)
                    .contains(Comparison.subject(value)));
  }

  /// Returns whether an expression is a part of any ordered index, even of one that lacks rows.
  public boolean hasKeyPart(RelationDescriptor table, BoundExpression value) {
    BoundExpression wanted = Comparison.subject(value);
    return !table.kind().computed()
        && Lists.any(
            indexes(table).indexes(),
            index ->
                !index.index().inverted()
                    && Lists.any(
                        index.subjects(), each -> Comparison.subject(each).equals(wanted)));
  }

  private IndexedColumns indexedColumns(RelationDescriptor table) {
    return IndexedColumns.of(indexes(table));
  }

  /// Returns the path through a vector index, or null if there is none or the session requires
  /// exact searches.
  public @Nullable AccessPath nearestPath(TableAccess access, TopN topN) {
    if (!access.relation().kind().computed()) {
      var _ = indexes(access.relation());
    }
    AccessPath path =
        AccessPathEnumerator.nearestPath(environment.tables(), access, topN, session());
    return path != null && observe(now -> VectorSettings.usesIndexes(now.evaluation().session()))
        ? path
        : null;
  }

  public List<BoundExpression> bounding(TableAccess access, AccessPath path) {
    return AccessPathEnumerator.boundingPredicates(environment.tables(), access, path);
  }

  public boolean takes(RowLock lock) {
    return observe(now -> now.tables().takes(lock));
  }

  public boolean locksOnRead(TableAccess access) {
    return observe(now -> now.tables().locksOnRead(access));
  }

  /// Returns a runtime value with a new slot.
  public RuntimeValue runtimeValue(SqlType type, int expectedValues) {
    return runtimeValue(type, expectedValues, null);
  }

  /// @param tuples the keys of which the value is a column; null if it stands alone
  public RuntimeValue runtimeValue(SqlType type, int expectedValues, @Nullable KeyTuples tuples) {
    return new RuntimeValue(new Position(0), type, -1, slots++, expectedValues, tuples);
  }

  /// Returns a new list of keys with several columns; null for fewer.
  public @Nullable KeyTuples keyTuples(int columns, int expected) {
    return columns < 2 ? null : new KeyTuples(slots++, expected);
  }

  /// Returns the value of an expression, or null if it is known only at execution. User-defined
  /// functions are never called, since they may read rows.
  public @Nullable Constant value(BoundExpression expression) {
    if (expression instanceof Constant
        || !isKnowable(expression)
        || Folding.isImmutable(expression, false)) {
      return limit(expression);
    }
    if (use == ParameterUse.NONE) {
      return null;
    }
    custom = true;
    // A statement may have a generic plan for each outcome of a condition, but not for each value.
    reusable &= use == ParameterUse.BY_VALUE || expression.type().equals(Types.BOOL);
    return limit(expression);
  }

  /// Like {@link #value}, but also known to a generic plan, because a limit decides how many rows
  /// are read and locked.
  public @Nullable Constant limit(BoundExpression expression) {
    if (expression instanceof Constant constant) {
      return constant;
    }
    if (!isKnowable(expression)) {
      return null;
    }
    Constant value = evaluate(expression, environment);
    if (!Folding.isImmutable(expression, false)) {
      // Large values are not retained beyond their statement, so they prevent plan reuse.
      reusable &=
          value != null
              && assumptions.size() < ASSUMPTIONS_MAX
              && (Folding.isImmutable(expression, true) || value.type().equals(Types.BOOL))
              && (value.value() == null || value.type().physicalType() != PhysicalType.OBJECT);
      if (reusable) {
        assumptions.add(now -> Objects.equals(value, evaluate(expression, now)));
      }
    }
    return value;
  }

  private boolean isKnowable(BoundExpression expression) {
    return PredicateSimplifier.isRowIndependent(expression) && !mustWait(expression);
  }

  private boolean mustWait(BoundExpression expression) {
    return switch (expression) {
      case Call call when call.function().isOfUsers() -> true;
      case BoundExpression _ when UserCalls.ofOperator(expression) != null -> true;
      case Call call
          when call.function().name().equals("current_setting")
              && !settingsAreFixed.getAsBoolean() ->
          true;
      case BoundExpression.DomainValue value when !UserCalls.in(value.conditions()).isEmpty() ->
          true;
      default -> BoundTrees.anyChild(expression, this::mustWait);
    };
  }

  private static @Nullable Constant evaluate(BoundExpression expression, Environment environment) {
    try {
      return PredicateSimplifier.evaluate(expression, environment.evaluation());
    } catch (SqlError _) {
      // The expression stays in the plan, and raises the error if execution reaches it.
      return null;
    }
  }

  /// Returns the value of an expression if it is known, else the expression.
  public BoundExpression fold(BoundExpression expression) {
    Constant value = value(expression);
    return value == null ? expression : value;
  }

  /// Returns whether a predicate may be evaluated for rows that other predicates would have
  /// excluded.
  public boolean neverFails(BoundExpression predicate) {
    return new TotalityAnalyzer(this::fold)
        .neverFails(
            predicate,
            operand -> !(operand instanceof BoundExpression.Leaf) && value(operand) != null);
  }
}
