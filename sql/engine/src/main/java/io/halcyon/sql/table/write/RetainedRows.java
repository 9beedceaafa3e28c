package io.halcyon.sql.table.write;

import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.RowsCodec;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.storage.SpillMaps;
import io.halcyon.sql.storage.SpillingMap;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/// Retains modified rows for foreign keys and triggers that need them later. The first rows stay in
/// memory and the rest spill to disk. Owned by the session's thread.
public final class RetainedRows implements AutoCloseable {
  /// The memory overhead of the pending work for a spilled batch.
  private static final int HANDLE_BYTES = 128;

  private final SpillMaps transaction;
  private final DeferredConstraints deferredConstraints;
  private final SpillingMap encoded;
  private long batches;
  private long memoryBytes;
  private long reservedBytes;

  public RetainedRows(SpillMaps transaction, DeferredConstraints deferredConstraints) {
    this.transaction = transaction;
    this.deferredConstraints = deferredConstraints;
    this.encoded = new SpillingMap(transaction);
  }

  /// Retains rows, and returns a supplier of them that is valid until {@link #close}.
  public Supplier<Batch> retain(Batch rows, Supplier<List<SqlType>> columns) {
    long bytes = SizeEstimator.of(rows);
    List<SqlType> types = memoryBytes + bytes > transaction.spillBytes() ? columns.get() : null;
    if (types == null || !types.stream().allMatch(ValueCodec::writes)) {
      accountMemory(bytes);
      return () -> rows;
    }
    accountMemory(HANDLE_BYTES);
    ByteSink sink = new ByteSink();
    RowsCodec.write(rows, types, sink);
    byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(batches++).array();
    encoded.put(key, sink.toBytes());
    return () -> RowsCodec.read(types, new ByteSource(Objects.requireNonNull(encoded.get(key))));
  }

  /// Accounts for per-row state that cannot spill.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53200 if the memory cannot be reserved
  public void accountMemory(long bytes) {
    memoryBytes += bytes;
    if (memoryBytes > transaction.spillBytes()) {
      reservedBytes += deferredConstraints.memory().reserve(bytes);
    }
  }

  /// Discards all rows. The object can be reused afterwards.
  @Override
  public void close() {
    encoded.close();
    if (reservedBytes > 0) {
      deferredConstraints.memory().release(reservedBytes);
    }
    reservedBytes = 0;
    memoryBytes = 0;
  }
}
