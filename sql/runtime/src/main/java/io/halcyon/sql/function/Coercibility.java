package io.halcyon.sql.function;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.stream.IntStream;

/// Tests whether types can be coerced to other types.
public final class Coercibility {
  private Coercibility() {}

  /// Returns whether all actual types can be coerced implicitly to the wanted types.
  public static boolean implicit(List<SqlType> actual, List<SqlType> wanted, UserCasts own) {
    return all(actual, wanted, Cast.Context.IMPLICIT, own);
  }

  /// Returns whether one type can be converted.
  public static boolean possible(SqlType actual, SqlType wanted, Cast.Context context) {
    return possible(actual, wanted, context, UserCasts.NONE);
  }

  /// Like the other `possible`, with user-defined casts.
  public static boolean possible(
      SqlType actual, SqlType wanted, Cast.Context context, UserCasts own) {
    return all(List.of(actual), List.of(wanted), context, own);
  }

  private static boolean all(
      List<SqlType> actual, List<SqlType> wanted, Cast.Context context, UserCasts own) {
    return IntStream.range(0, actual.size())
            .allMatch(i -> fits(actual.get(i), wanted.get(i), context, own))
        && (actual.equals(wanted) || Polymorphism.consistent(actual, wanted));
  }

  /// A polymorphic type accepts any single argument; the arguments are checked together afterwards.
  private static boolean fits(SqlType from, SqlType to, Cast.Context context, UserCasts own) {
    return from.equals(Types.UNKNOWN)
        || to.equals(Types.ANY)
        || Polymorphism.isPolymorphic(to)
        || Casts.pathway(from, to, context, own) != null;
  }
}
