package io.halcyon.sql.procedural;

import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.type.Types;
import org.jspecify.annotations.Nullable;

/// Parses the bodies of functions. Stateless.
public final class Bodies {
  private Bodies() {}

  /// Returns the parsed body of a PL/pgSQL function; null for a SQL function.
  ///
  /// @throws SqlError 42601 for a syntax error, or 0A000 for an unsupported feature
  public static Step.@Nullable Block block(FunctionDescriptor function) {
    return function.language() == FunctionDescriptor.Language.SQL
        ? null
        : BlockReader.read(function.body(), returns(function));
  }

  public static BlockReader.Returns returns(FunctionDescriptor function) {
    if (function.returnsSet()) {
      return BlockReader.Returns.SET;
    }
    boolean nothing = function.result() == Types.VOID.oid() || function.givesParameters();
    return nothing ? BlockReader.Returns.NOTHING : BlockReader.Returns.VALUE;
  }
}
