package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.Join;
import io.halcyon.sql.bound.BoundQuery.Join.Kind;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds one `JOIN` of `FROM`.
///
/// @param sides binds the two sides
/// @param scope the join's own scope, which `sides` populates
record JoinBinder(
    BindContext context, QueryBinder queries, FromBinder sides, Scope scope, TableRef.Join join) {
  BoundQuery bind() {
    Kind kind = kind();
    boolean leftOptional = kind == Kind.RIGHT || kind == Kind.FULL;
    boolean rightOptional = kind == Kind.LEFT || kind == Kind.FULL;
    BoundQuery left = side(join.left(), leftOptional).rows();
    int leftWidth = scope.width();
    List<Scope.Named> leftColumns = scope.columns();
    scope.refuseReferences(leftOptional);
    FromBinder.Item right = side(join.right(), rightOptional);
    scope.refuseReferences(false);
    List<Scope.Named> all = scope.columns();
    Limits.requireJoin(all.size(), join.at());

    BoundExpression condition = null;
    if (join.on() != null) {
      condition =
          ConditionOrder.cheapFirst(
              new ExpressionBinder(context, scope, Clause.ON, queries)
                  .condition(join.on(), "JOIN/ON"));
    } else if (join.using() != null || join.natural()) {
      condition = using(kind, leftColumns, all.subList(leftColumns.size(), all.size()));
    }
    if (rightOptional) {
      scope.makeOptional(leftWidth, scope.width());
    }
    if (leftOptional) {
      scope.makeOptional(0, leftWidth);
    }
    return joined(kind, left, right, condition);
  }

  private Kind kind() {
    return switch (join.kind()) {
      case CROSS, INNER -> Kind.INNER;
      case LEFT -> Kind.LEFT;
      case RIGHT -> Kind.RIGHT;
      case FULL -> Kind.FULL;
    };
  }

  private FromBinder.Item side(TableRef item, boolean optional) {
    return optional
        ? queries.enclosed(CommonTables.Enclosure.OUTER_JOIN, () -> sides.bind(item))
        : sides.bind(item);
  }

  /// Joins rows with an item. `a, (f(a) JOIN b)` becomes `(a, f(a)) JOIN b`, so that `b` is joined
  /// once, and not for each row of `a`.
  static BoundQuery joined(
      Kind kind, BoundQuery left, FromBinder.Item right, @Nullable BoundExpression condition) {
    if (kind == Kind.INNER
        && right.lateral()
        && right.rows() instanceof Join inner
        && !inner.lateral()
        && (inner.kind() == Kind.INNER || inner.kind() == Kind.LEFT)
        && OuterReferences.columns(inner.right()).isEmpty()) {
      BoundExpression on = inner.condition();
      BoundQuery both =
          Join.of(
              inner.kind(),
              joined(kind, left, new FromBinder.Item(inner.left(), true), null),
              BoundTrees.withoutRowAround(inner.right()),
              on == null ? null : BoundTrees.shift(withoutRowAround(on), left.columns().size()),
              false);
      return condition == null ? both : new BoundQuery.Filter(both, condition);
    }
    return Join.of(kind, left, right.rows(), condition, right.lateral());
  }

  private static BoundExpression withoutRowAround(BoundExpression condition) {
    BoundQuery carrier = new BoundQuery.Filter(new BoundQuery.SingleRow(), condition);
    return ((BoundQuery.Filter) BoundTrees.withoutRowAround(carrier)).condition();
  }

  private @Nullable BoundExpression using(
      Kind kind, List<Scope.Named> left, List<Scope.Named> right) {
    List<String> names =
        join.using() == null
            ? left.stream()
                .map(Scope.Named::name)
                .filter(name -> right.stream().anyMatch(other -> other.name().equals(name)))
                .distinct()
                .toList()
            : join.using().columns();
    ExplicitForms forms = context.explicitForms();
    if (forms != null && names.isEmpty()) {
      forms.onNoCommonColumn(join);
    }
    List<BoundExpression> conditions = new ArrayList<>();
    for (String name : names) {
      if (names.indexOf(name) < conditions.size()) {
        throw new SqlError(
            SqlState.DUPLICATE_COLUMN,
            "column name \"%s\" appears more than once in USING clause".formatted(name));
      }
      Scope.Named leftColumn = named(name, left, "left");
      Scope.Named rightColumn = named(name, right, "right");
      List<BoundExpression> both = List.of(placed(leftColumn), placed(rightColumn));
      SqlType common = context.coercion.commonType(both, "JOIN/USING");
      conditions.add(
          context.operators.call(OperatorName.of("="), both.getFirst(), both.getLast(), join.at()));
      List<BoundExpression> converted = context.coercion.allToCommon(both, common, "JOIN/USING");
      int modifier = Coercion.commonModifier(converted);
      int side = keptSide(kind, both.getFirst(), both.getLast(), common, modifier);
      BoundExpression one =
          side < 0
              ? new BoundExpression.Coalesce(join.at(), common, modifier, converted)
              : context.coercion.implicit(both.get(side), common);
      context.references.resolvingColumns(join.at());
      int index = conditions.size() - 1;
      List<Scope.Named> sides = List.of(leftColumn, rightColumn);
      Runnable onRead =
          forms == null
              ? () -> {}
              : forms.onUsing(
                  join, index, sides, equalsOf(both), side < 0 ? null : sides.get(side), common);
      scope.merge(index, leftColumn, rightColumn, one, onRead);
    }
    if (join.using() != null && join.using().alias() != null) {
      scope.nameMerged(join.using().alias(), names.size());
    }
    return switch (conditions.size()) {
      case 0 -> null;
      case 1 -> conditions.getFirst();
      default -> new BoundExpression.And(join.at(), List.copyOf(conditions));
    };
  }

  /// A column's position determines whether the more lenient rules for stored SQL text apply to it.
  private BoundExpression placed(Scope.Named column) {
    return join.at().stored()
        ? BoundTrees.placed(column.expression(), join.at())
        : column.expression();
  }

  /// Returns the name of the operator that compares two columns, as stored SQL has it.
  private OperatorName equalsOf(List<BoundExpression> both) {
    OperatorName equals = OperatorName.of("=");
    int id = context.operators.resolve(equals, both, join.at()).operator().id();
    return id < CatalogSnapshot.FIRST_USER_ID
        ? equals
        : new OperatorName(List.of(new IdName(IdName.Kind.OBJECT, id).name()), "=", true);
  }

  /// Returns which input column of `USING` is the merged one, whose collation it has: 0 for the
  /// left, 1 for the right, and -1 in a full join.
  private static int keptSide(
      Kind kind, BoundExpression left, BoundExpression right, SqlType common, int modifier) {
    return switch (kind) {
      case LEFT -> 0;
      case RIGHT -> 1;
      case FULL -> -1;
      case INNER -> {
        // PostgreSQL prefers the side that needs no conversion. The choice is observable only in
        // these cases.
        boolean differ = !left.type().collatesLike(right.type()) || common.equals(Types.NUMERIC);
        boolean onlyRightFits = !fits(left, common, modifier) && fits(right, common, modifier);
        yield differ && onlyRightFits ? 1 : 0;
      }
    };
  }

  private static boolean fits(BoundExpression column, SqlType type, int modifier) {
    return column.type().equals(type) && column.modifier() == modifier;
  }

  private Scope.Named named(String name, List<Scope.Named> columns, String side) {
    List<Scope.Named> found =
        columns.stream().filter(column -> column.name().equals(name)).toList();
    if (found.isEmpty()) {
      throw new SqlError(
          SqlState.UNDEFINED_COLUMN,
          "column \"%s\" specified in USING clause does not exist in %s table"
              .formatted(name, side),
          join.at());
    }
    if (found.size() > 1) {
      throw new SqlError(
          SqlState.AMBIGUOUS_COLUMN,
          "common column name \"%s\" appears more than once in %s table".formatted(name, side),
          join.at());
    }
    return found.getFirst();
  }
}
