package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.bind.PartAssignment;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.kernel.PathAssignment;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.plpgsql.LocatedStep;
import io.halcyon.sql.plpgsql.PlpgsqlParser;
import io.halcyon.sql.plpgsql.Step;
import io.halcyon.sql.plpgsql.Step.Jump;
import io.halcyon.sql.settings.PlpgsqlSettings;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Interprets a PL/pgSQL block in the current transaction. A method that runs statements returns
/// the {@link Jump} that ended them early, or null if they ran to completion.
public final class PlpgsqlInterpreter {
  /// Makes savepoint names unique among blocks and distinct from a client's. The savepoint of a
  /// block with an unhandled error remains, and must not be mistaken for its caller's.
  private static final AtomicLong SAVEPOINTS = new AtomicLong();

  private static final String OPERAND = "case operand";
  private static final String OPERAND_IN = QuotedName.of(OPERAND) + " IN (";

  private final RoutineHost session;
  private final MemoryBudget memory;
  private final Variables variables;
  private final PlpgsqlSqlExecutor sqlExecutor;
  private final PlpgsqlErrors errors;
  private final PlpgsqlEnvironment environment;
  private final @Nullable FunctionResult result;
  private final Variables.Single found =
      new Variables.Single(new OutputColumn("found", Types.BOOL, -1));
  private long rowCount;
  private Map<String, String> directives = Map.of();
  // The statement being run; null before the first. After an error it remains the failed statement.
  private @Nullable LocatedStep current;

  /// @param result null for a `DO`
  PlpgsqlInterpreter(
      PlpgsqlSqlExecutor sqlExecutor, MemoryBudget memory, @Nullable FunctionResult result) {
    this.environment = sqlExecutor.environment();
    this.session = environment.session();
    this.memory = memory;
    this.variables = sqlExecutor.variables();
    this.sqlExecutor = sqlExecutor;
    this.errors = new PlpgsqlErrors(sqlExecutor);
    this.result = result;
  }

  public static void run(RoutineStatement.Do statement, PlpgsqlEnvironment environment) {
    String language = statement.language();
    if (language != null && !language.equals("plpgsql")) {
      throw SqlError.unsupported("language \"%s\"".formatted(language), statement.at());
    }
    String code = statement.code();
    if (code == null) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "no inline code specified", statement.at());
    }
    Step.Block block = PlpgsqlParser.parse(code, PlpgsqlParser.Returns.NOTHING);
    try (MemoryBudget memory = environment.session().engine().memory()) {
      PlpgsqlSqlExecutor sqlExecutor =
          new PlpgsqlSqlExecutor(
              environment, new Variables(memory, false), new RoutineTexts(), memory);
      var _ =
          new PlpgsqlInterpreter(sqlExecutor, memory, null)
              .runOutermost(block, () -> "inline_code_block");
    } catch (SqlError e) {
      // The error's position would refer to a text that the client did not send.
      throw e.withoutPosition();
    }
  }

  /// Runs the outermost block, and returns whether it ended with a `RETURN`.
  ///
  /// @param name the routine's name, for the call stack
  boolean runOutermost(Step.Block block, Supplier<String> name) {
    directives = block.directives();
    variables.resolveConflictsBy(option("variable_conflict", PlpgsqlSettings.VARIABLE_CONFLICT));
    session.callStack().push(() -> "PL/pgSQL function " + name.get() + " " + place());
    try {
      Jump jump =
          variables.<@Nullable Jump>inNewScope(
              null,
              () -> {
                variables.declare("found", found);
                variables.set(found, false);
                return block(block);
              });
      return jump != null;
    } catch (SqlError error) {
      throw session.callStack().attachTo(error);
    } finally {
      session.callStack().pop();
    }
  }

  /// Returns the value of the body's directive, or else of the setting.
  private String option(String directive, String setting) {
    String own = directives.get(directive);
    return own == null ? session.settings().get(setting) : own;
  }

  private String place() {
    return current == null
        ? "during statement block local variable initialization"
        : current.describe();
  }

  private @Nullable Jump block(Step.Block block) {
    Jump jump =
        variables.<@Nullable Jump>inNewScope(
            block.label(),
            () -> {
              block
                  .declarations()
                  .forEach(new PlpgsqlDeclarations(sqlExecutor, variables)::declare);
              return block.handlers().isEmpty() ? run(block.steps()) : runWithHandlers(block);
            });
    return jump != null && jump.label() != null && jump.label().equals(block.label()) ? null : jump;
  }

  private @Nullable Jump runWithHandlers(Step.Block block) {
    String name = "\0block " + SAVEPOINTS.incrementAndGet();
    session.savepoint(name);
    Jump jump;
    try {
      jump = environment.<@Nullable Jump>inSubtransaction(() -> run(block.steps()));
    } catch (SqlError thrown) {
      SqlError error = session.callStack().attachTo(thrown);
      if (session.callStack().passesHandlers(error)) {
        throw error;
      }
      Step.Handler handler = PlpgsqlErrors.handler(block, error);
      session.rollbackTo(name);
      session.release(name);
      return errors.<@Nullable Jump>handling(error, () -> handle(handler, error));
    }
    session.release(name);
    return jump;
  }

  private @Nullable Jump handle(Step.Handler handler, SqlError error) {
    return variables.<@Nullable Jump>inNewScope(
        null,
        () -> {
          var _ = variables.declare("sqlstate", Types.TEXT, error.sqlState());
          var _ = variables.declare("sqlerrm", Types.TEXT, error.message());
          return run(handler.steps());
        });
  }

  private @Nullable Jump run(List<LocatedStep> steps) {
    // Even a loop that never calls the engine must end when it is cancelled.
    memory.checkNotCancelled();
    LocatedStep enclosing = current;
    for (LocatedStep step : steps) {
      current = step;
      Jump jump = run(step.step());
      current = enclosing;
      if (jump != null) {
        return jump;
      }
    }
    return null;
  }

  private @Nullable Jump run(Step step) {
    switch (step) {
      case Step.Block block -> {
        return block(block);
      }
      case Step.Conditional conditional -> {
        return run(
            conditional.operand() == null
                ? chooseBranch(conditional)
                : variables.inNewScope(null, () -> chooseBranch(conditional)));
      }
      case Step.Loop loop -> {
        return loop(loop);
      }
      case Jump jump -> {
        return jump.condition() == null || sqlExecutor.isTrue(jump.condition()) ? jump : null;
      }
      case Step.Return(String expression) -> {
        if (expression != null) {
          Objects.requireNonNull(result).add(expression);
        }
        return new Jump(Jump.Kind.RETURN, null, null);
      }
      case Step.ReturnNext(String expression) -> Objects.requireNonNull(result).addNext(expression);
      case Step.ReturnQuery(var source) -> {
        rowCount = Objects.requireNonNull(result).addAll(sqlExecutor.open(source), true);
        variables.set(found, rowCount > 0);
      }
      case Step.Assign assign -> assign(assign);
      case Step.Open open -> new PlpgsqlCursors(sqlExecutor).open(open);
      case Step.OpenBound open -> new PlpgsqlCursors(sqlExecutor).open(open);
      case Step.Close close -> new PlpgsqlCursors(sqlExecutor).close(close.cursor());
      case Step.Fetch fetch -> {
        rowCount = new PlpgsqlCursors(sqlExecutor).fetch(fetch);
        variables.set(found, rowCount > 0);
      }
      case Step.Sql sql -> sql(sql);
      case Step.Perform(String query) ->
          recordRowCount(sqlExecutor.run(new Step.Source(query, false, List.of())), true);
      case Step.Call(String call) ->
          call((RoutineStatement.CallProcedure) sqlExecutor.singleStatement(call));
      case Step.End end -> environment.endTransaction(end);
      case Step.Raise raise -> raise(raise);
      case Step.RaiseAgain _ -> throw errors.current("RAISE without parameters");
      case Step.Assert assertion -> errors.require(assertion);
      case Step.Diagnostics(var items) ->
          items.forEach(
              (target, item) -> sqlExecutor.assign(variables.target(target), diagnostic(item)));
    }
    return null;
  }

  private void assign(Step.Assign assign) {
    int length = variables.variableLength(assign.target());
    Variables.Variable target = variables.target(assign.target().subList(0, length));
    if (length == assign.target().size() && assign.subscripts().isEmpty()) {
      sqlExecutor.assign(target, sqlExecutor.value(assign.expression()));
      return;
    }
    TypedValue whole =
        target instanceof Variables.Single single
            ? single.typed()
            : new TypedValue(Types.RECORD, null);
    SqlType outer = whole.type().declaredAs(null);
    SqlType type = outer;
    // The arguments of a `PathAssignment`.
    List<@Nullable Object> arguments = new ArrayList<>();
    for (String field : assign.target().subList(length, assign.target().size())) {
      int index =
          PartAssignment.fieldIndex(
              type, field, assign.target().get(length - 1 + arguments.size()), new Position(0));
      arguments.add(index);
      type = type.fields().get(index).type().declaredAs(null);
    }
    int fields = arguments.size();
    SqlType part =
        assign.subscripts().isEmpty() ? type : PartAssignment.partOf(type, new Position(0));
    boolean slice = Lists.any(assign.subscripts(), Step.Subscript::slice);
    if (slice && !type.isArray()) {
      throw new SqlError(SqlState.DATATYPE_MISMATCH, "jsonb subscript does not support slices");
    }
    for (Step.Subscript subscript : assign.subscripts()) {
      if (slice) {
        for (String bound : Arrays.asList(subscript.lower(), subscript.upper())) {
          arguments.add(bound != null);
          arguments.add(bound == null ? null : sqlExecutor.value(bound, Types.INT4));
        }
      } else {
        TypedValue given = sqlExecutor.value(Objects.requireNonNull(subscript.upper()));
        arguments.add(
            sqlExecutor.converted(given, PartAssignment.subscriptOf(type, given.type()), -1));
      }
    }
    if (arguments.size() > fields) {
      arguments.add(fields, (slice ? -1 : 1) * (arguments.size() - fields));
    }
    part = slice ? type : part;
    for (String field : assign.fields()) {
      int index =
          PartAssignment.fieldIndex(part, field, assign.target().getLast(), new Position(0));
      arguments.add(index);
      part = part.fields().get(index).type().declaredAs(null);
    }
    arguments.addFirst(sqlExecutor.value(assign.expression(), part));
    arguments.addFirst(whole.value());
    sqlExecutor.assign(
        target,
        new TypedValue(
            outer,
            new PathAssignment(arguments.toArray(), new PlpgsqlConversions(sqlExecutor)::toField)
                .applyTo(outer)));
  }

  private TypedValue diagnostic(Step.Diagnostics.Item item) {
    return switch (item) {
      case ROW_COUNT -> new TypedValue(Types.INT8, rowCount);
      case PG_CONTEXT -> new TypedValue(Types.TEXT, session.callStack().describe());
      default -> new TypedValue(Types.TEXT, errors.diagnostic(item));
    };
  }

  private List<LocatedStep> chooseBranch(Step.Conditional conditional) {

    if (conditional.operand() != null) {
      TypedValue operand = sqlExecutor.parameter(conditional.operand());
      var _ = variables.declare(OPERAND, variables.local(operand.type()), operand.value());
    }
    for (Step.Branch branch : conditional.branches()) {
      String condition =
          conditional.operand() == null
              ? branch.condition()
              : OPERAND_IN + branch.condition() + ")";
      if (sqlExecutor.isTrue(condition)) {
        return branch.steps();
      }
    }
    if (conditional.otherwise() == null) {
      throw new SqlError(SqlState.CASE_NOT_FOUND, "case not found")
          .withHint("CASE statement is missing ELSE part.");
    }
    return conditional.otherwise();
  }

  private void sql(Step.Sql sql) {
    boolean dynamic = sql.source().dynamic();
    PlpgsqlChecks checks = new PlpgsqlChecks(sqlExecutor);
    PlpgsqlSqlExecutor.Result done =
        dynamic || sql.into().isEmpty()
            ? sqlExecutor.run(sql.source())
            : sqlExecutor.first(sql.source(), checks.rowsNeeded(sql));
    // CREATE TABLE AS counts rows, but leaves FOUND alone.
    recordRowCount(done, !dynamic && (done.returnsRows() || done.changes()));
    if (sql.into().isEmpty()) {
      if (done.returnsRows() && !dynamic) {
        throw new SqlError(SqlState.SYNTAX_ERROR, "query has no destination for result data")
            .withHint("If you want to discard the results of a SELECT, use PERFORM instead.");
      }
      return;
    }
    if (!done.returnsRows()) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "INTO used with a command that cannot return data");
    }
    checks.requireRows(
        sql,
        done,
        () -> option("print_strict_params", PlpgsqlSettings.PRINT_STRICT_PARAMS).equals("on"));
    sqlExecutor.assign(sql.into(), done.columns(), done.first(), 0);
  }

  private void call(RoutineStatement.CallProcedure statement) {
    ProcedureCall call = ProcedureCall.of(statement, environment, List.of(), variables);
    List<List<String>> targets = call.targets();
    PlpgsqlSqlExecutor.Result done = call.run();
    sqlExecutor.assignEach(Lists.map(targets, variables::target), done.columns(), done.first(), 0);
  }

  private void recordRowCount(PlpgsqlSqlExecutor.Result done, boolean setsFound) {
    rowCount = Math.max(0, done.count());
    if (setsFound && done.count() >= 0) {
      variables.set(found, done.count() > 0);
    }
  }

  private void raise(Step.Raise raise) {
    SqlError raised = errors.raised(raise);
    if (raise.level().equals("EXCEPTION")) {
      if (raised.sqlState().startsWith("40")) {
        environment
            .session()
            .context(null)
            .services()
            .inputs()
            .preventReplay("a function has raised the error");
      }
      throw raised.asRaised();
    }
    environment.notice(raise.level(), raised);
  }

  private @Nullable Jump loop(Step.Loop loop) {
    return variables.<@Nullable Jump>inNewScope(
        loop.label(),
        () -> {
          try (PlpgsqlLoopIterator iterator =
              PlpgsqlLoopIterator.of(loop.header(), sqlExecutor, variables)) {
            return repeat(loop, iterator);
          }
        });
  }

  private @Nullable Jump repeat(Step.Loop loop, PlpgsqlLoopIterator iterator) {
    boolean any = false;
    Jump further = null;
    while (iterator.next()) {
      any = true;
      Jump jump = run(loop.steps());
      if (jump != null) {
        boolean own =
            jump.kind() != Jump.Kind.RETURN
                && (jump.label() == null || jump.label().equals(loop.label()));
        if (!own || jump.kind() == Jump.Kind.EXIT) {
          further = own ? null : jump;
          break;
        }
      }
    }
    if (!(loop.header() instanceof Step.While)) {
      variables.set(found, any);
    }
    return further;
  }
}
