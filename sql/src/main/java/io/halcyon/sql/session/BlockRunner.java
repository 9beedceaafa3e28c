package io.halcyon.sql.session;

import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.procedural.BlockReader;
import io.halcyon.sql.procedural.Step;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs a block of PL/pgSQL in the transaction under way.
final class BlockRunner {
  /// What no handler catches: the transaction is lost, or the user wants it to end.
  private static final Set<String> UNCATCHABLE =
      Set.of(SqlState.QUERY_CANCELED, SqlState.SERIALIZATION_FAILURE, SqlState.DEADLOCK_DETECTED);

  private final SqlSession session;
  private final Client client;
  private int savepoints;

  BlockRunner(SqlSession session, Client client) {
    this.session = session;
    this.client = client;
  }

  void run(RoutineStatement.Do statement) {
    String language = statement.language();
    if (language != null && !language.equals("plpgsql")) {
      throw SqlError.unsupported("language \"%s\"".formatted(language), statement.at());
    }
    String code = statement.code();
    if (code == null) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "no inline code specified", statement.at());
    }
    Step.Block block = BlockReader.read(code);
    session.beginImplicit();
    run(block);
  }

  private void run(Step.Block block) {
    if (block.handlers().isEmpty()) {
      block.steps().forEach(this::run);
      return;
    }
    String name = "block " + savepoints++;
    session.savepoint(name);
    try {
      block.steps().forEach(this::run);
    } catch (SqlError error) {
      Step.Handler handler = handler(block, error);
      session.rollbackTo(name);
      handler.steps().forEach(this::run);
    }
    session.release(name);
  }

  private static Step.Handler handler(Step.Block block, SqlError error) {
    if (!UNCATCHABLE.contains(error.sqlState())) {
      for (Step.Handler handler : block.handlers()) {
        for (String state : handler.sqlStates()) {
          if (state == null || state.equals(error.sqlState())) {
            return handler;
          }
        }
      }
    }
    throw error;
  }

  private void run(Step step) {
    switch (step) {
      case Step.Block block -> run(block);
      case Step.If choice -> choose(choice);
      case Step.Sql(String text) -> {
        var _ = first(text);
      }
      case Step.Execute(String expression) -> {
        var _ = first(text(expression));
      }
      case Step.Raise raise -> raise(raise);
    }
  }

  private void choose(Step.If choice) {
    for (Step.Branch branch : choice.branches()) {
      if (Boolean.TRUE.equals(first("SELECT (" + branch.condition() + ")::boolean"))) {
        branch.steps().forEach(this::run);
        return;
      }
    }
    choice.otherwise().forEach(this::run);
  }

  private String text(String expression) {
    Object value = first("SELECT (" + expression + ")::text");
    if (value == null) {
      throw new SqlError(
          SqlState.NULL_VALUE_NOT_ALLOWED, "query string argument of EXECUTE is null");
    }
    return (String) value;
  }

  private void raise(Step.Raise raise) {
    StringBuilder message = new StringBuilder();
    int next = 0;
    for (String part : raise.message().split("(?=%)", -1)) {
      if (!part.startsWith("%")) {
        message.append(part);
        continue;
      }
      if (next >= raise.arguments().size()) {
        throw new SqlError(SqlState.SYNTAX_ERROR, "too few parameters specified for RAISE");
      }
      Object value = first("SELECT (" + raise.arguments().get(next++) + ")::text");
      message.append(value == null ? "<NULL>" : value).append(part, 1, part.length());
    }
    if (raise.level().equals("EXCEPTION")) {
      throw new SqlError("P0001", message.toString());
    }
    session
        .settings()
        .notice(
            client,
            raise.level(),
            new SqlError(SqlState.SUCCESSFUL_COMPLETION, message.toString()));
  }

  /// Runs statements to their end, and returns the first value of the last.
  private @Nullable Object first(String sql) {
    Object first = null;
    for (Statement statement : Scripts.parse(sql).statements()) {
      if (SqlSession.isOwn(statement)) {
        throw SqlError.unsupported("this statement in DO", statement.at());
      }
      first = OwnQuery.run(session, statement).value();
      session.tellNotices(client);
    }
    return first;
  }
}
