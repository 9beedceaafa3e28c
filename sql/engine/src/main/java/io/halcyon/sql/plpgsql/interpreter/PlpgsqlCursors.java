package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.plpgsql.Step;
import io.halcyon.sql.statement.PositionedCursor;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/// Runs the cursor statements of PL/pgSQL. Its cursors are session cursors, named by `refcursor`
/// variables. They therefore last until the transaction ends, and a client can fetch from them.
/// Owned by the session's thread.
record PlpgsqlCursors(PlpgsqlSqlExecutor sqlExecutor) {
  void open(Step.Open open) {
    Variables.Single variable = variable(open.cursor());
    if (variable.bound != null) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "syntax error at or near \"FOR\"");
    }
    open(
        variable, open.scrolls(), open.source().text(), () -> sqlExecutor.openQuery(open.source()));
  }

  void open(Step.OpenBound open) {
    Variables.Single variable = variable(open.cursor());
    Step.BoundCursor bound = variable.bound;
    if (bound == null) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "syntax error: OPEN needs FOR, as \"%s\" has no query".formatted(open.cursor()));
    }
    Map<String, TypedValue> arguments = arguments(bound, open.arguments());
    Variables variables = sqlExecutor.variables();
    Supplier<RoutineCursors.OpenQuery> rows =
        () -> {
          bound.parameters().forEach(new PlpgsqlDeclarations(sqlExecutor, variables)::declare);
          arguments.forEach(
              (name, value) -> sqlExecutor.assign(variables.target(List.of(name)), value));
          return sqlExecutor.openQuery(new Step.Source(bound.query(), false, List.of()));
        };
    open(
        variable,
        bound.scrolls(),
        bound.query(),
        () -> variables.inScopeOf(variable, () -> variables.inNewScope(bound.name(), rows)));
  }

  private Map<String, TypedValue> arguments(Step.BoundCursor cursor, List<Step.Argument> given) {
    List<String> names = Lists.map(cursor.parameters(), Step.Declaration::name);
    if (given.size() != names.size()) {
      String form =
          names.isEmpty()
              ? "cursor \"%s\" has no arguments"
              : given.isEmpty()
                  ? "cursor \"%s\" has arguments"
                  : (given.size() < names.size() ? "not enough" : "too many")
                      + " arguments for cursor \"%s\"";
      throw new SqlError(SqlState.SYNTAX_ERROR, form.formatted(cursor.name()));
    }
    Map<String, TypedValue> values = new HashMap<>();
    for (Step.Argument argument : given) {
      String name = Objects.requireNonNullElse(argument.name(), names.get(values.size()));
      if (!names.contains(name)) {
        throw new SqlError(
            SqlState.SYNTAX_ERROR,
            "cursor \"%s\" has no argument named \"%s\"".formatted(cursor.name(), name));
      }
      if (values.put(name, sqlExecutor.value(argument.expression())) != null) {
        throw new SqlError(
            SqlState.SYNTAX_ERROR,
            "value for parameter \"%s\" of cursor \"%s\" specified more than once"
                .formatted(name, cursor.name()));
      }
    }
    return values;
  }

  private void open(
      Variables.Single variable,
      boolean scrolls,
      String text,
      Supplier<RoutineCursors.OpenQuery> rows) {
    if (variable.typed().value() == null) {
      sqlExecutor.assign(variable, new TypedValue(Types.REFCURSOR, cursors().newName()));
    }
    cursors().open(name(variable), text, scrolls, rows);
  }

  /// Runs `FETCH` or `MOVE`, and returns the number of rows found.
  long fetch(Step.Fetch fetch) {
    String name = name(variable(fetch.cursor()));
    Integer count = null;
    if (fetch.count() != null) {
      count = (Integer) sqlExecutor.value(fetch.count(), Types.INT4);
      if (count == null) {
        throw new SqlError(
            SqlState.NULL_VALUE_NOT_ALLOWED, "relative or absolute cursor position is null");
      }
    }
    boolean move = fetch.into().isEmpty();
    List<Batch> taken = new ArrayList<>();
    PositionedCursor rows = cursors().declared(name);
    long found =
        rows.fetch(
            new SessionStatement.Fetch(new Position(0), move, fetch.direction(), count, name),
            move ? _ -> {} : taken::add);
    if (!move) {
      sqlExecutor.assign(
          fetch.into(), rows.columns(), taken.isEmpty() ? null : taken.getFirst(), 0);
    }
    return found;
  }

  void close(String variable) {
    cursors().close(name(variable(variable)));
  }

  /// Opens a cursor for a loop, which closes it.
  PlpgsqlLoopIterator iterate(Step.OverCursor over) {
    open(over.open());
    String name = name(variable(over.open().cursor()));
    PositionedCursor rows = cursors().declared(name);
    Runnable ended = sqlExecutor.environment().registerLoop(rows.pin());
    Variables.Composite row = new Variables.Composite(null);
    sqlExecutor.variables().declare(over.name(), row);
    var next =
        new SessionStatement.Fetch(
            new Position(0), false, SessionStatement.Direction.FORWARD, null, name);
    List<List<String>> target = List.of(List.of(over.name()));
    return new PlpgsqlLoopIterator() {
      @Override
      public boolean next() {
        return rows.fetch(next, one -> sqlExecutor.assign(target, rows.columns(), one, 0)) > 0;
      }

      @Override
      public void close() {
        ended.run();
        rows.close();
      }
    };
  }

  private Variables.Single variable(String name) {
    if (sqlExecutor.variables().target(List.of(name)) instanceof Variables.Single single
        && single.column.type().equals(Types.REFCURSOR)) {
      return single;
    }
    throw new SqlError(
        SqlState.DATATYPE_MISMATCH,
        "variable \"%s\" must be of type cursor or refcursor".formatted(name));
  }

  private static String name(Variables.Single variable) {
    if (variable.typed().value() instanceof String name) {
      return name;
    }
    throw new SqlError(
        SqlState.NULL_VALUE_NOT_ALLOWED,
        "cursor variable \"%s\" is null".formatted(variable.column.name()));
  }

  private RoutineCursors cursors() {
    return sqlExecutor.environment().session().cursors();
  }
}
