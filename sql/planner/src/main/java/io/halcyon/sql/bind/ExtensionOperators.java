package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;

/// Decides which operators of `ltree`, `cube` and `intarray` are candidates for a call, so that
/// they change the meaning of no other SQL. Stateless.
final class ExtensionOperators {
  private ExtensionOperators() {}

  /// Returns the built-in candidates.
  ///
  /// Stored SQL keeps its meaning whether or not `intarray` is created: it has all of that
  /// extension's operators, but gets the general ones for arrays unless it names another schema.
  static List<Operator> candidates(
      Catalog catalog, OperatorName name, List<SqlType> types, Position at) {
    boolean prefix = types.size() == 1;
    boolean ofArrays = Lists.any(types, type -> type.isArray() || type.equals(Types.QUERY_INT));
    List<Operator> all =
        ofArrays && at.stored()
            ? Catalog.builtInOperators(name.schema(), name.symbol(), prefix)
            : catalog.operators(name.schema(), name.symbol(), prefix);
    boolean ofNewTypes = Lists.any(types, type -> Extension.needsVersion17(type.oid()));
    return Lists.filter(
        all,
        operator ->
            switch (Extension.of(operator)) {
              case LTREE, CUBE -> ofNewTypes;
              case INTARRAY -> ofArrays && !yieldsToGeneral(name, types, at);
              case null, default -> true;
            });
  }

  private static boolean yieldsToGeneral(OperatorName name, List<SqlType> types, Position at) {
    boolean general =
        name.schema().isEmpty() ? at.stored() : name.schema().getFirst().equals("pg_catalog");
    return general
        && name.symbol().matches("&&|@>|<@")
        && (types.contains(Types.UNKNOWN) || types.getFirst().equals(types.getLast()));
  }
}
