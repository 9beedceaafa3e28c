package io.halcyon.router.txn.sql;

import io.halcyon.core.key.StoredKey;
import io.halcyon.router.activity.TrafficMeter;
import io.halcyon.router.bulk.BulkAccess;
import io.halcyon.router.bulk.RunningScan;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.BufferedWrites;
import io.halcyon.sql.storage.ReadObserver;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.StorageReads.RangesRequest;
import io.halcyon.sql.storage.WritePage;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Starts the scans of a {@link DistributedTransaction} that the shards evaluate. They bypass the
/// coordinator, once it has recorded their ranges as read. Owned by the session's thread; any
/// thread may call {@link #cancel}.
final class FragmentScans {
  private final TransactionDriver driver;
  private final BulkAccess bulk;
  private final CoordinatedReads reads;
  private final BufferedWrites buffered;
  private final Supplier<@Nullable MessageReservation> reservations;
  private volatile @Nullable RunningScan runningScan;
  private @Nullable TrafficMeter meter;

  FragmentScans(
      TransactionDriver driver,
      BulkAccess bulk,
      CoordinatedReads reads,
      BufferedWrites buffered,
      Supplier<@Nullable MessageReservation> reservations) {
    this.driver = driver;
    this.bulk = bulk;
    this.reads = reads;
    this.buffered = buffered;
    this.reservations = reservations;
  }

  /// Sets the meter that counts later scans.
  void setMeter(TrafficMeter by) {
    meter = by;
  }

  boolean canScan(KeyRange range) {
    ReadObserver observer = reads.observer();
    return observer == null || observer.allowsScanAtShards(range);
  }

  ShardScan start(List<KeyRange> ranges, byte[] fragment, List<WritePage.Write> writes) {
    long first;
    // A read may move the snapshot, and all ranges must have been read at the final one.
    do {
      reads.markRead(ranges.getFirst());
      first = reads.readTimestamp();
      ranges.stream().skip(1).forEach(reads::markRead);
    } while (first != reads.readTimestamp());
    ReadObserver observer = reads.observer();
    if (observer != null) {
      ranges.forEach(observer::onScanAtShards);
    }
    KeyRange firstRange = ranges.getFirst();
    RunningScan scan =
        bulk.scan(
            new BulkAccess.Range(
                firstRange.start(),
                firstRange.toBefore(),
                firstRange.tokens(),
                reads.readTimestamp(),
                driver.metadata().staleMillis() > 0),
            fragment,
            writes,
            meter == null ? new TrafficMeter() : meter,
            reservations,
            driver::isBulk,
            this::push);
    if (!driver.metadata().readOnly()) {
      // A replay compares rows in their order, and sums of floats depend on it.
      scan.useRepeatableOrder();
    }
    runningScan = scan;
    return scan;
  }

  /// Pushes the transactions that have intents on keys.
  private void push(List<byte[]> keys) {
    var _ = reads.peek(keys);
    // The write buffer would answer a point read of an own key, but a range read asks the shard.
    List<KeyRange> own =
        keys.stream()
            .filter(buffered::hasWritten)
            .sorted(Arrays::compareUnsigned)
            .map(key -> new KeyRange(key, Arrays.copyOf(key, key.length + 1), StoredKey.part(key)))
            .toList();
    if (!own.isEmpty()) {
      var _ = reads.scanAll(new RangesRequest(own, own.size(), 1, false));
    }
  }

  /// Cancels the latest scan.
  void cancel() {
    RunningScan scan = runningScan;
    if (scan != null) {
      scan.cancel();
    }
  }
}
