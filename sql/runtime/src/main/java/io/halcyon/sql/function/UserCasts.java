package io.halcyon.sql.function;

import io.halcyon.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// The user-defined casts of a database.
@FunctionalInterface
public interface UserCasts {
  UserCasts NONE = (_, _) -> null;

  /// @param context the most implicit context in which the cast applies
  record Defined(int id, Cast.Context context, Casts.Pathway pathway) {}

  /// Returns the cast between two types, or null.
  @Nullable Defined find(SqlType source, SqlType target);
}
