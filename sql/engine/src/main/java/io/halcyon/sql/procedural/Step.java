package io.halcyon.sql.procedural;

import io.halcyon.sql.ast.SessionStatement;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A statement of PL/pgSQL. Expressions and SQL are text; a variable, or a field of one, is the
/// parts of its name.
public sealed interface Step {
  /// `DECLARE … BEGIN … EXCEPTION … END`.
  ///
  /// @param handlers none if errors pass; else all that `steps` did is undone before one runs
  /// @param directives the values of the `#name value` lines that stand before it
  record Block(
      @Nullable String label,
      List<Declared> declarations,
      List<LocatedStep> steps,
      List<Handler> handlers,
      Map<String, String> directives)
      implements Step {}

  /// What follows `DECLARE`.
  sealed interface Declared {
    String name();
  }

  /// `name ALIAS FOR other`.
  record Alias(String name, List<String> other) implements Declared {}

  /// `name CURSOR (parameters) FOR query`: a variable that names a cursor, and what that is opened
  /// with.
  record BoundCursor(String name, boolean scrolls, List<Declaration> parameters, String query)
      implements Declared {}

  /// A variable.
  ///
  /// @param shape a query that is not run: its only column has the type, or its columns are the
  ///   fields; null for a `record`, which has those of what is put into it
  /// @param type as it is written, which may be the name of a table
  /// @param row whether it has fields
  /// @param collated whether `COLLATE` or `%TYPE` gives it a collation
  record Declaration(
      String name,
      @Nullable String shape,
      String type,
      boolean row,
      boolean collated,
      boolean constant,
      boolean notNull,
      @Nullable String initial)
      implements Declared {}

  /// `WHEN … THEN …` of errors.
  ///
  /// @param sqlStates which errors; null stands for `OTHERS`
  record Handler(List<@Nullable String> sqlStates, List<LocatedStep> steps) {}

  /// `IF` and `CASE`.
  ///
  /// @param keyword which of the two it is
  /// @param operand null unless the conditions are lists of values that it is to be among
  /// @param otherwise what is done if no condition holds; null if that is an error
  record Choice(
      String keyword,
      @Nullable String operand,
      List<Branch> branches,
      @Nullable List<LocatedStep> otherwise)
      implements Step {}

  /// What is done if a condition holds.
  record Branch(String condition, List<LocatedStep> steps) {}

  /// `variable[subscripts] := expression`.
  ///
  /// @param subscripts none for the whole
  record Assign(List<String> target, List<Subscript> subscripts, String expression)
      implements Step {}

  /// `[upper]`, which among slices begins at 1, or `[lower:upper]`; a bound that is left out is
  /// null.
  record Subscript(boolean slice, @Nullable String lower, @Nullable String upper) {}

  /// `OPEN cursor FOR …`.
  record Open(String cursor, boolean scrolls, Source source) implements Step {}

  /// `OPEN cursor (arguments)`.
  record OpenBound(String cursor, List<Argument> arguments) implements Step {}

  /// @param name null if it is meant by its place
  record Argument(@Nullable String name, String expression) {}

  /// `FETCH` and `MOVE`.
  ///
  /// @param count an expression; null for one
  /// @param into empty for `MOVE`
  record Fetch(
      String cursor,
      SessionStatement.Direction direction,
      @Nullable String count,
      List<List<String>> into)
      implements Step {}

  /// `CLOSE`.
  record Close(String cursor) implements Step {}

  /// A statement of SQL, or `EXECUTE`.
  ///
  /// @param into takes its first row; empty if there is no `INTO`
  /// @param strict whether there must be just one
  record Sql(Source source, List<List<String>> into, boolean strict) implements Step {}

  /// `PERFORM`: a query whose rows are not kept.
  record Perform(String query) implements Step {}

  /// Where SQL comes from.
  ///
  /// @param dynamic whether `text` is an expression that gives it
  /// @param using values of its parameters then
  record Source(String text, boolean dynamic, List<String> using) {}

  /// `LOOP … END LOOP`.
  record Loop(@Nullable String label, Rounds rounds, List<LocatedStep> steps) implements Step {}

  /// What a loop goes through.
  sealed interface Rounds {}

  /// `WHILE`.
  ///
  /// @param condition null for ever
  record While(@Nullable String condition) implements Rounds {}

  /// `FOR name IN from .. to`.
  record Range(String name, boolean reverse, String from, String to, String by) implements Rounds {}

  /// `FOR targets IN query`.
  record OverRows(List<List<String>> targets, Source source) implements Rounds {}

  /// `FOR name IN cursor (arguments)`.
  record OverCursor(String name, OpenBound open) implements Rounds {}

  /// `FOREACH targets [SLICE dimensions] IN ARRAY expression`.
  record OverElements(List<List<String>> targets, int dimensions, String array) implements Rounds {}

  /// `RETURN`.
  ///
  /// @param expression null if the function's kind wants none
  record Return(@Nullable String expression) implements Step {}

  /// `RETURN NEXT`.
  ///
  /// @param expression null for what the parameters have
  record ReturnNext(@Nullable String expression) implements Step {}

  /// `RETURN QUERY`.
  record ReturnQuery(Source source) implements Step {}

  /// `EXIT` and `CONTINUE`; and what a `RETURN` comes to.
  ///
  /// @param label of the loop or block; null for the innermost loop, and with `RETURN`
  /// @param condition null for always
  record Jump(Kind kind, @Nullable String label, @Nullable String condition) implements Step {
    public enum Kind {
      EXIT,
      CONTINUE,
      RETURN
    }
  }

  /// `RAISE`.
  ///
  /// @param level `NOTICE`, `EXCEPTION`, …
  /// @param condition a SQLSTATE or its name
  /// @param format the texts between which the arguments go; empty if there is no message
  /// @param options of `USING`, by their names in small letters
  record Raise(
      String level,
      @Nullable String condition,
      List<String> format,
      List<String> arguments,
      Map<String, String> options)
      implements Step {}

  /// `RAISE` alone, of the error that is being handled.
  record RaiseAgain() implements Step {}

  /// `CALL`; what goes out is put into the variables among its arguments.
  record Call(String statement) implements Step {}

  /// `COMMIT` or `ROLLBACK`.
  ///
  /// @param chain whether the next transaction is of the same kind
  record End(boolean commit, boolean chain) implements Step {}

  /// `ASSERT`.
  record Assert(String condition, @Nullable String message) implements Step {}

  /// `GET [STACKED] DIAGNOSTICS`.
  record Diagnostics(Map<List<String>, Item> items) implements Step {
    /// All but the first two are of the error that is being handled.
    public enum Item {
      ROW_COUNT,
      PG_CONTEXT,
      PG_EXCEPTION_CONTEXT,
      RETURNED_SQLSTATE,
      MESSAGE_TEXT,
      PG_EXCEPTION_DETAIL,
      PG_EXCEPTION_HINT,
      SCHEMA_NAME,
      PG_DATATYPE_NAME,
      CONSTRAINT_NAME,
      TABLE_NAME,
      COLUMN_NAME
    }
  }
}
