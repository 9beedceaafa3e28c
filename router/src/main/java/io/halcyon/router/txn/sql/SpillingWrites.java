package io.halcyon.router.txn.sql;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.key.StoredKey;
import io.halcyon.router.txn.BlockingTxnClient;
import io.halcyon.router.txn.SpillFiles;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.router.txn.TxnFailures;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.DiskMap;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Passes the writes of a {@link DistributedTransaction} to its coordinator. Reserves memory for
/// each, and has them spilled to disk when they exceed it. Owned by the session's thread.
final class SpillingWrites {
  /// When the router's write buffers are full, a transaction spills early if it has buffered more
  /// than the spill threshold divided by this.
  private static final int EARLY_SPILL_DIVISOR = 32;

  /// At its tenant's limit on memory, it spills early if it has buffered more than this.
  private static final long LIMITED_SPILL_BYTES = 16 << 10;

  private final TransactionDriver driver;
  private final BlockingTxnClient txnClient;
  private final long spillBytes;
  private long writeCount;
  private long unspilledBytes;
  private boolean large;

  SpillingWrites(TransactionDriver driver, BlockingTxnClient txnClient, long spillBytes) {
    this.driver = driver;
    this.txnClient = txnClient;
    this.spillBytes = spillBytes;
  }

  long count() {
    return writeCount;
  }

  /// Returns whether the writes have exceeded their memory.
  boolean isLarge() {
    return large;
  }

  /// Buffers the write of a `Put` or a `Patch`.
  void write(Key key, @Nullable Value value, TxnCommand command) {
    if (driver.metadata().readOnly()) {
      throw new HalcyonException(new Failure.Invalid("the transaction is read-only"));
    }
    int length = value == null ? 0 : value.bytes().length;
    if (length > StoredKey.VALUE_BYTES_MAX) {
      // Check now: a shard would reject the commit, which cannot be abandoned once it has been
      // sent.
      throw new SqlError(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "object is too big to be stored: size %d, maximum size %d"
              .formatted(length, StoredKey.VALUE_BYTES_MAX));
    }
    reserve(TransactionDriver.writeBytes(key, value));
    writeCount++;
    if (command instanceof TxnCommand.Put put) {
      txnClient.write(put);
    } else {
      txnClient.run(command);
    }
  }

  private void reserve(long bytes) {
    if (unspilledBytes > spillBytes) {
      freeMemory();
    }
    Failure full = driver.reserve(bytes);
    long worthSpilling =
        full instanceof Failure.TxnTooLarge
            ? LIMITED_SPILL_BYTES
            : spillBytes / EARLY_SPILL_DIVISOR;
    if (full != null && spillBytes != Long.MAX_VALUE && unspilledBytes > worthSpilling) {
      freeMemory();
      full = driver.reserve(bytes);
    }
    if (full != null) {
      throw new HalcyonException(full);
    }
    unspilledBytes += bytes;
  }

  /// Spills, unless most of the writes have been overwritten.
  private void freeMemory() {
    long reserved = unspilledBytes;
    unspilledBytes = txnClient.callOnStrand(() -> driver.compactWrites(reserved));
    if (unspilledBytes > reserved / 2) {
      spill();
    }
  }

  private void spill() {
    // Two tasks, since an event loop may still run the first.
    if (files().isPresent()) {
      txnClient.runOnStrand(driver::spill);
    }
    unspilledBytes = 0;
    large = true;
  }

  DiskMap diskMap() {
    return new RunDiskMap(
        files().orElseThrow(() -> new HalcyonException(TxnFailures.rolledBack())));
  }

  private Optional<SpillFiles> files() {
    return txnClient.callOnStrand(() -> Optional.ofNullable(driver.files()));
  }
}
