package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.catalog.Lookup3;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.SampleFunctions;
import io.halcyon.sql.type.Collation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `hashtext`, and the {@link SampleFunctions} of `TABLESAMPLE`.
final class HashFunctions {

  private HashFunctions() {}

  static void define(KernelTable table) {
    table.typed(
        "hashtext", types -> (a, _) -> (int) hash(types, (String) Objects.requireNonNull(a[0]), 0));
    table.typed(
        "hashtextextended",
        types ->
            (a, _) ->
                hash(
                    types,
                    (String) Objects.requireNonNull(a[0]),
                    (Long) Objects.requireNonNull(a[1])));
    table.typed(SampleFunctions.HASH.implementation(), types -> (a, _) -> ofKey(types, a));
    table.any(SampleFunctions.THRESHOLD.implementation(), (a, _) -> threshold((Double) a[0]));
    table.any(SampleFunctions.SEED.implementation(), (a, _) -> seed((Double) a[0]));
    table.any(
        SampleFunctions.RANDOM_SEED.implementation(),
        (_, session) -> ByteBuffer.wrap(session.services().inputs().secret(Long.BYTES)).getLong());
  }

  private static long hash(CallTypes types, String text, long seed) {
    Collation collation = types.arguments().getFirst().collation();
    if (collation != null && !collation.deterministic()) {
      throw SqlError.unsupported("hashing text with a nondeterministic collation");
    }
    return Lookup3.hash(text.getBytes(StandardCharsets.UTF_8), seed);
  }

  private static long ofKey(CallTypes types, @Nullable Object[] arguments) {
    ByteSink key = new ByteSink();
    for (int i = 1; i < arguments.length; i++) {
      Object value = arguments[i];
      if (value != null) {
        ValueCodec.writeAny(types.arguments().get(i), value, key);
      }
      key.unsigned(key.length());
    }
    return Lookup3.hash(key.toBytes(), (Long) Objects.requireNonNull(arguments[0]));
  }

  private static long threshold(@Nullable Double percent) {
    if (percent == null) {
      throw new SqlError(
          SqlState.INVALID_TABLESAMPLE_ARGUMENT, "TABLESAMPLE parameter cannot be null");
    }
    if (percent.isNaN() || percent < 0 || percent > 100) {
      throw new SqlError(
          SqlState.INVALID_TABLESAMPLE_ARGUMENT, "sample percentage must be between 0 and 100");
    }
    // The conversion saturates, so 100 percent is the greatest hash.
    return (long) Math.scalb(percent / 100 - 0.5, Long.SIZE);
  }

  private static long seed(@Nullable Double given) {
    if (given == null) {
      throw new SqlError(
          SqlState.INVALID_TABLESAMPLE_REPEAT, "TABLESAMPLE REPEATABLE parameter cannot be null");
    }
    return given == 0 ? 0 : Double.doubleToLongBits(given);
  }
}
