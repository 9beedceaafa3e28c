package io.halcyon.sql.plpgsql;

import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.type.Types;
import org.jspecify.annotations.Nullable;

/// Parses the bodies of functions. Stateless.
public final class FunctionBodyParser {
  private FunctionBodyParser() {}

  /// Returns the parsed body of a PL/pgSQL function; null for a SQL function.
  ///
  /// @throws SqlError 42601 for a syntax error, or 0A000 for an unsupported feature
  public static Step.@Nullable Block block(FunctionDescriptor function) {
    return function.language() == FunctionDescriptor.Language.SQL
        ? null
        : PlpgsqlParser.parse(function.body(), returns(function));
  }

  public static PlpgsqlParser.Returns returns(FunctionDescriptor function) {
    if (function.returnsSet()) {
      return PlpgsqlParser.Returns.SET;
    }
    boolean nothing = function.result() == Types.VOID.oid() || function.givesParameters();
    return nothing ? PlpgsqlParser.Returns.NOTHING : PlpgsqlParser.Returns.VALUE;
  }
}
