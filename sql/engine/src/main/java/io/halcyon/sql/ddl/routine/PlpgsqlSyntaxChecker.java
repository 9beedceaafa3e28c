package io.halcyon.sql.ddl.routine;

import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.plpgsql.LocatedStep;
import io.halcyon.sql.plpgsql.Step;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses the SQL embedded in a PL/pgSQL block, so that a syntax error is reported when the
/// function is created, not when a rare branch first runs. Stateless.
final class PlpgsqlSyntaxChecker {
  private PlpgsqlSyntaxChecker() {}

  /// @throws SqlError 42601 for a syntax error; 0A000 for a feature that the parser knows to be
  ///   unsupported
  static void check(Step step) {
    switch (step) {
      case Step.Block(_, var declarations, var steps, var handlers, _) -> {
        declarations.forEach(PlpgsqlSyntaxChecker::check);
        check(steps);
        handlers.forEach(each -> check(each.steps()));
      }
      case Step.Conditional(_, String operand, var branches, var otherwise) -> {
        expression(operand);
        branches.forEach(each -> expression(each.condition()));
        branches.forEach(each -> check(each.steps()));
        check(otherwise == null ? List.of() : otherwise);
      }
      case Step.Loop(_, Step.LoopHeader header, var steps) -> {
        check(header);
        check(steps);
      }
      case Step.Raise raise -> {
        raise.arguments().forEach(PlpgsqlSyntaxChecker::expression);
        raise.options().values().forEach(PlpgsqlSyntaxChecker::expression);
      }
      case Step.Assert(String condition, String message) -> {
        expression(condition);
        expression(message);
      }
      case Step.Assign assign -> {
        for (Step.Subscript subscript : assign.subscripts()) {
          expression(subscript.lower());
          expression(subscript.upper());
        }
        expression(assign.expression());
      }
      case Step.Open open -> check(open.source());
      case Step.OpenBound open -> open.arguments().forEach(each -> expression(each.expression()));
      case Step.Fetch fetch -> expression(fetch.count());
      case Step.Sql sql -> check(sql.source());
      case Step.Perform perform -> statement(perform.query());
      case Step.Return(String value) -> expression(value);
      case Step.ReturnNext(String value) -> expression(value);
      case Step.ReturnQuery(Step.Source source) -> check(source);
      case Step.Jump jump -> expression(jump.condition());
      case Step.Call(String call) -> statement(call);
      case Step.End _, Step.Close _, Step.RaiseAgain _, Step.Diagnostics _ -> {}
    }
  }

  private static void check(List<LocatedStep> steps) {
    steps.forEach(each -> check(each.step()));
  }

  private static void check(Step.Declared declared) {
    switch (declared) {
      case Step.Declaration variable -> expression(variable.initial());
      case Step.BoundCursor cursor -> statement(cursor.query());
      case Step.Alias _ -> {}
    }
  }

  private static void check(Step.LoopHeader header) {
    switch (header) {
      case Step.While(String condition) -> expression(condition);
      case Step.Range range ->
          List.of(range.from(), range.to(), range.by()).forEach(PlpgsqlSyntaxChecker::expression);
      case Step.OverRows over -> check(over.source());
      case Step.OverCursor over -> check(over.open());
      case Step.OverElements over -> expression(over.array());
    }
  }

  private static void check(Step.Source source) {
    source.using().forEach(PlpgsqlSyntaxChecker::expression);
    statement(source.dynamic() ? "SELECT " + source.text() : source.text());
  }

  private static void expression(@Nullable String text) {
    if (text != null) {
      statement("SELECT " + text);
    }
  }

  private static void statement(String text) {
    var _ = Scripts.parse(text);
  }
}
