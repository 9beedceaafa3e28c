package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.monitor.StatementText;
import io.halcyon.sql.parser.Script;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A statement that is executed repeatedly with different parameters. It is parsed once, and
/// prepared again only when the catalog has changed. Unlike a client's named prepared statement, it
/// may then have different columns. Owned by the session's thread.
public final class ReusableStatement {
  private final Statement statement;
  private final List<SqlType> declared;
  private StatementText text;
  private @Nullable Prepared prepared;

  private ReusableStatement(Statement statement, StatementText text, List<SqlType> declared) {
    this.statement = statement;
    this.text = text;
    this.declared = declared;
  }

  /// Parses the text of one statement, which must be a `CALL` or a statement that the engine runs
  /// rather than the session.
  ///
  /// @param declared the types of the first parameters; `unknown` for those to infer
  /// @throws SqlError if the text is anything else
  public static ReusableStatement of(String sql, List<SqlType> declared) {
    Script script = Scripts.parse(sql);
    if (script.parts().size() != 1) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR, "a text with parameters must have exactly one statement");
    }
    Statement statement = script.statements().getFirst();
    if (UtilityStatements.isUtility(statement)
        && !(statement instanceof RoutineStatement.CallProcedure)) {
      throw new SqlError(
          SqlState.UNDEFINED_PARAMETER, "a statement of this kind takes no parameters");
    }
    return new ReusableStatement(
        statement, StatementText.of(sql, script.parts().getFirst()), List.copyOf(declared));
  }

  /// Sets the text of the next executions, for `current_query()`.
  ///
  /// @param sql has the statement's tokens at the same positions as the text that was parsed
  public void sentAs(String sql) {
    text = new StatementText(sql, text.start(), text.end(), text.fingerprint());
  }

  /// Runs the statement as a complete message. When this returns or throws, no implicit transaction
  /// is in progress.
  ///
  /// @param parameters returns the parameter values, in the physical representation of the given
  ///   types; called again for each retry or replay
  /// @param bytes the memory that `parameters` retains
  public void run(
      SqlSession session,
      Function<List<SqlType>, @Nullable Object[]> parameters,
      long bytes,
      Client client) {
    counted(session, () -> execute(session, parameters, bytes, client));
  }

  /// Runs the statement once for each set of parameters, as a driver's batch does
  /// (docs/internals/sql-execution.md#batches). The caller must then commit the implicit
  /// transaction, or report a failure to the session.
  ///
  /// @param executions each returns the parameter values, as for [#run]
  public void runEach(
      SqlSession session,
      List<Function<List<SqlType>, @Nullable Object[]>> executions,
      Client client) {
    Prepared bound = session.prepare(statement, declared);
    if (bound == null) {
      UtilityStatements utility = session.utilityStatements();
      List<SqlType> types = utility.parameters(statement, declared);
      for (var each : executions) {
        counted(
            session,
            () -> utility.run(statement, text, types, each.apply(types), client, false, false));
      }
      return;
    }
    List<@Nullable Object[]> values = new ArrayList<>();
    SqlError invalid = null;
    try {
      executions.forEach(each -> values.add(each.apply(bound.parameters())));
    } catch (SqlError e) {
      invalid = e; // raised in its turn, since an earlier execution may fail first
    }
    runEach(session, bound, values, client);
    if (invalid != null) {
      throw invalid;
    }
  }

  private void runEach(
      SqlSession session, Prepared bound, List<@Nullable Object[]> values, Client client) {
    BatchExecution rest = null;
    for (int i = 0; i < values.size(); i++) {
      // The engine combines only executions that follow one in the same transaction.
      if (i == 1 && values.size() > 2 && bound.isBatchable()) {
        try (var _ = session.startStatementTimeout()) {
          rest = session.executeEach(bound, values.subList(1, values.size()));
        }
      }
      BatchExecution batch = rest;
      int index = i - 1;
      PortalExecution execution =
          session.portal(
              bound, text, values.get(i), false, () -> batch == null ? null : batch.result(index));
      counted(
          session,
          () -> {
            try (var _ = session.startStatementTimeout()) {
              var _ = execution.fetch(Long.MAX_VALUE, client);
            }
          });
    }
  }

  private void counted(SqlSession session, Runnable execution) {
    session.statistics().begin(statement, text).run(execution);
  }

  private void execute(
      SqlSession session,
      Function<List<SqlType>, @Nullable Object[]> parameters,
      long bytes,
      Client client) {
    if (!UtilityStatements.isUtility(statement)) {
      session.runAsMessage(
          () -> {
            Prepared now = prepared(session);
            return new Invocation(now, parameters.apply(now.parameters()), false);
          },
          text,
          bytes,
          client);
      return;
    }
    try {
      List<SqlType> types = session.utilityStatements().parameters(statement, declared);
      session
          .utilityStatements()
          .run(statement, text, types, parameters.apply(types), client, true);
    } catch (SqlError e) {
      session.onStatementFailed();
      throw e;
    }
  }

  private Prepared prepared(SqlSession session) {
    Prepared known = prepared;
    if (known == null || !session.engine().isCurrent(known, session.context())) {
      known = session.executor().prepare(statement, declared);
      prepared = known;
    }
    return known;
  }
}
