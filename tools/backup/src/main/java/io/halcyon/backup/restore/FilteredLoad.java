package io.halcyon.backup.restore;

import io.halcyon.backup.parts.Pace;
import io.halcyon.backup.rpc.Loads;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.backup.RecordWriter;

/// Loads the records that a filter selects, which must have distinct keys. Used by one thread.
final class FilteredLoad implements AutoCloseable {
  private static final int BLOCK_BYTES = 64 << 10;

  private final Loads.Load load;
  private final RestoreFilter filter;
  private final Pace pace;
  private final RecordWriter block = new RecordWriter(2 * BLOCK_BYTES);
  private long records;
  private long bytes;

  FilteredLoad(Loads.Load load, RestoreFilter filter, Pace pace) {
    this.load = load;
    this.filter = filter;
    this.pace = pace;
  }

  void add(RecordReader record) throws InterruptedException {
    var _ = filter.copy(record, block);
    records++;
    bytes += RecordWriter.HEADER_BYTES + record.keyLength() + record.valueLength();
    if (bytes >= BLOCK_BYTES) {
      flush();
    }
  }

  private void flush() throws InterruptedException {
    for (var record = new RecordReader(block.buffer(), 0, block.size()); record.next(); ) {
      load.add(record);
    }
    block.clear();
    pace.advance(records, bytes);
    records = 0;
    bytes = 0;
  }

  /// Waits until everything is committed; returns how many records were written.
  long finish() throws InterruptedException {
    flush();
    return load.finish();
  }

  @Override
  public void close() {
    load.close();
  }
}
