package io.halcyon.txn.cache;

import io.halcyon.txn.record.Owner;
import org.jspecify.annotations.Nullable;

/// The greatest timestamp of a set of reads, the reader at that timestamp, and the greatest
/// timestamp of all other readers.
record ReadTimestamps(long at, @Nullable Owner reader, long ofOthers) {
  static final ReadTimestamps NONE = new ReadTimestamps(0, null, 0);

  ReadTimestamps merge(long readAt, @Nullable Owner by) {
    if (by != null && by.equals(reader)) {
      return new ReadTimestamps(Math.max(at, readAt), reader, ofOthers);
    }
    return readAt > at
        ? new ReadTimestamps(readAt, by, at)
        : new ReadTimestamps(at, reader, Math.max(ofOthers, readAt));
  }

  ReadTimestamps merge(ReadTimestamps other) {
    return merge(other.at, other.reader).merge(other.ofOthers, null);
  }

  long excluding(Owner writer) {
    return writer.equals(reader) ? ofOthers : at;
  }

  boolean isAtMost(long timestamp, Owner apartFrom) {
    return at <= timestamp || (ofOthers <= timestamp && apartFrom.equals(reader));
  }
}
