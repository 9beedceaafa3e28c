package io.halcyon.sql.session;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.bind.PartAssignment;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.kernel.PartFunctions;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.procedural.BlockReader;
import io.halcyon.sql.procedural.LocatedStep;
import io.halcyon.sql.procedural.Step;
import io.halcyon.sql.procedural.Step.Jump;
import io.halcyon.sql.session.BlockQueries.Typed;
import io.halcyon.sql.settings.PlpgsqlSettings;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Interprets a PL/pgSQL block in the current transaction. A method that runs statements returns
/// the {@link Jump} that ended them early, or null if they ran to completion.
final class BlockRunner {
  /// Makes savepoint names unique among blocks and distinct from a client's. The savepoint of a
  /// block with an unhandled error remains, and must not be mistaken for its caller's.
  private static final AtomicLong SAVEPOINTS = new AtomicLong();

  private static final String OPERAND = "case operand";

  private final SqlSession session;
  private final MemoryBudget memory;
  private final Variables variables;
  private final BlockQueries queries;
  private final BlockErrors errors;
  private final BlockHost host;
  private final @Nullable FunctionResult result;
  private final Variables.Single found =
      new Variables.Single(new OutputColumn("found", Types.BOOL, -1));
  private long rowCount;
  private Map<String, String> directives = Map.of();
  // The statement being run; null before the first. After an error it remains the failed statement.
  private @Nullable LocatedStep current;

  /// @param result null for a `DO`
  BlockRunner(BlockQueries queries, MemoryBudget memory, @Nullable FunctionResult result) {
    this.host = queries.host();
    this.session = host.session();
    this.memory = memory;
    this.variables = queries.variables();
    this.queries = queries;
    this.errors = new BlockErrors(queries);
    this.result = result;
  }

  static void run(RoutineStatement.Do statement, BlockHost host) {
    String language = statement.language();
    if (language != null && !language.equals("plpgsql")) {
      throw SqlError.unsupported("language \"%s\"".formatted(language), statement.at());
    }
    String code = statement.code();
    if (code == null) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "no inline code specified", statement.at());
    }
    Step.Block block = BlockReader.read(code, BlockReader.Returns.NOTHING);
    try (MemoryBudget memory = host.session().engine().memory()) {
      BlockQueries queries = new BlockQueries(host, new Variables(memory, false), new HashMap<>());
      var _ = new BlockRunner(queries, memory, null).outermost(block, () -> "inline_code_block");
    } catch (SqlError e) {
      // The error's position would refer to a text that the client did not send.
      throw e.nowhere();
    }
  }

  /// Runs the outermost block, and returns whether it ended with a `RETURN`.
  ///
  /// @param name the routine's name, for the call stack
  boolean outermost(Step.Block block, Supplier<String> name) {
    directives = block.directives();
    variables.resolveConflictsBy(option("variable_conflict", PlpgsqlSettings.VARIABLE_CONFLICT));
    session.callStack.push(() -> "PL/pgSQL function " + name.get() + " " + place());
    try {
      Jump jump =
          variables.<@Nullable Jump>within(
              null,
              () -> {
                variables.declare("found", found);
                variables.set(found, false);
                return block(block);
              });
      return jump != null;
    } catch (SqlError error) {
      throw session.callStack.attachTo(error);
    } finally {
      session.callStack.pop();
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
        variables.<@Nullable Jump>within(
            block.label(),
            () -> {
              block.declarations().forEach(new BlockDeclarations(queries, variables)::declare);
              return block.handlers().isEmpty() ? run(block.steps()) : guarded(block);
            });
    return jump != null && jump.label() != null && jump.label().equals(block.label()) ? null : jump;
  }

  private @Nullable Jump guarded(Step.Block block) {
    String name = "\0block " + SAVEPOINTS.incrementAndGet();
    session.savepoint(name);
    Jump jump;
    try {
      jump = host.<@Nullable Jump>guarded(() -> run(block.steps()));
    } catch (SqlError thrown) {
      SqlError error = session.callStack.attachTo(thrown);
      Step.Handler handler = BlockErrors.handler(block, error);
      session.rollbackTo(name);
      session.release(name);
      return errors.<@Nullable Jump>handling(error, () -> handle(handler, error));
    }
    session.release(name);
    return jump;
  }

  private @Nullable Jump handle(Step.Handler handler, SqlError error) {
    return variables.<@Nullable Jump>within(
        null,
        () -> {
          var _ = variables.declare("sqlstate", Types.TEXT, error.sqlState());
          var _ = variables.declare("sqlerrm", Types.TEXT, error.message());
          return run(handler.steps());
        });
  }

  private @Nullable Jump run(List<LocatedStep> steps) {
    // Even a loop that never calls the engine must end when it is cancelled.
    memory.requireGoing();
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
      case Step.Choice choice -> {
        return run(variables.within(null, () -> chosen(choice)));
      }
      case Step.Loop loop -> {
        return loop(loop);
      }
      case Jump jump -> {
        return jump.condition() == null || queries.holds(jump.condition()) ? jump : null;
      }
      case Step.Return(String expression) -> {
        if (expression != null) {
          Objects.requireNonNull(result).add(expression);
        }
        return new Jump(Jump.Kind.RETURN, null, null);
      }
      case Step.ReturnNext(String expression) -> Objects.requireNonNull(result).addNext(expression);
      case Step.ReturnQuery(var source) -> {
        rowCount = Objects.requireNonNull(result).addAll(queries.open(source), true);
        variables.set(found, rowCount > 0);
      }
      case Step.Assign assign -> assign(assign);
      case Step.Open open -> new BlockCursors(queries).open(open);
      case Step.OpenBound open -> new BlockCursors(queries).open(open);
      case Step.Close close -> new BlockCursors(queries).close(close.cursor());
      case Step.Fetch fetch -> {
        rowCount = new BlockCursors(queries).fetch(fetch);
        variables.set(found, rowCount > 0);
      }
      case Step.Sql sql -> sql(sql);
      case Step.Perform(String query) ->
          counted(queries.run(new Step.Source(query, false, List.of())), true);
      case Step.Call(String call) -> call((RoutineStatement.CallProcedure) queries.only(call));
      case Step.End end -> host.end(end);
      case Step.Raise raise -> raise(raise);
      case Step.RaiseAgain _ -> throw errors.current("RAISE without parameters");
      case Step.Assert assertion -> errors.require(assertion);
      case Step.Diagnostics(var items) ->
          items.forEach(
              (target, item) -> queries.assign(variables.target(target), diagnostic(item)));
    }
    return null;
  }

  private void assign(Step.Assign assign) {
    Variables.Variable target = variables.target(assign.target());
    if (assign.subscripts().isEmpty()) {
      queries.assign(target, queries.value(assign.expression()));
      return;
    }
    Typed whole =
        target instanceof Variables.Single single ? single.typed() : new Typed(Types.RECORD, null);
    SqlType type = whole.type().declaredAs(null);
    SqlType part = PartAssignment.partOf(type, new Position(0));
    List<@Nullable Object> arguments = new ArrayList<>();
    boolean slice = Lists.any(assign.subscripts(), Step.Subscript::slice);
    if (slice && !type.isArray()) {
      throw new SqlError(SqlState.DATATYPE_MISMATCH, "jsonb subscript does not support slices");
    }
    for (Step.Subscript subscript : assign.subscripts()) {
      if (slice) {
        for (String bound : Arrays.asList(subscript.lower(), subscript.upper())) {
          arguments.add(bound != null);
          arguments.add(bound == null ? null : queries.value(bound, Types.INT4));
        }
      } else {
        Typed given = queries.value(Objects.requireNonNull(subscript.upper()));
        arguments.add(queries.converted(given, PartAssignment.subscriptOf(type, given.type()), -1));
      }
    }
    arguments.addFirst(queries.value(assign.expression(), slice ? type : part));
    arguments.addFirst(whole.value());
    @Nullable Object[] all = arguments.toArray();
    queries.assign(
        target,
        new Typed(
            type, slice ? PartFunctions.withSlice(type, all) : PartFunctions.withPart(type, all)));
  }

  private Typed diagnostic(Step.Diagnostics.Item item) {
    return switch (item) {
      case ROW_COUNT -> new Typed(Types.INT8, rowCount);
      case PG_CONTEXT -> new Typed(Types.TEXT, session.callStack.describe());
      default -> new Typed(Types.TEXT, errors.diagnostic(item));
    };
  }

  private List<LocatedStep> chosen(Step.Choice choice) {
    String form = "%s";
    if (choice.operand() != null) {
      Typed operand = queries.parameter(choice.operand());
      var _ = variables.declare(OPERAND, variables.local(operand.type()), operand.value());
      form = QuotedName.of(OPERAND) + " IN (%s)";
    }
    for (Step.Branch branch : choice.branches()) {
      if (queries.holds(form.formatted(branch.condition()))) {
        return branch.steps();
      }
    }
    if (choice.otherwise() == null) {
      throw new SqlError(SqlState.CASE_NOT_FOUND, "case not found")
          .withHint("CASE statement is missing ELSE part.");
    }
    return choice.otherwise();
  }

  private void sql(Step.Sql sql) {
    boolean dynamic = sql.source().dynamic();
    BlockChecks checks = new BlockChecks(queries);
    BlockQueries.Result done =
        dynamic || sql.into().isEmpty()
            ? queries.run(sql.source())
            : queries.first(sql.source(), checks.rowsNeeded(sql));
    // CREATE TABLE AS counts rows, but leaves FOUND alone.
    counted(done, !dynamic && (done.returnsRows() || done.changes()));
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
    queries.assign(sql.into(), done.columns(), done.first(), 0);
  }

  private void call(RoutineStatement.CallProcedure statement) {
    ProcedureCall call = ProcedureCall.of(statement, host, List.of(), variables);
    List<List<String>> targets = call.targets();
    BlockQueries.Result done = call.run();
    queries.assignEach(Lists.map(targets, variables::target), done.columns(), done.first(), 0);
  }

  private void counted(BlockQueries.Result done, boolean tellsFound) {
    rowCount = Math.max(0, done.count());
    if (tellsFound && done.count() >= 0) {
      variables.set(found, done.count() > 0);
    }
  }

  private void raise(Step.Raise raise) {
    SqlError raised = errors.raised(raise);
    if (raise.level().equals("EXCEPTION")) {
      throw raised;
    }
    host.notice(raise.level(), raised);
  }

  private @Nullable Jump loop(Step.Loop loop) {
    return variables.<@Nullable Jump>within(
        loop.label(),
        () -> {
          try (BlockRounds rounds = BlockRounds.of(loop.rounds(), queries, variables)) {
            return repeat(loop, rounds);
          }
        });
  }

  private @Nullable Jump repeat(Step.Loop loop, BlockRounds rounds) {
    boolean any = false;
    Jump further = null;
    while (rounds.next()) {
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
    if (!(loop.rounds() instanceof Step.While)) {
      variables.set(found, any);
    }
    return further;
  }
}
