package io.halcyon.sql.engine.services;

import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.catalog.RecordedSetting;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.FunctionCalls;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.TriggerContext;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.settings.FixedSettings;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Calls user-defined functions in the attached statement's transaction. Their statements take over
/// the session's services, so each call attaches the calling statement again.
///
/// @param services all of the session's services
record DistributedFunctionCalls(AttachedStatement statement, DistributedSessionServices services)
    implements FunctionCalls {
  @Override
  public @Nullable Object call(
      int function,
      List<SqlType> types,
      @Nullable Object[] arguments,
      @Nullable TriggerContext triggerContext) {
    EngineTransaction transaction = statement.transaction();
    if (transaction == null) {
      return FunctionCalls.NONE.call(function, types, arguments, triggerContext);
    }
    Routine routine = transaction.snapshot().routines().of(function).taking(types);
    if (triggerContext == null) {
      statement.privileges().require(Privilege.EXECUTE, function);
    }
    return services
        .audit()
        .call(
            routine.descriptor(),
            arguments,
            transaction.snapshot(),
            () -> call(transaction, routine, arguments, triggerContext));
  }

  private @Nullable Object call(
      EngineTransaction transaction,
      Routine routine,
      @Nullable Object[] arguments,
      @Nullable TriggerContext triggerContext) {
    // The function's statements must not restart the transaction.
    statement.onSnapshot().run();
    return transaction
        .statementStack()
        .<@Nullable Object>call(
            routine,
            frame -> {
              Supplier<@Nullable Object> body =
                  () ->
                      frame
                          .callContext()
                          .services()
                          .routineScope()
                          .runBody(routine, arguments, triggerContext);
              try {
                Object result =
                    routine.reach() == Reach.WRITES
                        ? transaction.tableModifier().<@Nullable Object>runNested(body)
                        : body.get();
                transaction.catalogCheck().verifyIfUnconfirmed();
                return result;
              } finally {
                var _ = services.reattachTo(frame.callContext(), transaction);
              }
            });
  }

  @Override
  public @Nullable Vector callForAll(int function, List<SqlType> types, Batch arguments) {
    EngineTransaction transaction = statement.transaction();
    if (transaction == null) {
      return null;
    }
    Routine routine = transaction.snapshot().routines().of(function).taking(types);
    // A batch would be recorded as one call, and again row by row if it fails.
    if (routine.reach() == Reach.WRITES || services.audit().isRequested()) {
      return null;
    }
    statement.privileges().require(Privilege.EXECUTE, function);
    return transaction
        .statementStack()
        .<@Nullable Vector>call(
            routine,
            frame -> {
              try {
                return frame
                    .callContext()
                    .services()
                    .routineScope()
                    .runBodyForAll(routine, arguments);
              } finally {
                var _ = services.reattachTo(frame.callContext(), transaction);
              }
            });
  }

  @Override
  public SessionContext sandboxFor(
      TableDescriptor table, @Nullable List<RecordedSetting> settings) {
    return services.openSandbox(
        Objects.requireNonNull(statement.lastView()).snapshot(),
        table,
        new FixedSettings(settings));
  }

  @Override
  public int triggerDepth() {
    EngineTransaction transaction = statement.transaction();
    return transaction == null ? 0 : transaction.statementStack().triggerDepth();
  }
}
