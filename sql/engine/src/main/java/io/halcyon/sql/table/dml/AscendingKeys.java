package io.halcyon.sql.table.dml;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/// Gives hidden keys an ascending prefix, so that a scan returns a session's rows in the order of
/// their insertion: `microseconds since 2000 (54 bits) | counter (10 bits) | random (64 bits)`.
/// Only the random bits make the keys of different routers unique.
///
/// Serves one attempt of a transaction, on the session's thread.
final class AscendingKeys {
  private static final int COUNTER_BITS = 10;

  /// The last prefix of this process, which keeps the order if the clock goes back.
  private static final AtomicLong LAST = new AtomicLong();

  private long lastUsed;

  /// Returns rows with the prefixes in their random keys. A replay gets the same prefixes, unless
  /// an earlier statement has now taken higher ones.
  Batch applyTo(Batch rows, int ordinal, SessionContext session) {
    long[] prefixes =
        session
            .services()
            .inputs()
            .next(
                AscendingKeys.class,
                rows.size(),
                old -> old > lastUsed,
                count -> take(count, session));
    lastUsed = prefixes[rows.size() - 1];
    VectorBuilder keys = new VectorBuilder(Types.UUID.physicalType(), rows.size());
    for (int row = 0; row < rows.size(); row++) {
      UUID drawn = (UUID) Objects.requireNonNull(rows.columns().get(ordinal).get(row));
      // The fixed bits of each half meet random bits of the other.
      long random = drawn.getMostSignificantBits() ^ drawn.getLeastSignificantBits();
      keys.add(new UUID(prefixes[row], random));
    }
    List<Vector> columns = new ArrayList<>(rows.columns());
    columns.set(ordinal, keys.build());
    return new Batch(rows.size(), columns);
  }

  private static long[] take(int count, SessionContext session) {
    long floor = session.times().arrivalMicros() << COUNTER_BITS;
    long last = LAST.updateAndGet(before -> Math.max(before, floor) + count);
    return LongStream.rangeClosed(last - count + 1, last).toArray();
  }
}
