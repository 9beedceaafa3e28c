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

  WriteBatches(Iterator<BufferedWrite> writes, SpillConfig config) {
    this.writes = writes;
    this.config = config;
  }

  boolean hasNext() {
    return writes.hasNext();
  }

  List<BufferedWrite> next() {
    List<BufferedWrite> batch = new ArrayList<>();
    long bytes = 0;
    while (batch.size() < config.batchKeys() && bytes < config.batchBytes() && writes.hasNext()) {
      batch.add(writes.next());
      bytes += batch.getLast().bytes();
    }
    return batch;
  }
}
