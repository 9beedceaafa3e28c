package io.halcyon.txn.coordinator;

import io.halcyon.txn.spill.BufferedWrite;
import io.halcyon.txn.spill.SpillConfig;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// Reads spilled writes back in key order, a bounded batch at a time.
final class WriteBatches {
  private final Iterator<BufferedWrite> writes;
  private final SpillConfig config;
  // Set during a read. A failed read has lost writes, so the rest must not be mistaken for the
  // complete set.
  private boolean incomplete;

  WriteBatches(Iterator<BufferedWrite> writes, SpillConfig config) {
    this.writes = writes;
    this.config = config;
  }

  boolean hasNext() {
    if (incomplete) {
      throw new IllegalStateException("spilled writes could not be read");
    }
    return writes.hasNext();
  }

  /// Returns a batch with up to `count` times as many keys, and no more bytes.
  List<BufferedWrite> next(int count) {
    List<BufferedWrite> batch = new ArrayList<>();
    long bytes = 0;
    incomplete = true;
    while (batch.size() < (long) count * config.batchKeys()
        && bytes < config.batchBytes()
        && writes.hasNext()) {
      batch.add(writes.next());
      bytes += batch.getLast().bytes();
    }
    incomplete = false;
    return batch;
  }
}
