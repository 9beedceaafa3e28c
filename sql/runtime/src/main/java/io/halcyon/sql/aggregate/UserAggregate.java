package io.halcyon.sql.aggregate;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Casts;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Polymorphism;
import io.halcyon.sql.kernel.CallTypes;
import io.halcyon.sql.kernel.Kernel;
import io.halcyon.sql.kernel.Kernels;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of a user-defined aggregate: one value, which its transition function replaces for
/// each row (PostgreSQL's manual, `CREATE AGGREGATE`). States cannot be merged.
final class UserAggregate implements Accumulator {
  private final Aggregates.Call call;
  private final Function.Steps steps;
  // The state type, followed by the argument types.
  private final List<SqlType> types = new ArrayList<>();
  private final Kernel transition;
  private @Nullable Object state;
  private boolean begun;

  UserAggregate(Aggregates.Call call, Function.Steps steps) {
    this.call = call;
    this.steps = steps;
    Record solved = Polymorphism.solve(call.types(), call.function().arguments(), steps.state());
    if (solved instanceof Polymorphism.Failure failure) {
      throw failure.error();
    }
    SqlType type = ((Polymorphism.Solution) solved).result();
    types.add(type);
    types.addAll(call.types());
    transition = Kernels.of(steps.transition(), new CallTypes(types, type, false));
    String initial = steps.initial();
    state = initial == null ? null : TextFormats.read(type, -1, initial, call.session());
    begun = initial != null;
  }

  @Override
  public void add(@Nullable Object[] arguments) {
    boolean strict = steps.transition().strict();
    if (strict && Arrays.asList(arguments).contains(null)) {
      return;
    }
    state = strict && !begun ? first(arguments) : apply(transition, arguments);
    begun = true;
  }

  /// The transition function may have been made strict after the aggregate was created.
  private @Nullable Object first(@Nullable Object[] arguments) {
    if (arguments.length == 0 || !Casts.isBinaryCoercible(types.get(1), types.getFirst())) {
      throw new SqlError(
          SqlState.INVALID_FUNCTION_DEFINITION,
          "aggregate %s needs to have compatible input type and transition type"
              .formatted(call.function().name()));
    }
    return arguments[0];
  }

  private @Nullable Object apply(Kernel function, @Nullable Object[] arguments) {
    Vector[] given = new Vector[1 + arguments.length];
    for (int i = 0; i < given.length; i++) {
      given[i] = Vector.repeat(types.get(i).physicalType(), i == 0 ? state : arguments[i - 1], 1);
    }
    return function.apply(given, 1, call.session()).get(0);
  }

  @Override
  public long keptBytes() {
    return SizeEstimator.ofValue(state);
  }

  @Override
  public @Nullable Object[] partial() {
    throw new IllegalStateException("a user-defined aggregate has no partial state");
  }

  @Override
  public void absorb(@Nullable Object[] partial) {
    throw new IllegalStateException("a user-defined aggregate has no partial state");
  }

  @Override
  public @Nullable Object result() {
    Function finish = steps.finish();
    if (finish == null) {
      return state;
    }
    int count = finish.arguments().size();
    return apply(
        Kernels.of(finish, new CallTypes(types.subList(0, count), call.result(), false)),
        new @Nullable Object[count - 1]);
  }
}
