package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.CustomNames;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.CandidateChoice;
import io.halcyon.sql.function.CandidateChoice.Candidate;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Polymorphism;
import io.halcyon.sql.function.UserCasts;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Resolves operators and binds operator calls (PostgreSQL's manual, 10.2).
final class OperatorBinder {
  private final Catalog catalog;
  private final Coercion coercion;
  private final BiConsumer<Function, Position> listener;

  /// @param listener the callback that receives the function of each resolved operator
  OperatorBinder(Catalog catalog, Coercion coercion, BiConsumer<Function, Position> listener) {
    this.listener = listener;
    this.catalog = catalog;
    this.coercion = coercion;
  }

  /// An operator with the types that its operands are converted to.
  record Resolved(Operator operator, Function function, List<SqlType> arguments, SqlType result) {}

  /// Binds `left operator right`, or `operator right` if `left` is null.
  BoundExpression call(
      OperatorName name, @Nullable BoundExpression left, BoundExpression right, Position at) {
    List<BoundExpression> operands = left == null ? List.of(right) : List.of(left, right);
    Resolved resolved = resolve(name, operands, at);
    List<BoundExpression> arguments = arguments(resolved, operands);
    return new BoundExpression.Call(
        at,
        Collations.variant(resolved.function(), arguments),
        coercion.collations.derived(resolved.result(), arguments),
        -1,
        arguments,
        false);
  }

  /// Coerces the operands to the operator's argument types and collation.
  List<BoundExpression> arguments(Resolved resolved, List<BoundExpression> operands) {
    List<BoundExpression> arguments = new ArrayList<>();
    for (int i = 0; i < operands.size(); i++) {
      arguments.add(coercion.implicit(operands.get(i), resolved.arguments().get(i)));
    }
    return coercion.collations.arguments(resolved.function(), List.copyOf(arguments));
  }

  Resolved resolve(OperatorName name, List<BoundExpression> operands, Position at) {
    return resolveTypes(name, operands.stream().map(BoundExpression::type).toList(), at);
  }

  Resolved resolveTypes(OperatorName name, List<SqlType> types, Position at) {
    // Stored SQL qualifies user-defined operators, so a new one cannot change its meaning.
    List<CustomNames.Offered> offered =
        at.stored() && name.schema().isEmpty()
            ? List.of()
            : coercion.custom.operators(name.schema(), name.symbol(), types.size() == 1);
    Operator operator = find(name, types, offered, at);
    List<SqlType> declared = operands(operator);
    @Nullable Function function = Functions.find(operator.function());
    for (CustomNames.Offered each : offered) {
      if (each.operator().id() == operator.id()) {
        function = each.function();
        if (function == null) {
          throw new SqlError(
              SqlState.UNDEFINED_FUNCTION,
              "operator is only a shell: " + described(name.symbol(), declared),
              at);
        }
        declared = Lists.map(declared, type -> type.declaredAs(null));
        coercion.chosen(operator.id(), at);
      }
    }
    if (function == null) {
      throw SqlError.unsupported("operator " + described(name.symbol(), types), at);
    }
    listener.accept(function, at);
    coercion.references.operator(operator, at);
    return switch (Polymorphism.solve(types, declared, operator.result())) {
      case Polymorphism.Solution(List<SqlType> arguments, SqlType result) ->
          new Resolved(operator, function, arguments, result);
      case Polymorphism.Failure failure -> throw CallBinder.polymorphicError(failure, at);
      case Record other -> throw new IllegalStateException("unexpected " + other);
    };
  }

  private static List<SqlType> operands(Operator operator) {
    return operator.left() == null
        ? List.of(operator.right())
        : List.of(operator.left(), operator.right());
  }

  private Operator find(
      OperatorName name, List<SqlType> types, List<CustomNames.Offered> offered, Position at) {
    // Stored SQL text may name the schema that an extension was in when the text was written.
    boolean ofExtension = Lists.any(types, Extension::has) || name.symbol().matches("%|<->");
    boolean builtIn = name.schema().isEmpty() || name.schema().getFirst().equals("pg_catalog");
    if (!builtIn
        && !IdName.is(name.schema().getFirst())
        && !catalog.hasSchema(name.schema().getFirst())
        && !ofExtension) {
      throw new SqlError(
          SqlState.INVALID_SCHEMA_NAME,
          "schema \"" + name.schema().getFirst() + "\" does not exist",
          at);
    }
    boolean byId = !builtIn && IdName.is(name.schema().getFirst(), IdName.Kind.OBJECT);
    List<Operator> system =
        byId
            ? List.of()
            : plausible(ExtensionOperators.candidates(catalog, name, types, at), types);
    List<Operator> fitting = fitting(name, system, offered, types, at);
    if (fitting.size() != 1) {
      throw notFound(name.symbol(), types, !fitting.isEmpty(), at);
    }
    // An untrusted role's operator takes only the calls that no other operator accepts.
    boolean guarded =
        at.stored() ? name.schema().isEmpty() : coercion.custom.needsTrust(name.schema());
    if (guarded && isAmong(fitting.getFirst(), offered)) {
      List<CustomNames.Offered> trusted = Lists.filter(offered, each -> each.isTrustedWith(types));
      if (!isAmong(fitting.getFirst(), trusted)
          && !fitting(name, system, trusted, types, at).isEmpty()) {
        throw new SqlError(
                SqlState.INSUFFICIENT_PRIVILEGE,
                "operator %s belongs to an untrusted role, and would replace another"
                    .formatted(described(name.symbol(), operands(fitting.getFirst()))),
                at)
            .withHint(
                "Choose one with OPERATOR(schema.%s), or change its owner."
                    .formatted(name.symbol()));
      }
    }
    return fitting.getFirst();
  }

  private static boolean isAmong(Operator operator, List<CustomNames.Offered> offered) {
    return Lists.any(offered, each -> each.operator().id() == operator.id());
  }

  /// Returns the candidates in search path order. Each hides later ones with the same operand
  /// types. An operator on domains comes first if the operands are of those domains, and otherwise
  /// last.
  private static List<Operator> merged(
      List<Operator> system, List<CustomNames.Offered> offered, List<SqlType> types) {
    if (offered.isEmpty()) {
      return system;
    }
    List<Operator> before = new ArrayList<>();
    List<Operator> after = new ArrayList<>(Lists.filter(system, each -> !Extension.has(each)));
    List<Operator> last = new ArrayList<>();
    List<Operator> ordered = new ArrayList<>();
    for (CustomNames.Offered each : offered) {
      List<SqlType> declared = operands(each.operator());
      if (!Lists.any(declared, type -> type.domain() != null)) {
        (each.beforeSystem() ? before : after).add(each.operator());
      } else {
        (isDeclaredAlike(declared, types) ? ordered : last).add(each.operator());
      }
    }
    // As with functions, a user's operator hides an extension's.
    List.of(before, after, Lists.filter(system, Extension::has), last).forEach(ordered::addAll);
    Map<List<SqlType>, Operator> visible = new LinkedHashMap<>();
    ordered.forEach(each -> visible.putIfAbsent(operands(each), each));
    return List.copyOf(visible.values());
  }

  private static boolean isDeclaredAlike(List<SqlType> declared, List<SqlType> types) {
    for (int i = 0; i < types.size(); i++) {
      SqlType given =
          types.get(i).equals(Types.UNKNOWN) ? types.get(types.size() - 1 - i) : types.get(i);
      if (given.declaredOid() != declared.get(i).declaredOid()) {
        return false;
      }
    }
    return true;
  }

  /// Leaves out the operators that yield to a user's; see {@link CustomNames#yields}.
  private List<Operator> fitting(
      OperatorName name,
      List<Operator> system,
      List<CustomNames.Offered> offered,
      List<SqlType> types,
      Position at) {
    if (!offered.isEmpty()) {
      List<Operator> found =
          Lists.filter(
              system, each -> !coercion.custom.yields(Extension.of(each), name.schema(), types));
      List<Operator> fitting = fitting(merged(found, offered, types), types, at);
      if (fitting.size() == 1 && isAmong(fitting.getFirst(), offered)) {
        return fitting;
      }
    }
    return fitting(merged(system, offered, types), types, at);
  }

  /// Returns the best candidate, all that accept the types if none is best, or none.
  private List<Operator> fitting(List<Operator> candidates, List<SqlType> types, Position at) {
    @Nullable Operator exact =
        types.size() == 1 ? exact(candidates, types) : exactAssumingAlike(candidates, types);
    if (exact != null) {
      return List.of(exact);
    }
    UserCasts casts = coercion.casts(at);
    List<Candidate<Operator>> matching =
        CandidateChoice.matching(
            types, Lists.map(candidates, each -> new Candidate<>(each, operands(each))), casts);
    @Nullable Candidate<Operator> best =
        matching.size() < 2 ? null : CandidateChoice.best(types, matching, casts);
    return best == null ? Lists.map(matching, Candidate::target) : List.of(best.target());
  }

  /// The `hstore` operators are always available, and must not make `jsonb` operators ambiguous for
  /// untyped literals.
  private static List<Operator> plausible(List<Operator> all, List<SqlType> types) {
    if (!types.contains(Types.UNKNOWN) || types.contains(Types.HSTORE)) {
      return all;
    }
    List<Operator> others = Lists.filter(all, each -> !Types.HSTORE.equals(each.left()));
    return others.isEmpty() ? all : others;
  }

  private static @Nullable Operator exact(List<Operator> candidates, List<SqlType> types) {
    for (Operator operator : candidates) {
      boolean leftFits =
          operator.left() == null
              || (types.size() == 2 && operator.left().equals(types.getFirst()));
      if (leftFits && operator.right().equals(types.getLast())) {
        return operator;
      }
    }
    return null;
  }

  /// An operand of unknown type is first assumed to have the other operand's type.
  private static @Nullable Operator exactAssumingAlike(
      List<Operator> candidates, List<SqlType> types) {
    SqlType left = types.getFirst();
    SqlType right = types.getLast();
    if (left.equals(Types.UNKNOWN) && !right.equals(Types.UNKNOWN)) {
      left = right;
    } else if (right.equals(Types.UNKNOWN) && !left.equals(Types.UNKNOWN)) {
      right = left;
    }
    return exact(candidates, List.of(left, right));
  }

  private static String described(String symbol, List<SqlType> types) {
    return types.size() == 1
        ? symbol + " " + types.getFirst()
        : types.getFirst() + " " + symbol + " " + types.getLast();
  }

  private static SqlError notFound(
      String symbol, List<SqlType> types, boolean ambiguous, Position at) {
    if (ambiguous) {
      return new SqlError(
              SqlState.AMBIGUOUS_FUNCTION,
              "operator is not unique: " + described(symbol, types),
              at)
          .withHint(
              "Could not choose a best candidate operator. "
                  + "You might need to add explicit type casts.");
    }
    return new SqlError(
            SqlState.UNDEFINED_FUNCTION, "operator does not exist: " + described(symbol, types), at)
        .withHint(
            types.size() == 1
                ? "No operator matches the given name and argument type. "
                    + "You might need to add an explicit type cast."
                : "No operator matches the given name and argument types. "
                    + "You might need to add explicit type casts.");
  }

  /// Binds `left operator ANY|ALL (array)` (PostgreSQL's manual, 9.24.3). The operator is resolved
  /// as for `left operator element`.
  BoundExpression quantified(
      OperatorName name, BoundExpression left, BoundExpression array, boolean all, Position at) {
    BoundExpression element =
        new BoundExpression.Placeholder(at, elementOf(array, at), -1, Coercion.SLOT);
    BoundExpression.Call each = predicate(call(name, left, element, at));
    SqlType compared = each.arguments().getLast().type();
    BoundExpression elements =
        compared.equals(element.type()) ? array : coercion.implicit(array, arrayOf(compared, at));
    return new BoundExpression.QuantifiedArray(
        at,
        each.function(),
        all,
        each.arguments().getFirst(),
        Collations.apply(elements, compared.collation()));
  }

  /// The elements of an untyped literal are untyped.
  private static SqlType elementOf(BoundExpression array, Position at) {
    SqlType type = array.type();
    if (type.isArray() || Types.isVector(type)) {
      return Types.elementOf(type);
    }
    if (type.equals(Types.UNKNOWN)) {
      return type;
    }
    throw unfitForArray("array on right side", at);
  }

  private static SqlType arrayOf(SqlType element, Position at) {
    SqlType array = Types.arrayOf(element);
    if (array == null) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT, "could not find array type for data type " + element, at);
    }
    return array;
  }

  /// No operator returns a set.
  private static BoundExpression.Call predicate(BoundExpression comparison) {
    if (comparison instanceof BoundExpression.Call call && call.type().equals(Types.BOOL)) {
      return call;
    }
    throw unfitForArray("operator to yield boolean", comparison.at());
  }

  private static SqlError unfitForArray(String needed, Position at) {
    return new SqlError(SqlState.WRONG_OBJECT_TYPE, "op ANY/ALL (array) requires " + needed, at);
  }
}
