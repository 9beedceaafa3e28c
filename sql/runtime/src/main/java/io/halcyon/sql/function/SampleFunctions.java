package io.halcyon.sql.function;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;

/// The functions to which the binder lowers `TABLESAMPLE`. SQL cannot name them. A row is in the
/// sample if the hash of its key is at most the threshold.
public final class SampleFunctions {
  /// Hashes a seed and the columns of a key. It has an OID, so that shards can evaluate it.
  public static final Function HASH =
      new Function(
          15_099,
          "sample_hash",
          Function.Kind.FUNCTION,
          "sample_hash",
          Types.ANY,
          false,
          false,
          Function.Volatility.IMMUTABLE,
          Types.INT8,
          List.of(Types.INT8, Types.ANY),
          List.of(),
          List.of(),
          List.of(),
          0,
          null);

  /// Converts a percentage to the threshold.
  public static final Function THRESHOLD =
      of("sample_threshold", Function.Volatility.IMMUTABLE, Types.FLOAT4);

  /// Converts the argument of `REPEATABLE` to the seed.
  public static final Function SEED =
      of("sample_seed", Function.Volatility.IMMUTABLE, Types.FLOAT8);

  /// Returns a random seed. Its argument only keeps the clauses of one statement distinct. It
  /// counts as stable because it stands alone in a subquery, which runs once.
  public static final Function RANDOM_SEED =
      of("sample_random_seed", Function.Volatility.STABLE, Types.INT8);

  private SampleFunctions() {}

  private static Function of(String name, Function.Volatility volatility, SqlType argument) {
    return Function.internal(name, name, false, volatility, List.of(argument));
  }
}
