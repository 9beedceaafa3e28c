package io.halcyon.sql.fragment;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.ZoneVariants;
import io.halcyon.sql.text.TimeZones;
import io.halcyon.sql.type.Types;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/// Passes a session's time zone as an argument to the calls that read it, such as `date_trunc` of a
/// `timestamptz`, because shards have no session. Stateless.
public final class ZoneInliner {
  private ZoneInliner() {}

  /// Returns the expression with {@link ZoneVariants}; unchanged if the zone is a POSIX rule, which
  /// only this process knows by its id.
  public static BoundExpression inline(BoundExpression expression, ZoneId zone) {
    BoundExpression replaced = BoundTrees.replaceChildren(expression, child -> inline(child, zone));
    if (!(replaced instanceof BoundExpression.Call call)) {
      return replaced;
    }
    Function variant = ZoneVariants.of(call.function());
    if (variant == null
        || !(zone instanceof ZoneOffset || zone.equals(TimeZones.named(zone.getId())))) {
      return replaced;
    }
    List<BoundExpression> arguments = new ArrayList<>(call.arguments());
    arguments.add(new BoundExpression.Constant(call.at(), Types.TEXT, -1, zone.getId()));
    return new BoundExpression.Call(
        call.at(), variant, call.type(), call.modifier(), arguments, false);
  }
}
