package io.halcyon.sql.engine.services;

import io.halcyon.sql.context.RoleSwitch;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.StatementFrame;
import java.util.Objects;
import java.util.function.Function;

/// Has the SQL session switch roles, and attaches the engine's services to the other role for as
/// long.
///
/// @param services all of the session's services
record DistributedRoleSwitch(AttachedStatement statement, DistributedSessionServices services)
    implements RoleSwitch {
  @Override
  public <R> R runAs(String role, SessionContext context, Function<SessionContext, R> work) {
    EngineTransaction transaction = Objects.requireNonNull(statement.transaction());
    StatementFrame frame = transaction.statementStack().innermost();
    try {
      return statement
          .session()
          .roleSwitch()
          .runAs(
              role,
              context,
              other ->
                  frame.withCallContext(
                      other, () -> work.apply(services.reattachTo(other, transaction))));
    } finally {
      var _ = services.reattachTo(frame.callContext(), transaction);
    }
  }

  @Override
  public <R> R confinedTo(String role, SessionContext context, Function<SessionContext, R> work) {
    EngineTransaction transaction = Objects.requireNonNull(statement.transaction());
    SessionServices caller = statement.session();
    try {
      return caller
          .roleSwitch()
          .confinedTo(role, context, other -> work.apply(services.reattachTo(other, transaction)));
    } finally {
      var _ = services.reattachTo(context.with(caller), transaction);
    }
  }
}
