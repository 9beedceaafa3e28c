package io.halcyon.router.txn.sql;

import io.halcyon.core.command.Command;
import io.halcyon.core.command.VersionLog;
import io.halcyon.sql.storage.DiskMap;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.spill.BufferedWrite;
import io.halcyon.txn.spill.SpillConfig;
import io.halcyon.txn.spill.SpillStore;
import io.halcyon.txn.spill.SpilledWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// A [DiskMap] in the sorted runs that also hold spilled writes.
final class RunDiskMap implements DiskMap {
  private final SpilledWrites runs;

  RunDiskMap(SpillStore store) {
    this.runs = new SpilledWrites(store, SpillConfig.DEFAULT);
  }

  @Override
  public void putAll(SortedMap<byte[], byte[]> entries) {
    runs.add(writes(entries), new VersionLog<Key>());
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    BufferedWrite write = runs.last(new Key(key), Command.LATEST);
    return write == null ? null : value(write);
  }

  @Override
  public void close() {
    runs.rollbackTo(0);
  }

  private static List<BufferedWrite> writes(SortedMap<byte[], byte[]> entries) {
    List<BufferedWrite> writes = new ArrayList<>();
    entries.forEach((key, value) ->
        writes.add(new BufferedWrite(new Key(key), new Value(value, 0), 0, false, 0, null)));
    return writes;
  }

  private static byte[] value(BufferedWrite write) {
    return Objects.requireNonNull(write.value()).bytes();
  }
}
