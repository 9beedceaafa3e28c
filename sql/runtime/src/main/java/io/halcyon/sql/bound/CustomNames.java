package io.halcyon.sql.bound;

import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.UserCasts;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The part of a {@link Catalog} that resolves user-defined operators, casts and text search
/// objects.
public interface CustomNames {
  CustomNames NONE = new CustomNames() {};

  /// A user-defined operator that a name may denote.
  ///
  /// @param function null for a shell
  /// @param beforeSystem whether its schema precedes `pg_catalog` on the search path
  /// @param trusted whether it may take a call that another operator would accept
  /// @param ownTypes the OIDs of its owner's types, with whose values it is trusted in any case
  record Offered(
      Operator operator,
      @Nullable Function function,
      boolean beforeSystem,
      boolean trusted,
      List<Integer> ownTypes) {
    public boolean isTrustedWith(List<SqlType> operands) {
      return trusted || operands.stream().anyMatch(each -> ownTypes.contains(each.declaredOid()));
    }
  }

  /// Returns the operators with a name, in search path order.
  default List<Offered> operators(List<String> schema, String symbol, boolean prefix) {
    return List.of();
  }

  /// Returns whether an extension's function or operator gives way to a user's that accepts the
  /// arguments, because PostgreSQL would not find it.
  ///
  /// @param extension null for a core object
  /// @param schema that of the call; empty for the search path
  default boolean yields(@Nullable Extension extension, List<String> schema, List<SqlType> types) {
    return false;
  }

  /// Returns whether a name with this schema, or with none, may take only a trusted object in place
  /// of a built-in one.
  default boolean needsTrust(List<String> schema) {
    return schema.isEmpty();
  }

  /// Checks a function that takes a call which an extension would accept.
  ///
  /// @throws io.halcyon.sql.error.SqlError 42501 if the name {@link #needsTrust} and the function
  ///   is an untrusted role's
  default void requireTrusted(List<String> name, Function function) {}

  /// As {@link #requireTrusted(List, Function)}, for a type that makes the call a cast.
  default void requireTrusted(List<String> name, SqlType type) {}

  /// @param type the unqualified name of a core type
  /// @throws io.halcyon.sql.error.SqlError 0A000 if PostgreSQL would find a user's type
  default void requireUnshadowed(String type) {}

  default UserCasts casts() {
    return UserCasts.NONE;
  }

  /// Returns the id of the user-defined object that a literal names, if its type is `regconfig` or
  /// `regdictionary`; otherwise null.
  default @Nullable Integer searchObject(SqlType type, String name) {
    return null;
  }

  /// Called with each user-defined object that an expression resolves to.
  default void chosen(int object, Position at) {}
}
