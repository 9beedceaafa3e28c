package io.halcyon.sql.bind;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Cast;
import io.halcyon.sql.function.Casts;
import io.halcyon.sql.function.Casts.Pathway;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The target of a cast, which builds the conversion nodes. A cast has two optional stages: a type
/// conversion, and the type's sizing cast for a length or precision (PostgreSQL's manual, 10.4 and
/// `CREATE CAST`).
///
/// @param modifier -1 for none
/// @param explicit whether the cast is explicit, in which case a sizing cast may truncate
record CastTarget(SqlType type, int modifier, boolean explicit, Position at) {
  /// Converts the value to the target type.
  BoundExpression along(Pathway pathway, BoundExpression value) {
    return switch (pathway) {
      case Pathway.Relabel _ -> relabelled(value, -1);
      case Pathway.InputOutput _ -> new BoundExpression.TextConversion(at, type, -1, value);
      case Pathway.Call(Function function) -> call(function, value);
      case Pathway.Elements(Pathway.Relabel _)
          when Types.elementOf(value.type()).physicalType() == ofElements().type.physicalType() ->
          relabelled(value, -1);
      case Pathway.Elements(Pathway each) ->
          elementwise(value, element -> ofElements().sized(ofElements().along(each, element)));
    };
  }

  /// Applies the modifier to a value that already has the target type.
  BoundExpression sized(BoundExpression value) {
    if (value.modifier() == modifier || modifier < 0) {
      return value.modifier() == modifier ? value : relabelled(value, -1);
    }
    Function sizing = type.isArray() ? ofElements().sizingCast() : sizingCast();
    if (sizing == null) {
      return value;
    }
    return type.isArray()
        ? elementwise(value, element -> ofElements().call(sizing, element))
        : call(sizing, value);
  }

  private @Nullable Function sizingCast() {
    Cast cast = Casts.find(type, type);
    return cast == null ? null : Functions.find(cast.function());
  }

  private CastTarget ofElements() {
    return new CastTarget(Types.elementOf(type), modifier, explicit, at);
  }

  private BoundExpression elementwise(BoundExpression array, UnaryOperator<BoundExpression> cast) {
    BoundExpression each =
        cast.apply(
            new BoundExpression.Placeholder(at, Types.elementOf(array.type()), -1, Coercion.SLOT));
    return new BoundExpression.ElementConversion(
        at, type, each.modifier(), array, Coercion.SLOT, each);
  }

  /// A cast function takes up to three arguments: the value, the modifier, and whether the cast is
  /// explicit.
  private BoundExpression call(Function function, BoundExpression value) {
    List<BoundExpression> arguments =
        List.of(
                value,
                new BoundExpression.Constant(at, Types.INT4, -1, modifier),
                new BoundExpression.Constant(at, Types.BOOL, -1, explicit))
            .subList(0, function.arguments().size());
    int resulting = arguments.size() == 1 ? -1 : modifier;
    // The cast from smallint to oid uses the cast function to integer, whose physical type differs.
    return function.result().physicalType() == type.physicalType()
        ? new BoundExpression.Call(at, function, type, resulting, arguments, false)
        : relabelled(
            new BoundExpression.Call(at, function, function.result(), -1, arguments, false),
            resulting);
  }

  private BoundExpression relabelled(BoundExpression value, int resulting) {
    return new BoundExpression.Relabel(at, type, resulting, value);
  }
}
