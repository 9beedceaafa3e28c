package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Expression.CallQuantifier;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.CustomNames;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.CandidateChoice;
import io.halcyon.sql.function.CandidateChoice.Candidate;
import io.halcyon.sql.function.Cast;
import io.halcyon.sql.function.Casts;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Polymorphism;
import io.halcyon.sql.function.Signatures;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Resolves functions and binds function calls (PostgreSQL's manual, 10.3 and 4.3).
final class CallBinder {
  private static final int ARGUMENTS_MAX = 100;

  private final ExpressionBinder expressions;
  private final Catalog catalog;
  private final Coercion coercion;
  private final BindContext context;

  CallBinder(ExpressionBinder expressions, BindContext context) {
    this.expressions = expressions;
    this.context = context;
    this.catalog = context.catalog;
    this.coercion = context.coercion;
  }

  /// A candidate function.
  ///
  /// @param order for each parameter, the index of its argument in the call; -1 for a default
  /// @param expanded whether the variadic parameter is expanded into separate arguments
  record Choice(Function function, List<SqlType> arguments, int[] order, boolean expanded) {}

  /// The function that takes some argument types.
  ///
  /// @param tied whether another function of its schema takes them equally well
  private record Match(Choice choice, boolean tied) {}

  /// The actual arguments of a call.
  ///
  /// @param names the names of the trailing named arguments; null for positional arguments
  record Given(List<BoundExpression> values, List<@Nullable String> names, boolean variadicArray) {
    static Given of(List<BoundExpression> values) {
      return new Given(values, java.util.Collections.nCopies(values.size(), null), false);
    }

    /// Removes parameters of type `void`, as PostgreSQL does. JDBC sends them as placeholders for a
    /// function's results.
    Given withoutResults() {
      if (!Lists.any(values, Given::isResult)) {
        return this;
      }
      List<Integer> kept =
          IntStream.range(0, values.size()).filter(i -> !isResult(values.get(i))).boxed().toList();
      List<@Nullable String> left = new ArrayList<>();
      kept.forEach(i -> left.add(names.get(i)));
      return new Given(Lists.map(kept, values::get), left, variadicArray);
    }

    private static boolean isResult(BoundExpression value) {
      return value instanceof BoundExpression.Parameter && value.type().equals(Types.VOID);
    }

    List<SqlType> types() {
      return values.stream().map(BoundExpression::type).toList();
    }
  }

  /// Binds a call as written.
  BoundExpression bind(Expression.Call call) {
    Given given = call.arguments().withinGroup() ? given(call) : given(call).withoutResults();
    @Nullable BoundExpression cast = asCast(call, given);
    if (cast != null) {
      return cast;
    }
    Choice choice = choose("function", call.function(), given, call.at(), call);
    if (choice.function().kind() == Function.Kind.PROCEDURE) {
      throw CallErrors.wrongKind(call, given, "is a procedure")
          .withHint("To call a procedure, use CALL.");
    }
    if (call.over() != null) {
      return expressions.windows(call.at()).bind(expressions, call, call.over(), choice, given);
    }
    if (choice.function().isAggregate()) {
      return expressions.aggregates().bind(call, choice, given, call.arguments().values().size());
    }
    CallErrors.refuseDecorations(call, choice.function());
    return make(choice, given, call.at());
  }

  /// Binds the procedure call of a `CALL` statement.
  BoundExpression.Call procedure(Expression.Call call) {
    Given given = given(call);
    Choice choice = choose("procedure", call.function(), given, call.at(), null);
    if (choice.function().kind() != Function.Kind.PROCEDURE) {
      throw CallErrors.wrongKind(call, given, "is not a procedure")
          .withHint("To call a function, use SELECT.");
    }
    CallErrors.refuseDecorations(call, choice.function());
    return make(choice, given, call.at());
  }

  private Given given(Expression.Call call) {
    Expression.Arguments arguments = call.arguments();
    List<BoundExpression> values = new ArrayList<>();
    List<@Nullable String> names = new ArrayList<>();
    expressions.enterCall();
    for (Expression argument : arguments.values()) {
      if (argument
          instanceof Expression.NamedArgument(Position at, String name, Expression value)) {
        if (names.contains(name)) {
          throw new SqlError(
              SqlState.SYNTAX_ERROR, "argument name \"" + name + "\" used more than once", at);
        }
        names.add(name);
        values.add(expressions.bind(value));
      } else {
        if (!names.isEmpty() && names.getLast() != null) {
          throw new SqlError(
              SqlState.SYNTAX_ERROR,
              "positional argument cannot follow named argument",
              argument.at());
        }
        names.add(null);
        values.add(expressions.bind(argument));
      }
    }
    expressions.leaveCall();
    if (arguments.withinGroup()) {
      for (var item : arguments.orderBy()) {
        values.add(expressions.bind(item.expression()));
        names.add(null);
      }
    }
    if (values.size() > ARGUMENTS_MAX) {
      throw new SqlError(
          SqlState.TOO_MANY_ARGUMENTS,
          "cannot pass more than " + ARGUMENTS_MAX + " arguments to a function",
          call.at());
    }
    return new Given(values, names, arguments.variadic());
  }

  /// Binds a call of a built-in function by its name.
  BoundExpression builtIn(String name, List<BoundExpression> values, Position at) {
    Given given = Given.of(values);
    QualifiedName function = new QualifiedName(at, List.of("pg_catalog", name));
    return make(choose("function", function, given, at, null), given, at);
  }

  /// A call with one argument whose name is a type's may be a cast: `float8(x)`.
  private @Nullable BoundExpression asCast(Expression.Call call, Given given) {
    Expression.Arguments arguments = call.arguments();
    boolean plain =
        arguments.quantifier() == CallQuantifier.NONE
            && given.values().size() == 1
            && given.names().getFirst() == null
            && !arguments.variadic()
            && arguments.orderBy().isEmpty()
            && call.filter() == null
            && call.over() == null;
    if (!plain) {
      return null;
    }
    List<String> name = call.function().parts();
    // No user's type takes a stored call of a built-in function.
    boolean builtIn = call.at().stored() && !Catalog.BUILT_IN.functions(name).isEmpty();
    @Nullable SqlType target = (builtIn ? Catalog.BUILT_IN : catalog).type(name);
    if (target == null
        || target.isArray()
        || target.isComposite()
        || hasExactMatch(call.function(), given)) {
      return null;
    }
    BoundExpression operand = given.values().getFirst();
    boolean isCast = operand.type().equals(Types.UNKNOWN);
    if (!isCast) {
      Casts.@Nullable Pathway pathway =
          Casts.pathway(operand.type(), target, Cast.Context.EXPLICIT, coercion.casts(call.at()));
      isCast =
          pathway instanceof Casts.Pathway.Relabel
              || (pathway instanceof Casts.Pathway.InputOutput
                  && !(operand.type().isRow() && target.category() == 'S'));
    }
    if (!isCast) {
      return null;
    }
    if (!call.at().stored() && extensionAccepts(call.function(), given)) {
      coercion.custom.requireTrusted(name, target);
    }
    context.references.type(target, call.function().at());
    int modifier = target.domain() == null ? -1 : target.domain().modifier();
    return coercion.toDeclared(operand, target, modifier, Cast.Context.EXPLICIT, call.at());
  }

  private boolean hasExactMatch(QualifiedName name, Given given) {
    return Lists.any(candidates(name, given), each -> each.arguments().equals(given.types()));
  }

  /// Returns whether a call may be one of an extension's function, or a cast to its type.
  private boolean extensionAccepts(QualifiedName name, Given given) {
    @Nullable SqlType type = Types.findDeclared(name.last());
    List<Candidate<Match>> theirs = candidates(Extension.overloads(name.last()), given);
    return (type != null && Extension.has(type) && given.values().size() == 1)
        || !CandidateChoice.matching(given.types(), theirs, coercion.casts(name.at())).isEmpty();
  }

  private Choice choose(
      String kind, QualifiedName name, Given given, Position at, Expression.@Nullable Call call) {
    Choice choice = best(kind, name, given, at, call);
    if (choice.function().isOfUsers() && !name.at().stored() && extensionAccepts(name, given)) {
      coercion.custom.requireTrusted(name.parts(), choice.function());
    }
    context.resolved(choice.function(), at);
    context.references.function(choice.function(), name.at());
    if (choice.function().steps() != null) {
      catalog.aggregated(choice.function());
    }
    if (context.view == 0 && choice.function().isOfUsers()) {
      catalog.chosen(choice.function(), name.at());
    }
    return choice;
  }

  private Choice best(
      String kind, QualifiedName name, Given given, Position at, Expression.@Nullable Call call) {
    List<SqlType> actual = given.types();
    List<Candidate<Match>> candidates = candidates(name, given);
    List<Candidate<Match>> matching =
        Lists.filter(candidates, each -> each.arguments().equals(actual));
    if (matching.isEmpty()) {
      matching = CandidateChoice.matching(actual, candidates, coercion.casts(at));
    }
    @Nullable Candidate<Match> best =
        switch (matching.size()) {
          case 0 -> null;
          case 1 -> matching.getFirst();
          default -> CandidateChoice.best(actual, matching, coercion.casts(at));
        };
    // Stored SQL may be older than the function that causes a tie.
    boolean stored = context.view != 0 || name.at().stored();
    if (best == null || (best.target().tied() && !stored)) {
      throw CallErrors.notFound(catalog, kind, name, given, !matching.isEmpty(), at, call);
    }
    return best.target().choice();
  }

  /// Chooses between two functions with the same argument types. The earlier schema wins, and
  /// within a schema the function that needs no variadic expansion wins.
  private Match preferred(Match known, Match next) {
    Choice first = known.choice();
    Choice second = next.choice();
    if (catalog.schemaOf(first.function()) != catalog.schemaOf(second.function())) {
      return known;
    }
    if (first.expanded() != second.expanded()) {
      return first.expanded() ? next : known;
    }
    boolean yields =
        first.function().variadicElement() != null && second.function().variadicElement() == null;
    return new Match(yields ? second : first, first.function().isOfUsers());
  }

  /// Leaves out the functions that yield to a user's; see {@link CustomNames#yields}.
  private List<Candidate<Match>> candidates(QualifiedName name, Given given) {
    List<Function> all = functions(name);
    if (Lists.any(all, Function::isOfUsers) && Lists.any(all, each -> Extension.of(each) != null)) {
      List<SqlType> types = given.types();
      List<String> schema = name.parts().subList(0, name.parts().size() - 1);
      List<Candidate<Match>> found =
          candidates(
              Lists.filter(all, each -> !coercion.custom.yields(Extension.of(each), schema, types)),
              given);
      if (Lists.any(
          CandidateChoice.matching(types, found, coercion.casts(name.at())),
          each -> each.target().choice().function().isOfUsers())) {
        return found;
      }
    }
    return candidates(all, given);
  }

  private List<Candidate<Match>> candidates(List<Function> functions, Given given) {
    Map<List<SqlType>, Match> bySignature = new LinkedHashMap<>();
    for (Function function : functions) {
      @Nullable Choice choice = applied(function, given);
      if (choice != null) {
        bySignature.merge(effective(choice, given), new Match(choice, false), this::preferred);
      }
    }
    List<Candidate<Match>> candidates = new ArrayList<>();
    bySignature.forEach((arguments, match) -> candidates.add(new Candidate<>(match, arguments)));
    return candidates;
  }

  /// Returns the parameter types in the order of the call's arguments.
  private static List<SqlType> effective(Choice choice, Given given) {
    SqlType[] types = new SqlType[given.values().size()];
    for (int i = 0; i < choice.order().length; i++) {
      if (choice.order()[i] >= 0) {
        types[choice.order()[i]] = choice.arguments().get(i);
      }
    }
    return List.of(types);
  }

  /// Maps the arguments to a function's parameters. Returns null if their number or names do not
  /// match.
  private static @Nullable Choice applied(Function function, Given given) {
    int count = given.values().size();
    int declared = function.arguments().size();
    boolean named = count > 0 && given.names().getLast() != null;
    if (function.variadicElement() != null
        && !given.variadicArray()
        && !named
        && count >= declared) {
      List<SqlType> arguments = new ArrayList<>(function.arguments().subList(0, declared - 1));
      while (arguments.size() < count) {
        arguments.add(function.variadicElement());
      }
      return new Choice(function, List.copyOf(arguments), identity(count), true);
    }
    if (given.variadicArray() && function.variadicElement() == null) {
      return null;
    }
    if (count > declared || count < declared - function.defaults().size()) {
      return null;
    }
    int[] order = identity(declared);
    for (int i = count; i < declared; i++) {
      order[i] = -1;
    }
    return !named || arrange(function, given, order)
        ? new Choice(function, function.arguments(), order, false)
        : null;
  }

  private static boolean arrange(Function function, Given given, int[] order) {
    int positional = 0;
    while (given.names().get(positional) == null) {
      positional++;
    }
    java.util.Arrays.fill(order, positional, order.length, -1);
    for (int i = positional; i < given.names().size(); i++) {
      int index = function.argumentNames().indexOf(given.names().get(i));
      if (index < positional) {
        return false;
      }
      order[index] = i;
    }
    int required = order.length - function.defaults().size();
    for (int i = positional; i < required; i++) {
      if (order[i] < 0) {
        return false;
      }
    }
    return true;
  }

  private static int[] identity(int count) {
    int[] order = new int[count];
    for (int i = 0; i < count; i++) {
      order[i] = i;
    }
    return order;
  }

  /// The coerced arguments of a call and its result type.
  record Arguments(List<BoundExpression> values, SqlType result) {}

  Arguments arguments(Choice choice, Given given, Position at) {
    List<BoundExpression> values = new ArrayList<>();
    List<SqlType> actual = new ArrayList<>();
    for (int i = 0; i < choice.order().length; i++) {
      int index = choice.order()[i];
      BoundExpression value =
          index >= 0 ? given.values().get(index) : defaultOf(choice.function(), i);
      values.add(value);
      actual.add(value.type());
    }
    Record outcome = Polymorphism.solve(actual, choice.arguments(), choice.function().result());
    if (outcome instanceof Polymorphism.Failure failure) {
      throw polymorphicError(failure, at);
    }
    Polymorphism.Solution solution = (Polymorphism.Solution) outcome;
    List<BoundExpression> converted = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      BoundExpression value = coercion.implicit(values.get(i), solution.arguments().get(i));
      converted.add(
          choice.arguments().get(i).collation() == null || choice.order()[i] < 0
              ? value
              : Collations.asArgument(value, choice.arguments().get(i)));
    }
    if (choice.expanded() && !Types.ANY.equals(choice.function().variadicElement())) {
      converted = gathered(choice.function(), converted, at);
    }
    List<BoundExpression> collated =
        coercion.collations.arguments(choice.function(), List.copyOf(converted));
    SqlType result = coercion.collations.result(choice.function(), solution.result(), collated);
    return new Arguments(collated, withFields(result, choice, actual));
  }

  /// Returns the result type. A record type gets the function's output parameters as its fields.
  private SqlType withFields(SqlType result, Choice choice, List<SqlType> actual) {
    List<TypeDetails.Field> fields = new ArrayList<>();
    for (Function.Output output : choice.function().outputs()) {
      Record solved = Polymorphism.solve(actual, choice.arguments(), output.type());
      SqlType type =
          solved instanceof Polymorphism.Solution solution ? solution.result() : output.type();
      fields.add(new TypeDetails.Field(output.name(), coercion.collations.orDefault(type)));
    }
    return fields.size() > 1 && !result.isComposite() ? result.withFields(fields) : result;
  }

  private BoundExpression defaultOf(Function function, int index) {
    int first = function.arguments().size() - function.defaults().size();
    String sql = function.defaults().get(index - first);
    Expression parsed = new Parser(ParserConfig.DEFAULT).expression(sql);
    BoundExpression value = context.references.inOtherText(() -> expressions.bind(parsed));
    // Only explicit arguments, not defaults, determine the collation of a call.
    return Collations.apply(value, null);
  }

  /// Collects the variadic arguments into an array.
  private List<BoundExpression> gathered(
      Function function, List<BoundExpression> values, Position at) {
    int fixed = function.arguments().size() - 1;
    List<BoundExpression> result = new ArrayList<>(values.subList(0, fixed));
    List<BoundExpression> elements = List.copyOf(values.subList(fixed, values.size()));
    SqlType element = elements.getFirst().type();
    @Nullable SqlType array = Types.arrayOf(element);
    if (array == null) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT, "could not find array type for data type " + element, at);
    }
    result.add(
        new BoundExpression.ArrayConstructor(
            at, coercion.collations.derived(array, elements), -1, elements, false));
    return result;
  }

  private BoundExpression.Call make(Choice choice, Given given, Position at) {
    Arguments arguments = arguments(choice, given, at);
    Function function = choice.function();
    if (function.returnsSet()) {
      expressions.requireSetAllowed(at);
    }
    if (given.variadicArray() && Types.ANY.equals(function.variadicElement())) {
      BoundExpression last = arguments.values().getLast();
      if (!last.type().isArray()) {
        throw new SqlError(
            SqlState.DATATYPE_MISMATCH, "VARIADIC argument must be an array", last.at());
      }
    }
    return new BoundExpression.Call(
        at,
        Collations.variant(function, arguments.values()),
        arguments.result(),
        -1,
        arguments.values(),
        given.variadicArray());
  }

  static SqlError polymorphicError(Polymorphism.Failure failure, Position at) {
    return failure.error();
  }

  static String signature(String name, List<SqlType> types) {
    return name + Signatures.list(types);
  }

  private List<Function> functions(QualifiedName name) {
    try {
      if (context.view != 0) {
        return catalog.functionsOfView(name.parts());
      }
      return name.at().stored() ? catalog.functions(name.parts()) : catalog.overloads(name.parts());
    } catch (SqlError refused) {
      throw refused.at(name.at());
    }
  }
}
