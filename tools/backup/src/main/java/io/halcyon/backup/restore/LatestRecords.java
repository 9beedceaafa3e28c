package io.halcyon.backup.restore;

import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.backup.RecordWriter;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/// Keeps the last record of each key in memory. Not thread-safe.
public final class LatestRecords {
  private static final int ENTRY_BYTES = 80;

  private final Map<byte[], byte[]> records = new TreeMap<>(Arrays::compareUnsigned);
  private long bytes;

  public void put(RecordReader record) {
    RecordWriter copy =
        new RecordWriter(RecordWriter.HEADER_BYTES + record.keyLength() + record.valueLength());
    copy.copy(record);
    byte[] replaced = records.put(record.key(), copy.buffer());
    bytes += copy.size() + (replaced == null ? ENTRY_BYTES + record.keyLength() : -replaced.length);
  }

  /// Returns the approximate memory usage in bytes.
  long bytes() {
    return bytes;
  }

  /// Passes the records to the visitor in key order, then discards them.
  public void drain(RecordVisitor visitor) throws InterruptedException {
    for (byte[] stored : records.values()) {
      RecordReader record = new RecordReader(stored);
      var _ = record.next();
      visitor.visit(record);
    }
    records.clear();
    bytes = 0;
  }
}
