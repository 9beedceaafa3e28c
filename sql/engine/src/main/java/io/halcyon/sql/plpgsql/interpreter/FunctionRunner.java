package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.auth.privilege.ReplicationRole;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.context.FunctionCalls;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.TriggerContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Polymorphism;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.plpgsql.FunctionBodyParser;
import io.halcyon.sql.plpgsql.PlpgsqlParser;
import io.halcyon.sql.plpgsql.Step;
import io.halcyon.sql.settings.AuditSettings;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.settings.StoredSettings;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Runs one call of a user-defined function or procedure in the current transaction
/// (docs/adr/0072). Owned by the session's thread.
public final class FunctionRunner {
  /// Parsed bodies, shared by all sessions and cached for as long as a catalog has the function.
  private static final Map<FunctionDescriptor, Body> BODIES =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final Routine routine;
  private final Body body;
  private final MemoryBudget memory;
  private final Variables variables;
  private final PlpgsqlSqlExecutor sqlExecutor;

  /// A parsed function body.
  ///
  /// @param block null for a SQL function
  /// @param numbers the names `$1`, `$2` and so on
  private record Body(
      Step.@Nullable Block block,
      RoutineTexts texts,
      List<String> numbers,
      TriggerSystemColumns systemColumns,
      TriggerVariables triggerVariables) {
    static Body of(FunctionDescriptor function) {
      RoutineTexts texts = new RoutineTexts();
      if (function.bound()) {
        texts.define(function.body(), Parser.storedScript(function.body()));
      }
      String ofTrigger = function.result() == Types.TRIGGER.oid() ? function.body() : "";
      return new Body(
          FunctionBodyParser.block(function),
          texts,
          IntStream.rangeClosed(1, function.parameters().size()).mapToObj(i -> "$" + i).toList(),
          TriggerSystemColumns.in(ofTrigger),
          TriggerVariables.in(ofTrigger));
    }
  }

  private FunctionRunner(PlpgsqlEnvironment environment, Routine routine, MemoryBudget memory) {
    this.routine = routine;
    this.memory = memory;
    this.body = BODIES.computeIfAbsent(routine.descriptor(), Body::of);
    this.variables = new Variables(memory, body.block() == null);
    this.sqlExecutor = new PlpgsqlSqlExecutor(environment, variables, body.texts(), memory);
  }

  /// See {@link FunctionCalls#call}.
  public static @Nullable Object run(
      PlpgsqlEnvironment environment,
      Routine routine,
      @Nullable Object[] arguments,
      @Nullable TriggerContext triggerContext) {
    return environment
        .session()
        .callStack()
        .depth()
        .<@Nullable Object>call(
            () -> runWithSettings(environment, routine, arguments, triggerContext));
  }

  /// See {@link FunctionCalls#callForAll}.
  public static @Nullable Vector runForAll(
      PlpgsqlEnvironment environment, Routine routine, Batch arguments) {
    if (!BatchedCall.suits(routine)) {
      return null;
    }
    CallStack stack = environment.session().callStack();
    Routine caller = stack.running();
    stack.setRunning(routine);
    try (MemoryBudget memory = environment.session().engine().memory()) {
      FunctionRunner runner = new FunctionRunner(environment, routine, memory);
      return runner.variables.<@Nullable Vector>inNewScope(
          routine.descriptor().name(),
          () -> {
            var _ = runner.declare(new @Nullable Object[arguments.columns().size()]);
            return new BatchedCall(routine, runner.sqlExecutor, arguments).run(runner.body.block());
          });
    } catch (SqlError e) {
      throw e.withoutPosition();
    } finally {
      stack.setRunning(caller);
    }
  }

  private static @Nullable Object runWithSettings(
      PlpgsqlEnvironment environment,
      Routine routine,
      @Nullable Object[] arguments,
      @Nullable TriggerContext triggerContext) {
    Map<String, String> own = StoredSettings.ofFunction(routine.descriptor().settings());
    String definer = routine.definer();
    if (own.isEmpty() && definer == null) {
      return runBody(environment, routine, arguments, triggerContext);
    }
    Settings settings = environment.session().settings();
    Supplier<@Nullable Object> body =
        () -> {
          if (Lists.any(
              own.entrySet(), each -> ReplicationRole.isReplica(each.getKey(), each.getValue()))) {
            ReplicationRole.require(
                environment
                    .session()
                    .lookUp(context -> context.services().privileges().superuser()));
          }
          if (Lists.any(own.keySet(), AuditSettings::isName)) {
            requireSuperuser(environment, routine);
          }
          return settings.<@Nullable Object>runWithSettings(
              own, () -> runBody(environment, routine, arguments, triggerContext));
        };
    if (definer == null) {
      return environment.<@Nullable Object>atomically(body);
    }
    SecurityContext owner =
        new SecurityContext(
            definer, environment.session().sessionUser(), SecurityContext.Reason.DEFINER);
    String caller = settings.parsed().securityContext().user();
    Supplier<@Nullable Object> asOwner = () -> settings.<@Nullable Object>runAs(owner, body);
    return environment.<@Nullable Object>atomically(
        () -> environment.session().callStack().<@Nullable Object>calledBy(caller, asOwner));
  }

  /// The owner may have replaced the body since a superuser set the function's audit settings.
  private static void requireSuperuser(PlpgsqlEnvironment environment, Routine routine) {
    if (!environment.session().lookUp(context -> context.services().privileges().superuser())) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied to set the pgaudit parameters of function %s"
              .formatted(routine.descriptor().name()));
    }
  }

  private static @Nullable Object runBody(
      PlpgsqlEnvironment environment,
      Routine routine,
      @Nullable Object[] arguments,
      @Nullable TriggerContext triggerContext) {
    Routine caller = environment.session().callStack().running();
    environment.session().callStack().setRunning(routine);
    try (MemoryBudget memory = environment.session().engine().memory()) {
      FunctionRunner runner = new FunctionRunner(environment, routine, memory);
      return runner.variables.<@Nullable Object>inNewScope(
          routine.descriptor().name(),
          () -> triggerContext == null ? runner.call(arguments) : runner.fire(triggerContext));
    } catch (SqlError e) {
      // The error's position would refer to a text that the client did not send.
      throw e.withoutPosition();
    } finally {
      environment.session().callStack().setRunning(caller);
    }
  }

  private @Nullable Object call(@Nullable Object[] arguments) {
    if (routine.isForTriggers()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED, "trigger functions can only be called as triggers");
    }
    FunctionDescriptor function = routine.descriptor();
    FunctionResult result =
        new FunctionResult(
            routine.results(),
            routine.returnsRow(),
            body.block() == null,
            declare(arguments),
            sqlExecutor,
            memory);
    if (Polymorphism.isPolymorphic(routine.signature().result()) && !routine.returnsRow()) {
      variables.declare("$0", new Variables.Single(routine.results().getFirst()));
    }
    boolean nothing = function.result() == Types.VOID.oid();
    Step.Block block = body.block();
    if (block == null) {
      runStatements(nothing ? null : result);
    } else {
      boolean returned =
          new PlpgsqlInterpreter(sqlExecutor, memory, result).runOutermost(block, this::signature);
      if (function.givesParameters() && !function.returnsSet()) {
        result.addParameters();
      } else if (!returned && FunctionBodyParser.returns(function) == PlpgsqlParser.Returns.VALUE) {
        throw noReturn("function");
      }
    }
    // Void is an empty string in PL/pgSQL, and null in SQL.
    return function.returnsSet() ? result.set() : nothing && block != null ? "" : result.value();
  }

  /// Declares the parameters by name and by number, and returns the output parameters.
  private List<Variables.Variable> declare(@Nullable Object[] arguments) {
    List<Variables.Variable> outputs = new ArrayList<>();
    int given = 0;
    for (int i = 0; i < routine.parameters().size(); i++) {
      FunctionDescriptor.Mode mode = routine.descriptor().parameters().get(i).mode();
      OutputColumn column = routine.parameters().get(i);
      if (mode.takes() && column.type().collatable()) {
        variables.collateLike(column.type());
      }
      Variables.Variable variable =
          column.type().isRow()
              ? Variables.Composite.of(column.type())
              : new Variables.Single(column);
      // In a SQL function, OUT parameters only name the result's columns.
      if (mode.takes() || body.block() != null) {
        variables.declare(column.name(), variable);
        variables.declare(body.numbers().get(body.block() == null ? given : i), variable);
      }
      if (mode.takes()) {
        sqlExecutor.assign(
            variable, new TypedValue(column.type().declaredAs(null), arguments[given++]));
      }
      if (mode.gives()) {
        outputs.add(variable);
      }
    }
    return outputs;
  }

  /// @param result receives the rows of the last statement; null to discard them
  private void runStatements(@Nullable FunctionResult result) {
    List<Statement> statements = sqlExecutor.statements(routine.descriptor().body());
    CallStack stack = sqlExecutor.environment().session().callStack();
    for (int i = 0; i < statements.size(); i++) {
      int number = i + 1;
      stack.push(
          () -> "SQL function \"%s\" statement %d".formatted(routine.descriptor().name(), number));
      try {
        if (result != null && i == statements.size() - 1) {
          sqlExecutor.runInto(result, statements.get(i), routine.descriptor().returnsSet());
        } else {
          var _ = sqlExecutor.run(statements.get(i), List.of(), true);
        }
      } catch (SqlError error) {
        throw stack.attachTo(error);
      } finally {
        stack.pop();
      }
    }
  }

  private String signature() {
    List<String> types = Lists.map(routine.signature().arguments(), SqlType::displayName);
    return QuotedName.of(routine.descriptor().name()) + "(" + String.join(",", types) + ")";
  }

  private @Nullable Object fire(TriggerContext triggerContext) {
    TriggerDescriptor trigger = triggerContext.trigger();
    List<OutputColumn> columns = triggerContext.columns();
    SqlType type = RowTypes.withoutFields((Descriptor) triggerContext.table());
    variables.declare("old", columns, triggerContext.oldRow()).named = type;
    variables.declare("new", columns, triggerContext.newRow()).named = type;
    body.systemColumns()
        .declare(
            variables,
            triggerContext,
            question ->
                sqlExecutor
                    .environment()
                    .session()
                    .lookUp(context -> question.applyAsLong(context.services().transaction())));
    variables.declareTable(trigger.oldTable(), columns, triggerContext.transitions().oldRows());
    variables.declareTable(trigger.newTable(), columns, triggerContext.transitions().newRows());
    body.triggerVariables().declare(variables, triggerContext);
    FunctionResult result =
        new FunctionResult(columns, true, false, List.of(), sqlExecutor, memory);
    if (!new PlpgsqlInterpreter(sqlExecutor, memory, result)
        .runOutermost(Objects.requireNonNull(body.block()), this::signature)) {
      throw noReturn("trigger procedure");
    }
    return result.first();
  }

  private static SqlError noReturn(String what) {
    return new SqlError(
        SqlState.NO_RETURN_STATEMENT, "control reached end of %s without RETURN".formatted(what));
  }
}
