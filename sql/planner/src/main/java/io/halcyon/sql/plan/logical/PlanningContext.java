package io.halcyon.sql.plan.logical;

import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.access.AccessPathEnumerator;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundExpression.Constant;
import io.halcyon.sql.bound.BoundExpression.RuntimeValue;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.context.VectorSettings;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.evaluate.TotalityAnalyzer;
import io.halcyon.sql.statistics.TableProfile;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.SqlType;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The optimizer's only view of its {@link Environment}. It records each value that it reads as an
/// assumption, so a plan can be reused exactly when planning would read the same values. One
/// instance per plan.
public final class PlanningContext {
  /// Checking more assumptions would take about as long as planning.
  private static final int ASSUMPTIONS_MAX = 64;

  private final Environment environment;
  private final BooleanSupplier settingsAreFixed;
  private final List<Predicate<Environment>> assumptions = new ArrayList<>();
  private final Map<Long, TableProfile> profiles = new HashMap<>();
  private final Set<RuleName> disabled;
  private final boolean readsFreely;
  private final long memoryBytes;
  private boolean reusable = true;
  private int slots;

  /// @param settingsAreFixed whether the statement is known to change no setting while it runs
  public PlanningContext(Environment environment, BooleanSupplier settingsAreFixed) {
    this.environment = environment;
    this.settingsAreFixed = settingsAreFixed;
    this.disabled =
        observe(
            now -> RuleName.parse(now.evaluation().session().services().setting(RuleName.SETTING)));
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
    return reusable ? List.copyOf(assumptions) : null;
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

  public boolean joinsAtShards() {
    return observe(now -> now.tables().joinsAtShards());
  }

  public long memoryBytes() {
    return memoryBytes;
  }

  public ZoneId zone() {
    return observe(now -> now.evaluation().session().zone());
  }

  public TableProfile profile(RelationDescriptor table) {
    return profiles.computeIfAbsent(table.id(), _ -> observe(now -> now.tables().profile(table)));
  }

  public List<AccessPath> paths(TableAccess access) {
    if (!access.relation().kind().computed()) {
      // The paths depend on the profile, so record it as an assumption.
      var _ = profile(access.relation());
    }
    return AccessPathEnumerator.paths(environment.tables(), access);
  }

  /// Returns the path through a vector index, or null if there is none or the session requires
  /// exact searches.
  public @Nullable AccessPath nearestPath(TableAccess access, TopN topN) {
    AccessPath path = AccessPathEnumerator.nearestPath(environment.tables(), access, topN);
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
    return new RuntimeValue(new Position(0), type, -1, slots++, expectedValues);
  }

  /// Returns the value of an expression, or null if it is known only at execution. User-defined
  /// functions are never called, since they may read rows.
  public @Nullable Constant value(BoundExpression expression) {
    if (expression instanceof Constant constant) {
      return constant;
    }
    if (!PredicateSimplifier.isRowIndependent(expression) || mustWait(expression)) {
      return null;
    }
    Constant value = evaluate(expression, environment);
    if (!Folding.isImmutable(expression, false)) {
      // Large values are not retained beyond their statement, so they prevent plan reuse.
      reusable &=
          value != null
              && assumptions.size() < ASSUMPTIONS_MAX
              && Folding.isImmutable(expression, true)
              && (value.value() == null || value.type().physicalType() != PhysicalType.OBJECT);
      if (reusable) {
        assumptions.add(now -> Objects.equals(value, evaluate(expression, now)));
      }
    }
    return value;
  }

  private boolean mustWait(BoundExpression expression) {
    return switch (expression) {
      case Call call when call.function().isOfUsers() -> true;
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
