package io.halcyon.sql.bound;

import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Maps;
import io.halcyon.sql.function.Function;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The calls in a part of a statement, subqueries included, that change or read the session's
/// state.
///
/// Expressions are evaluated a column of a batch at a time. That equals PostgreSQL's row-by-row
/// order unless two such calls can observe each other, as `nextval` and `currval` do. Not
/// thread-safe.
public final class VolatileCalls {
  /// The built-in functions whose result or effect depends on their order relative to calls of
  /// `nextval`.
  public static final Set<String> SEQUENCE_READERS = Set.of("currval", "lastval", "setval");

  /// These are volatile, but the number and order of their calls cannot be observed.
  private static final Set<String> RANDOM =
      Set.of("drandom", "gen_random_uuid", "uuid_generate_v1mc", "pg_random_bytes");

  // A default counts as one call, however many rows of VALUES use it.
  private final Set<BoundExpression.Call> calls = Collections.newSetFromMap(Maps.fewByIdentity());

  private boolean mayReadSettings;
  // The ids of the users' stable functions, which may read a sequence.
  private final List<Integer> stable = new ArrayList<>(0);

  private VolatileCalls() {}

  /// Collects the volatile calls in expressions, skipping nulls.
  public static VolatileCalls in(List<? extends @Nullable BoundExpression> expressions) {
    return new VolatileCalls().and(expressions);
  }

  public static VolatileCalls in(BoundQuery query) {
    VolatileCalls found = new VolatileCalls();
    UserCalls.visit(query, found::note);
    return found;
  }

  /// Adds the volatile calls in more expressions.
  public VolatileCalls and(List<? extends @Nullable BoundExpression> expressions) {
    expressions.forEach(whole -> UserCalls.visit(whole, this::note));
    return this;
  }

  private void note(BoundExpression expression) {
    if (expression instanceof BoundExpression.Call call
        && call.function().volatility() == Function.Volatility.VOLATILE
        && !RANDOM.contains(call.function().implementation())) {
      calls.add(call);
    }
    if (expression instanceof BoundExpression.Call call
        && call.function().isOfUsers()
        && call.function().volatility() == Function.Volatility.STABLE) {
      stable.add(call.function().id());
    }
    mayReadSettings |=
        expression instanceof BoundExpression.TextConversion
            || (expression instanceof BoundExpression.Call call
                && !call.arguments().isEmpty()
                && call.function().volatility() == Function.Volatility.STABLE);
    Function operator = UserCalls.ofOperator(expression);
    if (operator != null && operator.volatility() == Function.Volatility.VOLATILE) {
      calls.add(
          new BoundExpression.Call(
              expression.at(), operator, operator.result(), -1, List.of(), false));
    }
  }

  public boolean isEmpty() {
    return calls.isEmpty();
  }

  /// Returns whether the number of evaluations cannot be observed.
  public boolean areUnobservable() {
    return calls.stream().allMatch(call -> is(call, "clock_timestamp"));
  }

  /// Returns whether no call observes another, in the same row or a different one.
  public boolean areIndependent() {
    return calls.stream().allMatch(call -> is(call, "nextval") || is(call, "clock_timestamp"))
        && !shareSequence();
  }

  /// Returns whether one call may observe another. User-defined functions are assumed to observe
  /// anything, and to change settings.
  public boolean mayInteract() {
    return has("set_config")
        || (calls.size() > 1 && !areIndependent())
        || (mayReadSettings && hasUserCalls())
        || (!stable.isEmpty() && mayAdvanceSequence());
  }

  /// Returns whether the calls pass values to each other through sequences or settings.
  ///
  /// @param usesSequences whether the user-defined function with a given id uses sequences
  public boolean shareState(IntPredicate usesSequences) {
    // Even stable functions see a setting.
    if (has("set_config")) {
      return true;
    }
    for (BoundExpression.Call call : calls) {
      Function function = call.function();
      boolean reads =
          function.isOfUsers()
              ? usesSequences.test(function.id())
              : SEQUENCE_READERS.contains(function.name());
      if (reads && calls.size() > 1 && mayAdvanceSequence()) {
        return true;
      }
    }
    return shareSequence() || (mayAdvanceSequence() && Lists.any(stable, usesSequences::test));
  }

  /// Returns whether a call may change what `currval` and `lastval` return.
  public boolean mayAdvanceSequence() {
    return has("nextval") || has("setval") || hasUserCalls();
  }

  /// Returns whether a value may depend on a setting.
  public boolean mayReadSettings() {
    return mayReadSettings || !stable.isEmpty() || hasUserCalls();
  }

  public boolean callsSetConfig() {
    return has("set_config");
  }

  public boolean hasUserCalls() {
    return calls.stream().anyMatch(call -> call.function().isOfUsers());
  }

  /// Returns whether two calls of `nextval` may use the same sequence.
  private boolean shareSequence() {
    List<BoundExpression.Call> takers = calls.stream().filter(call -> is(call, "nextval")).toList();
    Set<Long> sequences = new HashSet<>();
    for (BoundExpression.Call call : takers) {
      Long sequence = oid(call.arguments().getFirst());
      if (sequence == null || !sequences.add(sequence)) {
        return takers.size() > 1;
      }
    }
    return false;
  }

  private static @Nullable Long oid(BoundExpression sequence) {
    return switch (sequence) {
      case BoundExpression.Relabel cast -> oid(cast.operand());
      case BoundExpression.Constant(_, _, _, Number oid) -> oid.longValue();
      default -> null;
    };
  }

  private boolean has(String builtIn) {
    return calls.stream().anyMatch(call -> is(call, builtIn));
  }

  private static boolean is(BoundExpression.Call call, String builtIn) {
    return !call.function().isOfUsers() && call.function().name().equals(builtIn);
  }
}
