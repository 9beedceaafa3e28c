package io.halcyon.txn.cache;

import io.halcyon.txn.record.Owner;
import org.jspecify.annotations.Nullable;

/// The greatest timestamp of a set of reads, the reader at that timestamp, and the greatest
/// timestamp of all other readers.
record Latest(long at, @Nullable Owner reader, long ofOthers) {
  static final Latest NONE = new Latest(0, null, 0);

  Latest and(long readAt, @Nullable Owner by) {
    if (by != null && by.equals(reader)) {
      return new Latest(Math.max(at, readAt), reader, ofOthers);
    }
    return readAt > at
        ? new Latest(readAt, by, at)
        : new Latest(at, reader, Math.max(ofOthers, readAt));
  }

  Latest and(Latest other) {
    return and(other.at, other.reader).and(other.ofOthers, null);
  }

  long apartFrom(Owner writer) {
    return writer.equals(reader) ? ofOthers : at;
  }

  boolean isAtMost(long timestamp, Owner apartFrom) {
    return at <= timestamp || (ofOthers <= timestamp && apartFrom.equals(reader));
  }
}
