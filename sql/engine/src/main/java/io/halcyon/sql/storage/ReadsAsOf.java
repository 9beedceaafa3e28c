package io.halcyon.sql.storage;

import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.encoding.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads that see the transaction's writes as of a command, which the caller has {@linkplain
/// Commands#retain retained}.
///
/// @param skipsRewritten whether a lock skips the rows that this command or a later one has
///   written, as a locking clause does
public record ReadsAsOf(ScanAccess rows, long command, boolean skipsRewritten)
    implements ScanAccess {
  private <R extends @Nullable Object> R read(Supplier<R> read) {
    return rows.commands().readAsOf(command, read);
  }

  private LockedRows locked(List<byte[]> keys, Supplier<LockedRows> request) {
    LockedRows taken = read(request);
    if (!skipsRewritten || !rows.commands().hasWrittenSince(command)) {
      return taken;
    }
    long[] writers = rows.commandsOf(keys);
    List<byte @Nullable []> values = new ArrayList<>(taken.values());
    for (int i = 0; i < writers.length; i++) {
      if (writers[i] >= command) {
        values.set(i, null);
        taken.skipped()[i] = true;
        taken.changed()[i] = false;
      }
    }
    return new LockedRows(values, taken.skipped(), taken.changed(), taken.reinserted());
  }

  @Override
  public List<byte @Nullable []> get(List<byte[]> keys) {
    return read(() -> rows.get(keys));
  }

  @Override
  public List<byte @Nullable []> getEntries(List<byte[]> keys, RowHint hint) {
    return read(() -> rows.getEntries(keys, hint));
  }

  @Override
  public byte @Nullable [] getValidated(byte[] key) {
    return this.<byte @Nullable []>read(() -> rows.getValidated(key));
  }

  @Override
  public List<byte @Nullable []> peek(List<byte[]> keys) {
    return read(() -> rows.peek(keys));
  }

  @Override
  public ScanPage scan(ScanRequest request) {
    return read(() -> rows.scan(request));
  }

  @Override
  public List<RangePart> scanAll(RangesRequest request) {
    return read(() -> rows.scanAll(request));
  }

  @Override
  public WritePage writesIn(KeyRange range, int countMax, long bytesMax) {
    return read(() -> rows.writesIn(range, countMax, bytesMax));
  }

  @Override
  public LockedRows lock(
      List<byte[]> keys, LockStrength strength, LockWait policy, boolean existingOnly) {
    return locked(keys, () -> rows.lock(keys, strength, policy, existingOnly));
  }

  @Override
  public LockedRows lockRows(List<byte[]> keys, RowLock lock) {
    return locked(keys, () -> rows.lockRows(keys, lock));
  }

  @Override
  public LockedRows lockForInsert(List<byte[]> keys, InsertLock kind) {
    return rows.lockForInsert(keys, kind);
  }

  @Override
  public void lockFirst(byte[] key, RowLock lock) {
    rows.lockFirst(key, lock);
  }

  @Override
  public long readTimestamp() {
    return rows.readTimestamp();
  }

  @Override
  public boolean canScanAtShards(KeyRange range) {
    return rows.canScanAtShards(range);
  }

  @Override
  public ShardScan scanAtShards(
      List<KeyRange> ranges, byte[] fragment, List<WritePage.Write> writes) {
    return rows.scanAtShards(ranges, fragment, writes);
  }

  @Override
  public long writeCount() {
    return rows.writeCount();
  }

  @Override
  public boolean hasWritten(byte[] key) {
    return rows.hasWritten(key);
  }

  @Override
  public long[] commandsOf(List<byte[]> keys) {
    return rows.commandsOf(keys);
  }

  @Override
  public Commands commands() {
    return rows.commands();
  }
}
