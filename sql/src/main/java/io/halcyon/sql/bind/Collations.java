package io.halcyon.sql.bind;

import io.halcyon.sql.ast.Position;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Set;

/// The collations that there are: all order by code points. Stateless.
public final class Collations {
  private static final Set<String> KNOWN = Set.of("C", "POSIX", "default", "ucs_basic");

  private Collations() {}

  /// @throws SqlError 42704 if there is no such collation
  public static void require(QualifiedName name, Position at) {
    if (!KNOWN.contains(name.last())) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT,
          "collation \"%s\" for encoding \"UTF8\" does not exist".formatted(name.last()),
          at);
    }
  }

  /// @throws SqlError 42804 if values of a type have none, 42704 if there is no such collation
  public static void require(QualifiedName name, SqlType type, Position at) {
    if (!type.collatable() && !type.equals(Types.UNKNOWN)) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH, "collations are not supported by type " + type, at);
    }
    require(name, at);
  }
}
