package io.halcyon.sql.ddl.routine;

import static io.halcyon.sql.ddl.routine.FunctionChecks.invalid;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.FunctionParameter;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.catalog.AggregateDefinition;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor.Parameter;
import io.halcyon.sql.catalog.PlannerHints;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.ddl.edit.RelationSchemas;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Casts;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Polymorphism;
import io.halcyon.sql.function.Signatures;
import io.halcyon.sql.kernel.Kernels;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes one `CREATE AGGREGATE` statement.
public final class CreateAggregateExecutor {
  private static final Set<String> SUPPORTED_ATTRIBUTES =
      Set.of("basetype", "sfunc", "stype", "initcond", "finalfunc", "finalfunc_extra");

  /// Attributes that only let PostgreSQL compute the same result in another way. They are ignored.
  private static final Set<String> OPTIMIZATIONS =
      Set.of(
          "sspace finalfunc_modify combinefunc serialfunc deserialfunc msfunc minvfunc mstype msspace mfinalfunc mfinalfunc_extra mfinalfunc_modify minitcond sortop parallel"
              .split(" ", -1));

  private final CatalogEditor editor;
  private final RoutineStatement.CreateAggregate create;
  private final Map<String, Option> options = new HashMap<>();

  /// A transition or final function, with its resolved result type.
  private record SupportFunction(Function function, SqlType result) {}

  public CreateAggregateExecutor(CatalogEditor editor, RoutineStatement.CreateAggregate create) {
    this.editor = editor;
    this.create = create;
  }

  public String run() {
    create.options().forEach(this::addOption);
    List<Parameter> parameters = parameters();
    List<SqlType> arguments = Lists.map(parameters, each -> editor.snapshot().type(each.type()));
    SqlType state = stateType(arguments);
    List<SqlType> all = Stream.concat(Stream.of(state), arguments.stream()).toList();
    SupportFunction transition = resolveSupportFunction("sfunc", all);
    if (!transition.result().equals(state)) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "return type of transition function %s is not %s"
              .formatted(transition.function().name(), state));
    }
    String initial = text("initcond");
    if (initial == null
        && transition.function().strict()
        && (arguments.isEmpty() || !Casts.isBinaryCoercible(arguments.getFirst(), state))) {
      throw invalid(
          "must not omit initial value when transition function is strict and transition type is not compatible with input type");
    }
    if (initial != null && !Polymorphism.isPolymorphic(state)) {
      var _ = TextFormats.read(state, -1, initial, editor.session());
    }
    String extraOption = text("finalfunc_extra");
    boolean extra =
        extraOption != null
            && (Boolean) TextFormats.read(Types.BOOL, -1, extraOption, editor.session());
    SupportFunction finish =
        options.containsKey("finalfunc")
            ? resolveSupportFunction("finalfunc", extra ? all : List.of(state))
            : null;
    if (finish != null && extra && finish.function().strict()) {
      throw invalid("final function with extra arguments must not be declared STRICT");
    }
    put(
        parameters,
        finish == null ? state : finish.result(),
        new AggregateDefinition(
            transition.function().id(),
            finish == null ? 0 : finish.function().id(),
            extra,
            state.declaredOid(),
            initial));
    return "CREATE AGGREGATE";
  }

  private void addOption(Option option) {
    if (OPTIMIZATIONS.contains(option.name())) {
      editor.notice("aggregate attribute \"%s\" has no effect".formatted(option.name()));
    } else if (!SUPPORTED_ATTRIBUTES.contains(option.name())) {
      throw SqlError.unsupported(
          "aggregate attribute \"%s\"".formatted(option.name()), option.at());
    }
    options.put(option.name(), option);
  }

  private List<Parameter> parameters() {
    List<FunctionParameter> written = create.parameters();
    if (written == null) {
      written =
          "any".equalsIgnoreCase(text("basetype"))
              ? List.of()
              : List.of(
                  new FunctionParameter(
                      create.at(),
                      FunctionParameter.Mode.DEFAULT,
                      null,
                      name("basetype"),
                      null,
                      false));
    } else if (options.containsKey("basetype")) {
      throw invalid("basetype is redundant with aggregate input type specification");
    }
    if (Lists.any(written, FunctionParameter::orderedSet)) {
      throw SqlError.unsupported("a user-defined ordered-set aggregate", create.at());
    }
    var like =
        new RoutineStatement.CreateFunction(
            create.at(), false, false, create.name(), written, null, List.of(), List.of(), null);
    List<Parameter> parameters = new CreateFunctionExecutor(editor, like).parameters();
    if (Lists.any(parameters, each -> each.mode().gives())) {
      throw SqlError.unsupported("an output argument of an aggregate", create.at());
    }
    return parameters;
  }

  private SqlType stateType(List<SqlType> arguments) {
    SqlType state = new TypeBinder(editor.view()).bind(name("stype")).type();
    if (state.category() == 'P' && !Polymorphism.isSupported(state)) {
      throw SqlError.unsupported("an aggregate state of type " + state, name("stype").at());
    }
    if (Polymorphism.isPolymorphic(state)
        && !Lists.any(arguments, each -> Polymorphism.determines(each, state))) {
      throw invalid("cannot determine transition data type");
    }
    return state;
  }

  /// Returns an option's value as the name of a type or function. The grammar does not distinguish
  /// the two.
  private TypeName name(String option) {
    Option given = options.get(option);
    if (given == null) {
      throw invalid("aggregate %s must be specified".formatted(option));
    }
    return OptionText.name(given);
  }

  private @Nullable PlannerHints hints() {
    String word = text("parallel");
    PlannerHints usual = PlannerHints.DEFAULT;
    return word == null
        ? null
        : FunctionAttributes.stored(
            new PlannerHints(FunctionAttributes.parallel(word), usual.cost(), usual.rows()),
            editor);
  }

  private @Nullable String text(String option) {
    Option given = options.get(option);
    return given == null ? null : OptionText.of(given);
  }

  private SupportFunction resolveSupportFunction(String option, List<SqlType> given) {
    List<String> name = name(option).name().parts();
    String signature = String.join(".", name) + Signatures.list(given);
    SupportFunction step =
        editor.view().overloads(name).stream()
            .filter(each ->
                each.kind() == Function.Kind.FUNCTION && each.arguments().size() == given.size())
            .sorted(
                Comparator.comparingLong(each ->
                    IntStream.range(0, given.size())
                        .filter(i -> !each.arguments().get(i).equals(given.get(i)))
                        .count()))
            .flatMap(each -> Stream.ofNullable(resolveWithoutConversion(each, given)))
            .findFirst()
            .orElseThrow(() ->
                new SqlError(
                    SqlState.UNDEFINED_FUNCTION,
                    "function %s does not exist".formatted(signature)));
    Function function = step.function();
    editor.view().requireTrusted(name, function);
    if (function.returnsSet()) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH, "function %s returns a set".formatted(signature));
    }
    if (function.isOfUsers()) {
      editor.privilegeChecker().require(Privilege.USAGE, editor.view().schemaOf(function));
      editor.privilegeChecker().require(Privilege.EXECUTE, function.id());
    } else if (!Kernels.has(function) || function.volatility() == Function.Volatility.VOLATILE) {
      throw SqlError.unsupported("function %s in an aggregate".formatted(signature));
    }
    return step;
  }

  /// Returns the function with its result type, or null unless it accepts the `given` types without
  /// conversion.
  private static @Nullable SupportFunction resolveWithoutConversion(
      Function function, List<SqlType> given) {
    if (function.arguments().equals(given)) {
      return new SupportFunction(function, function.result());
    }
    return !Lists.any(given, Polymorphism::isPolymorphic)
            && Polymorphism.solve(given, function.arguments(), function.result())
                instanceof Polymorphism.Solution(var taken, SqlType result)
            && IntStream.range(0, given.size())
                .allMatch(i -> Casts.isBinaryCoercible(given.get(i), taken.get(i)))
        ? new SupportFunction(function, result)
        : null;
  }

  private void put(List<Parameter> parameters, SqlType result, AggregateDefinition definition) {
    int schemaId = new RelationSchemas(editor).schemaForRoutine(create.name()).id();
    String name = create.name().last();
    FunctionDescriptor old =
        editor.snapshot().routines().find(schemaId, name, Lists.map(parameters, Parameter::type));
    if (old != null && !create.orReplace()) {
      throw new SqlError(
          SqlState.DUPLICATE_FUNCTION,
          "function \"%s\" already exists with same argument types".formatted(name));
    }
    FunctionDescriptor created =
        new FunctionDescriptor(
            old == null ? editor.newId() : old.id(),
            schemaId,
            name,
            parameters,
            result.declaredOid(),
            0,
            false,
            FunctionDescriptor.Language.SQL,
            "",
            Function.Volatility.IMMUTABLE,
            false,
            Map.of(),
            FunctionDescriptor.Reach.NONE,
            Set.of(),
            old == null ? null : old.comment(),
            false,
            false,
            old != null && old.restricted(),
            CreateFunctionExecutor.isBuiltIn(name),
            definition,
            false,
            hints());
    if (old != null) {
      new FunctionChecks(editor).requireCompatibleSignature(old, created);
    }
    editor.put(created);
  }
}
