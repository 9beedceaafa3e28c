package io.halcyon.sql.table.key;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.context.FixedIdentity;
import io.halcyon.sql.context.ObjectAccess;
import io.halcyon.sql.context.PartialServices;
import io.halcyon.sql.context.RoleSwitch;
import io.halcyon.sql.context.RoutineScope;
import io.halcyon.sql.context.SessionIdentity;
import io.halcyon.sql.context.TriggerContext;
import io.halcyon.sql.context.UserPrivileges;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Resolves the parameters of a SQL function by name and by number, to bind its body without
/// running it.
record ParameterScope(Routine runningRoutine) implements RoutineScope, PartialServices {
  /// Returns the input parameters.
  List<BoundQuery.OutputColumn> parameters() {
    return IntStream.range(0, runningRoutine.parameters().size())
        .filter(i -> runningFunction().parameters().get(i).mode().takes())
        .mapToObj(runningRoutine.parameters()::get)
        .toList();
  }

  @Override
  public @Nullable String definerCaller() {
    return null;
  }

  @Override
  public @Nullable BoundExpression variable(List<String> name, boolean required, Position at) {
    // A column hides a parameter of its name.
    if (!required) {
      return null;
    }
    boolean qualified = name.size() == 2 && name.getFirst().equals(runningFunction().name());
    List<BoundQuery.OutputColumn> inputs = name.size() == 1 || qualified ? parameters() : List.of();
    for (int i = 0; i < inputs.size(); i++) {
      BoundQuery.OutputColumn each = inputs.get(i);
      if (name.getLast().equals(each.name()) || name.getLast().equals("$" + (i + 1))) {
        return new BoundExpression.Parameter(at, each.type(), each.modifier(), i + 1);
      }
    }
    return null;
  }

  @Override
  public FunctionDescriptor runningFunction() {
    return runningRoutine.descriptor();
  }

  @Override
  public boolean variablesHideColumns() {
    return false;
  }

  @Override
  public BoundQuery.@Nullable TransitionTable transitionTable(String name) {
    return null;
  }

  @Override
  public @Nullable Object runBody(
      Routine routine, @Nullable Object[] arguments, @Nullable TriggerContext triggerContext) {
    return RoutineScope.NONE.runBody(routine, arguments, triggerContext);
  }

  @Override
  public @Nullable String unhandledErrorContext() {
    return null;
  }

  @Override
  public @Nullable Vector runBodyForAll(Routine routine, Batch arguments) {
    return null;
  }

  @Override
  public <R extends @Nullable Object> R storing(Supplier<R> work) {
    return work.get();
  }

  @Override
  public RoutineScope routineScope() {
    return this;
  }

  @Override
  public SessionIdentity identity() {
    return FixedIdentity.UNAUTHENTICATED;
  }

  @Override
  public UserPrivileges privileges() {
    return UserPrivileges.NONE;
  }

  @Override
  public ObjectAccess objectAccess() {
    return ObjectAccess.WITHOUT_LOOKUPS;
  }

  @Override
  public RoleSwitch roleSwitch() {
    return RoleSwitch.NONE;
  }
}
