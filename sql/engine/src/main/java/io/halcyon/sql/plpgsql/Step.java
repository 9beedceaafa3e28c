package io.halcyon.sql.plpgsql;

import io.halcyon.sql.ast.SessionStatement;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The syntax tree of a PL/pgSQL statement. Expressions and SQL stay text; a variable or field is
/// represented by the parts of its name.
public sealed interface Step {
  /// `DECLARE … BEGIN … EXCEPTION … END`.
  ///
  /// @param handlers empty if errors propagate; otherwise the effects of `steps` are rolled back
  ///   before a handler runs
  /// @param directives the values of the `#name value` lines before the block
  record Block(
      @Nullable String label,
      List<Declared> declarations,
      List<LocatedStep> steps,
      List<Handler> handlers,
      Map<String, String> directives)
      implements Step {}

  /// An entry of a `DECLARE` section.
  sealed interface Declared {
    String name();
  }

  /// `name ALIAS FOR other`.
  record Alias(String name, List<String> other) implements Declared {}

  /// `name CURSOR (parameters) FOR query`: a cursor variable with the query that opens it.
  record BoundCursor(String name, boolean scrolls, List<Declaration> parameters, String query)
      implements Declared {}

  /// A variable.
  ///
  /// @param shape a query that is only bound, not run: its single column gives the type, or its
  ///   columns give the fields; null for a `record`, which takes the fields of the assigned value
  /// @param type the type as written, which may be the name of a table
  /// @param row whether the variable has fields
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

  /// An exception handler, `WHEN … THEN …`.
  ///
  /// @param sqlStates the conditions that it catches; null stands for `OTHERS`
  record Handler(List<@Nullable String> sqlStates, List<LocatedStep> steps) {}

  /// `IF` and `CASE`.
  ///
  /// @param keyword which of the two it is
  /// @param operand the expression of a simple `CASE`, whose conditions are lists of values;
  ///   otherwise null
  /// @param otherwise the statements to run if no condition holds; null if that is an error
  record Conditional(
      String keyword,
      @Nullable String operand,
      List<Branch> branches,
      @Nullable List<LocatedStep> otherwise)
      implements Step {}

  /// A condition with the statements to run if it holds.
  record Branch(String condition, List<LocatedStep> steps) {}

  /// `variable[subscripts].fields := expression`.
  ///
  /// @param subscripts empty to assign the whole variable
  /// @param fields lead from the subscripted element to the part that is assigned
  record Assign(
      List<String> target, List<Subscript> subscripts, List<String> fields, String expression)
      implements Step {}

  /// `[upper]`, which among slices begins at 1, or `[lower:upper]`. An omitted bound is null.
  record Subscript(boolean slice, @Nullable String lower, @Nullable String upper) {}

  /// `OPEN cursor FOR …`.
  record Open(String cursor, boolean scrolls, Source source) implements Step {}

  /// `OPEN cursor (arguments)`.
  record OpenBound(String cursor, List<Argument> arguments) implements Step {}

  /// @param name null for a positional argument
  record Argument(@Nullable String name, String expression) {}

  /// `FETCH` and `MOVE`.
  ///
  /// @param count an expression; null means 1
  /// @param into empty for `MOVE`
  record Fetch(
      String cursor,
      SessionStatement.Direction direction,
      @Nullable String count,
      List<List<String>> into)
      implements Step {}

  /// `CLOSE`.
  record Close(String cursor) implements Step {}

  /// A SQL statement, or `EXECUTE`.
  ///
  /// @param into the targets of the first row; empty if there is no `INTO`
  /// @param strict whether there must be exactly one row
  record Sql(Source source, List<List<String>> into, boolean strict) implements Step {}

  /// `PERFORM`: a query whose rows are discarded.
  record Perform(String query) implements Step {}

  /// The text of static or dynamic SQL.
  ///
  /// @param dynamic whether `text` is an expression that evaluates to the SQL
  /// @param using the expressions for the parameters of dynamic SQL
  record Source(String text, boolean dynamic, List<String> using) {}

  /// `LOOP … END LOOP`.
  record Loop(@Nullable String label, LoopHeader header, List<LocatedStep> steps) implements Step {}

  /// The header of a loop, which determines its iterations.
  sealed interface LoopHeader {}

  /// `WHILE`.
  ///
  /// @param condition null for an unconditional `LOOP`
  record While(@Nullable String condition) implements LoopHeader {}

  /// `FOR name IN from .. to`.
  record Range(String name, boolean reverse, String from, String to, String by)
      implements LoopHeader {}

  /// `FOR targets IN query`.
  record OverRows(List<List<String>> targets, Source source) implements LoopHeader {}

  /// `FOR name IN cursor (arguments)`.
  record OverCursor(String name, OpenBound open) implements LoopHeader {}

  /// `FOREACH targets [SLICE dimensions] IN ARRAY expression`.
  record OverElements(List<List<String>> targets, int dimensions, String array)
      implements LoopHeader {}

  /// `RETURN`.
  ///
  /// @param expression null if the routine's `RETURN` takes no expression
  record Return(@Nullable String expression) implements Step {}

  /// `RETURN NEXT`.
  ///
  /// @param expression null to return the values of the output parameters
  record ReturnNext(@Nullable String expression) implements Step {}

  /// `RETURN QUERY`.
  record ReturnQuery(Source source) implements Step {}

  /// `EXIT` and `CONTINUE`. The interpreter also uses it to unwind after a `RETURN`.
  ///
  /// @param label the label of the loop or block; null for the innermost loop, and for `RETURN`
  /// @param condition null if the jump is unconditional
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
  /// @param format the literal parts between the arguments; empty if there is no message
  /// @param options the `USING` options, by lowercase name
  record Raise(
      String level,
      @Nullable String condition,
      List<String> format,
      List<String> arguments,
      Map<String, String> options)
      implements Step {}

  /// `RAISE` without arguments, which rethrows the error that is being handled.
  record RaiseAgain() implements Step {}

  /// `CALL`. Its output parameters are assigned to the variables among its arguments.
  record Call(String statement) implements Step {}

  /// `COMMIT` or `ROLLBACK`.
  ///
  /// @param chain whether the next transaction has the same mode
  record End(boolean commit, boolean chain) implements Step {}

  /// `ASSERT`.
  record Assert(String condition, @Nullable String message) implements Step {}

  /// `GET [STACKED] DIAGNOSTICS`.
  record Diagnostics(Map<List<String>, Item> items) implements Step {
    /// The diagnostics items. All but the first two describe the error that is being handled.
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
