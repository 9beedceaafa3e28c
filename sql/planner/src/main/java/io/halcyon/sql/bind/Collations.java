package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.CollationUse;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Derives the collations of expressions (PostgreSQL's manual, 24.2.1).
///
/// An expression's collation is part of its type. All operands of an operation that depends on a
/// collation are given the same one, so the optimizer and the kernels may look at any of them.
public record Collations(Catalog catalog) {

  /// Returns a type with the collation that a `COLLATE` clause names.
  ///
  /// @throws SqlError 42804 if the type is not collatable, 42704 if there is no such collation
  public SqlType named(SqlType type, QualifiedName name, Position at) {
    if (!type.collatable() && !type.equals(Types.UNKNOWN)) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH, "collations are not supported by type " + type, at);
    }
    // In stored SQL, the name of a predefined collation does not depend on the reader's path.
    boolean predefined = name.at().stored() && Catalog.BUILT_IN.collation(name.parts()) != null;
    Collation found =
        catalog.collation(predefined ? List.of("pg_catalog", name.last()) : name.parts());
    if (found == null) {
      throw missing(name).at(at);
    }
    if (name.at().stored() && found.asciiOnly()) {
      // Stored SQL has the mark in the name, or keeps the meaning that it was stored with.
      found = Objects.requireNonNullElse(Catalog.BUILT_IN.collation(name.parts()), found);
    }
    catalog.references().collation(found, name.at());
    return type.collated(found.withExplicit(true));
  }

  public static SqlError missing(QualifiedName name) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT,
        "collation \"%s\" for encoding \"UTF8\" does not exist"
            .formatted(String.join(".", name.parts())));
  }

  /// Returns the type with the database's collation unless it already has one. `name` stays in code
  /// point order.
  public SqlType orDefault(SqlType type) {
    return type.collatable() && type.collation() == null && !type.equals(Types.NAME)
        ? type.collated(catalog.defaultCollation())
        : type;
  }

  /// Gives the database's collation to a variable, a parameter or a field that has none.
  BoundExpression orDefault(BoundExpression value) {
    boolean open =
        value instanceof BoundExpression.Constant
            || value instanceof BoundExpression.Parameter
            || value instanceof BoundExpression.Call;
    return open ? retyped(value, orDefault(value.type())) : value;
  }

  /// Returns the type of a result with the collation that follows from its operands.
  ///
  /// @throws SqlError 42P21 if explicit collations conflict
  SqlType derived(SqlType result, List<BoundExpression> operands) {
    return result.collatable() ? orDefault(result.collated(common(operands))) : result;
  }

  /// Returns the type of a call's result. The collation of a declared result domain applies only if
  /// no argument is collatable.
  SqlType result(Function function, SqlType result, List<BoundExpression> arguments) {
    boolean ofDomain =
        strength(function.result().collation()).exceeds(Strength.DEFAULT)
            && !Lists.any(arguments, each -> each.type().collatable());
    return ofDomain ? result : derived(result, arguments);
  }

  /// Returns the arguments of a call, with a common collation if the function is
  /// collation-sensitive.
  List<BoundExpression> arguments(Function function, List<BoundExpression> arguments) {
    // Each pair of arguments is compared separately.
    if (function.kind() == Function.Kind.HYPOTHETICAL_SET_AGGREGATE) {
      return arguments;
    }
    Collation common = ofCall(arguments);
    if (common == null) {
      return arguments;
    }
    CollationUse use =
        function.isAggregate() && function.name().matches("min|max")
            ? CollationUse.COMPARISON
            : CollationUse.of(function);
    if (use != null) {
      use.require(common);
    }
    return use == null && !function.isOfUsers()
        ? arguments
        : Lists.map(arguments, each -> apply(each, common));
  }

  /// Returns the variant of a function for the collation that {@link #arguments} has given its
  /// arguments. The function carries it because the optimizer may replace an argument by one whose
  /// collation has the same order.
  static Function variant(Function function, List<BoundExpression> arguments) {
    if (!Lists.any(arguments, each -> Collation.isAsciiOnly(each.type().collation()))) {
      return function;
    }
    CollationUse use = CollationUse.of(function);
    return function.isOfUsers() || (use != null && use.classifiesCharacters())
        ? function.forAsciiOnly()
        : function;
  }

  /// Returns an argument with the collation that the cast to its parameter's domain gives it.
  static BoundExpression asArgument(BoundExpression value, SqlType parameter) {
    return value.type().domain() != null && parameter.declaredOid() == value.type().declaredOid()
        ? value
        : apply(value, ofDomain(parameter, value.type()).collation());
  }

  private @Nullable Collation ofCall(List<BoundExpression> arguments) {
    if (!Lists.any(arguments, Collations::lacksCollation)) {
      return common(arguments);
    }
    return Lists.any(arguments, each -> each.type().collatable() && !lacksCollation(each))
        ? Objects.requireNonNullElse(common(arguments), Collation.DEFAULT)
        : Collation.INDETERMINATE;
  }

  /// A collation conflict does not propagate out of a subquery: the column has no collation, so any
  /// other collation wins.
  private static boolean lacksCollation(BoundExpression value) {
    return value instanceof BoundExpression.Column
        && Collation.INDETERMINATE.equals(value.type().collation());
  }

  private @Nullable Collation common(List<BoundExpression> operands) {
    Collation common = null;
    BoundExpression name = null;
    for (BoundExpression operand : operands) {
      Collation own = operand.type().collation();
      if (own == null && operand.type().equals(Types.NAME)) {
        name = operand;
      } else if (own != null && !lacksCollation(operand)) {
        common = merged(common, own, operand, operands);
      }
    }
    // The type `name` has the collation "C", which stays implicit when all text is in that order.
    boolean nameCounts =
        name != null
            && (catalog.defaultCollation() != null || (common != null && !areStored(operands)));
    return name != null && nameCounts ? merged(common, Collation.C, name, operands) : common;
  }

  private Collation merged(
      @Nullable Collation known,
      Collation next,
      BoundExpression operand,
      List<BoundExpression> all) {
    if (known == null || strength(next).exceeds(strength(known))) {
      return next;
    }
    // Stored expressions from release 0.2.0 may mix different collations that have the same sort
    // order.
    boolean same =
        known.oid() == next.oid() || (Collation.sameOrder(known, next) && areStored(all));
    if (same || strength(known).exceeds(strength(next))) {
      return known;
    }
    if (next.explicit()) {
      throw mismatch(known, next).at(operand.at());
    }
    return Collation.INDETERMINATE;
  }

  private static boolean areStored(List<BoundExpression> operands) {
    return Lists.any(operands, each -> each.at().stored());
  }

  /// The precedence of a collation among operands. The highest wins.
  private enum Strength {
    NONE,
    DEFAULT,
    IMPLICIT,
    CONFLICT,
    EXPLICIT;

    boolean exceeds(Strength other) {
      return compareTo(other) > 0;
    }
  }

  private static Strength strength(@Nullable Collation collation) {
    if (collation == null) {
      return Strength.NONE;
    }
    if (collation.explicit()) {
      return Strength.EXPLICIT;
    }
    if (collation.equals(Collation.INDETERMINATE)) {
      return Strength.CONFLICT;
    }
    return collation.oid() == Collation.DEFAULT_OID ? Strength.DEFAULT : Strength.IMPLICIT;
  }

  /// Returns the type of a value that is cast to a domain.
  static SqlType ofDomain(SqlType domain, SqlType value) {
    return strength(domain.collation()) == Strength.IMPLICIT
            && strength(value.collation()) != Strength.EXPLICIT
        ? domain
        : domain.collated(value.collation());
  }

  private SqlError mismatch(Collation one, Collation other) {
    return new SqlError(
        SqlState.COLLATION_MISMATCH,
        "collation mismatch between explicit collations \"%s\" and \"%s\""
            .formatted(catalog.collationName(one.oid()), catalog.collationName(other.oid())));
  }

  /// @throws SqlError 42P21 if values of a type cannot be sorted or grouped, for lack of a
  ///   collation
  static void requireDeterminate(SqlType type, Position at) {
    if (Collation.INDETERMINATE.equals(type.collation())) {
      throw new SqlError(
              SqlState.COLLATION_MISMATCH, "collation mismatch between implicit collations", at)
          .withHint(
              "You can choose the collation by applying the COLLATE clause to one or both expressions.");
    }
  }

  /// Applies a collation to a value. If the sort order is unchanged, the expression keeps its
  /// shape, so it still matches indexes and `GROUP BY`.
  static BoundExpression apply(BoundExpression value, @Nullable Collation collation) {
    SqlType type = value.type().collated(collation);
    boolean inPlace =
        type.collatesLike(value.type())
            || value instanceof BoundExpression.Constant
            || type.equals(Types.UNKNOWN);
    return inPlace
        ? retyped(value, type)
        : new BoundExpression.Relabel(value.at(), type, value.modifier(), value);
  }

  private static BoundExpression retyped(BoundExpression value, SqlType type) {
    if (Objects.equals(type.collation(), value.type().collation())) {
      return value;
    }
    Position at = value.at();
    int modifier = value.modifier();
    return switch (value) {
      case BoundExpression.Constant constant ->
          new BoundExpression.Constant(at, type, modifier, constant.value());
      case BoundExpression.Parameter parameter ->
          new BoundExpression.Parameter(at, type, modifier, parameter.number());
      case BoundExpression.Column column ->
          new BoundExpression.Column(
              at, type, modifier, column.levelsUp(), column.index(), column.table(), column.name());
      case BoundExpression.Call call ->
          new BoundExpression.Call(
              at, call.function(), type, modifier, call.arguments(), call.variadicArray());
      case BoundExpression.Relabel relabel ->
          new BoundExpression.Relabel(at, type, modifier, relabel.operand());
      case BoundExpression.Subquery query ->
          new BoundExpression.Subquery(at, type, modifier, query.kind(), query.query());
      default -> new BoundExpression.Relabel(at, type, modifier, value);
    };
  }
}
