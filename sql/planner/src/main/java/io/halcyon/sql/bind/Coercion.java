package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.CustomNames;
import io.halcyon.sql.bound.ReferenceListener;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Cast;
import io.halcyon.sql.function.Casts;
import io.halcyon.sql.function.Casts.Pathway;
import io.halcyon.sql.function.Coercibility;
import io.halcyon.sql.function.CommonType;
import io.halcyon.sql.function.UserCasts;
import io.halcyon.sql.text.CheckedNames;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Converts bound expressions to types (PostgreSQL's manual, chapter 10). Owned by the binding of
/// one statement.
final class Coercion {
  private final SessionContext session;
  private final ParameterTypes parameters;
  private final Catalog catalog;
  final Collations collations;
  final CustomNames custom;
  final ReferenceListener references;
  private BiConsumer<String, BoundExpression.Constant> literals = (_, _) -> {};

  /// Parameters of these types accept a value without conversion.
  private static final Set<SqlType> OPEN =
      Set.of(
          Types.ANY,
          Types.ANYELEMENT,
          Types.ANYNONARRAY,
          Types.ANYARRAY,
          Types.ANYCOMPATIBLE,
          Types.ANYCOMPATIBLENONARRAY,
          Types.ANYCOMPATIBLEARRAY);

  /// The slot of all placeholders. Each placeholder sits directly inside the expression that
  /// provides its value, so they cannot be confused, and identically written expressions are equal.
  static final int SLOT = 0;

  Coercion(Catalog catalog, SessionContext session, ParameterTypes parameters) {
    this.catalog = catalog;
    this.collations = new Collations(catalog);
    this.custom = catalog.customNames();
    this.references = catalog.references();
    this.session = session;
    this.parameters = parameters;
  }

  /// Registers a listener that receives each literal's text and the constant that it is parsed as.
  void onLiteral(BiConsumer<String, BoundExpression.Constant> listener) {
    literals = listener;
  }

  /// Reports the user-defined operator, cast or text search object that an expression resolves to.
  void chosen(int object, Position at) {
    custom.chosen(object, at);
    references.customObject(object, at);
  }

  /// Returns whether a cast exists in the given context.
  boolean possible(SqlType from, SqlType to, Cast.Context context, Position at) {
    return Coercibility.possible(from, to, context, casts(at));
  }

  /// Returns the user-defined casts that apply at a position.
  UserCasts casts(Position at) {
    UserCasts all = custom.casts();
    return at.laterCasts().isEmpty()
        ? all
        : (source, target) -> {
          UserCasts.Defined found = all.find(source, target);
          return found == null || at.laterCasts().contains(found.id()) ? null : found;
        };
  }

  /// Converts to a type and modifier, or returns null if no cast exists.
  @Nullable BoundExpression toTarget(
      BoundExpression operand, SqlType target, int modifier, Cast.Context context, Position at) {
    CastTarget to =
        new CastTarget(
            collations.derived(target, List.of(operand)),
            modifier,
            context == Cast.Context.EXPLICIT,
            at);
    return possible(operand.type(), target, context, at)
        ? to.sized(typed(operand, to, context))
        : null;
  }

  /// Like {@link #toTarget}, but also converts the value to the target's domain, or strips its own
  /// domain.
  @Nullable BoundExpression toDeclared(
      BoundExpression operand, SqlType target, int modifier, Cast.Context context, Position at) {
    BoundExpression value = toTarget(operand, target.declaredAs(null), modifier, context, at);
    if (value == null || (value.type().domain() == null && target.domain() == null)) {
      return value;
    }
    if (target.domain() == null) {
      return new BoundExpression.Relabel(
          at, target.collated(value.type().collation()), value.modifier(), value);
    }
    return value.type().declaredOid() == target.declaredOid()
        ? value
        : new BoundExpression.DomainValue(
            at,
            Collations.ofDomain(target, value.type()),
            value.modifier(),
            value,
            RowExpressions.conditions(target, catalog, session));
  }

  /// Converts implicitly to a type. The cast must exist.
  BoundExpression implicit(BoundExpression operand, SqlType target) {
    return typed(
        operand,
        new CastTarget(collations.derived(target, List.of(operand)), -1, false, operand.at()),
        Cast.Context.IMPLICIT);
  }

  /// Assigns the type to an untyped value, converts a row constructor field by field, and casts
  /// anything else.
  private BoundExpression typed(BoundExpression value, CastTarget to, Cast.Context context) {
    SqlType from = value.type();
    SqlType type = to.type();
    boolean untyped = from.equals(Types.UNKNOWN);
    return switch (value) {
      case BoundExpression _ when accepts(type, from) -> value;
      case BoundExpression.Constant text when untyped -> literal(text, type, to.modifier());
      case BoundExpression.Parameter(Position at, _, _, int number) when untyped -> {
        parameters.decide(number, type, at);
        yield new BoundExpression.Parameter(at, type, -1, number);
      }
      case BoundExpression.RowConstructor row when type.isComposite() -> {
        BoundExpression typed =
            new BoundExpression.RowConstructor(
                row.at(),
                type,
                -1,
                fields(row.fields(), to, context),
                Lists.map(type.fields(), TypeDetails.Field::name));
        references.node(typed, row.at());
        yield typed;
      }
      default -> {
        Pathway pathway =
            untyped
                ? new Pathway.InputOutput()
                : Casts.pathway(from, type, context, casts(to.at()));
        if (pathway == null) {
          throw impossible(from, to);
        }
        UserCasts.Defined defined =
            pathway instanceof Pathway.Elements
                ? casts(to.at()).find(Types.elementOf(from), Types.elementOf(type))
                : casts(to.at()).find(from, type);
        if (defined != null) {
          custom.chosen(defined.id(), to.at());
          // A cast WITH INOUT may only repeat what happens without it.
          boolean redundant =
              defined.pathway() instanceof Pathway.InputOutput
                  && pathway.equals(Casts.pathway(from, type, context, UserCasts.NONE));
          if (!redundant) {
            references.customObject(defined.id(), to.at());
          }
        }
        yield to.along(pathway, value);
      }
    };
  }

  private static boolean accepts(SqlType wanted, SqlType given) {
    return wanted.equals(given)
        || OPEN.contains(wanted)
        || (wanted.equals(Types.RECORD) && given.isComposite());
  }

  private List<BoundExpression> fields(
      List<BoundExpression> given, CastTarget to, Cast.Context context) {
    List<TypeDetails.Field> wanted = to.type().fields();
    if (given.size() != wanted.size()) {
      throw impossible(Types.RECORD, to)
          .withDetail(
              "Input has too %s columns.".formatted(given.size() < wanted.size() ? "few" : "many"));
    }
    return IntStream.range(0, given.size())
        .mapToObj(i -> field(given.get(i), i, to, context))
        .toList();
  }

  private BoundExpression field(
      BoundExpression given, int index, CastTarget row, Cast.Context context) {
    TypeDetails.Field field = row.type().fields().get(index);
    BoundExpression value = toDeclared(given, field.type(), field.modifier(), context, given.at());
    if (value == null) {
      throw impossible(Types.RECORD, row)
          .withDetail(
              "Cannot cast type %s to %s in column %d."
                  .formatted(given.type(), field.type(), index + 1));
    }
    return Collations.apply(value, collations.orDefault(field.type()).collation());
  }

  private static SqlError impossible(SqlType from, CastTarget to) {
    return new SqlError(
        SqlState.CANNOT_COERCE, "cannot cast type %s to %s".formatted(from, to.type()), to.at());
  }

  /// Returns whether the constant is in a view or an SQL function body, so that its author wrote
  /// it.
  private boolean isOfDefinition(BoundExpression.Constant constant) {
    FunctionDescriptor function = session.services().routineScope().runningFunction();
    return constant.at().stored()
        || (function != null && function.language() == FunctionDescriptor.Language.SQL);
  }

  private BoundExpression literal(BoundExpression.Constant constant, SqlType target, int modifier) {
    int given = target.equals(Types.INTERVAL) ? modifier : -1;
    if (constant.value() == null) {
      return new BoundExpression.Constant(constant.at(), target, given, null);
    }
    try {
      String text = (String) constant.value();
      Integer own = custom.searchObject(target, text);
      // In stored SQL, the name of a built-in object does not depend on the reader's path.
      Integer builtIn = constant.at().stored() ? SearchObjects.builtInId(target, text) : null;
      Object value;
      if (own != null) {
        chosen(own, constant.at());
        value = own.longValue();
      } else if (builtIn != null) {
        value = builtIn.longValue();
      } else if (references.takesObjectName(target, text, constant.at())
          || callsAtInput(target, constant)) {
        return deferred(constant, target);
      } else {
        value =
            Types.namesObjects(target) && !isOfDefinition(constant)
                ? CheckedNames.read(target, given, text, session)
                : TextFormats.read(target, given, text, session);
      }
      var meant = new BoundExpression.Constant(constant.at(), target, given, value);
      literals.accept(text, meant);
      references.literal(text, meant);
      return meant;
    } catch (SqlError error) {
      if (constant.at().stored() && releasesAcceptedMore(target)) {
        // Fails when it is evaluated, so that the table stays readable and the definition can be
        // dropped.
        return deferred(constant, target);
      }
      throw error.at(constant.at());
    }
  }

  /// Returns whether a field or bound has a domain that calls a user's function, which only a
  /// running statement can do. DDL is one, and needs the value for the stored form.
  private boolean callsAtInput(SqlType type, BoundExpression.Constant literal) {
    return type.isContainer()
        && !literal.at().stored()
        && !references.needsLiteralValues()
        && Lists.any(
            type.withMembers(),
            member -> !UserCalls.in(RowExpressions.conditions(member, catalog, session)).isEmpty());
  }

  /// Returns an expression that parses a literal when it is evaluated.
  private static BoundExpression deferred(BoundExpression.Constant literal, SqlType target) {
    var text = new BoundExpression.Constant(literal.at(), Types.TEXT, -1, literal.value());
    return new BoundExpression.TextConversion(literal.at(), target, -1, text);
  }

  /// Returns whether releases up to 0.2.0 may have stored a malformed literal of a type.
  private static boolean releasesAcceptedMore(SqlType type) {
    SqlType element = type.isArray() ? Types.elementOf(type) : type;
    return element.category() == 'D'
        || (element.isRanges() && !element.isContainer())
        || element.equals(Types.INTERVAL)
        || element.equals(Types.JSONPATH);
  }

  /// Coerces an operand to boolean.
  BoundExpression condition(BoundExpression operand, String construct) {
    return assignable(operand, Types.BOOL, construct);
  }

  /// Coerces an operand to a type by an assignment cast.
  BoundExpression assignable(BoundExpression operand, SqlType type, String construct) {
    if (operand.type().equals(type)) {
      return operand;
    }
    @Nullable BoundExpression converted =
        toTarget(operand, type, -1, Cast.Context.ASSIGNMENT, operand.at());
    if (converted == null) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "argument of %s must be type %s, not type %s".formatted(construct, type, operand.type()),
          BoundTrees.start(operand));
    }
    return converted;
  }

  /// Chooses the common type of several operands.
  SqlType commonType(List<BoundExpression> operands, String construct) {
    CommonType.Choice choice =
        CommonType.choose(
            operands.stream().map(BoundExpression::type).toList(), casts(operands.getFirst().at()));
    if (choice.type() == null) {
      BoundExpression other = operands.get(choice.conflicting());
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "%s types %s and %s cannot be matched"
              .formatted(construct, choice.before(), other.type()),
          BoundTrees.start(other));
    }
    return collations.derived(choice.type(), operands);
  }

  /// Converts one operand to the common type.
  BoundExpression toCommon(BoundExpression operand, SqlType common, String construct) {
    if (operand.type().equals(common)) {
      return Collations.apply(operand, common.collation());
    }
    if (!possible(operand.type(), common, Cast.Context.IMPLICIT, operand.at())) {
      throw new SqlError(
          SqlState.CANNOT_COERCE,
          "%s could not convert type %s to %s".formatted(construct, operand.type(), common),
          BoundTrees.start(operand));
    }
    return Collations.apply(implicit(operand, common), common.collation());
  }

  List<BoundExpression> allToCommon(
      List<BoundExpression> operands, SqlType common, String construct) {
    List<BoundExpression> converted = new ArrayList<>(operands.size());
    for (BoundExpression operand : operands) {
      converted.add(toCommon(operand, common, construct));
    }
    return List.copyOf(converted);
  }

  /// Returns the modifier that all operands share, or -1.
  static int commonModifier(List<BoundExpression> operands) {
    int modifier = operands.getFirst().modifier();
    for (BoundExpression operand : operands) {
      if (operand.modifier() != modifier) {
        return -1;
      }
    }
    return modifier;
  }
}
