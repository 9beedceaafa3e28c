package io.halcyon.raftstorage.engine.export;

import io.halcyon.raftstorage.engine.format.HistoryEntry;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Iterates over one bucket of history in key order, for an export. For each key it reports the
/// first version superseded after the export's timestamp, and the last deletion between the
/// export's two timestamps. It stops at every key; otherwise each page would iterate to the end of
/// the range.
///
/// Used by one thread.
final class SupersededCursor implements AutoCloseable {
  private final BoundedIterator iterator;
  private final long sinceTs;
  private final long readAt;
  private final byte[] header = new byte[Layout.HISTORY_HEADER];
  private boolean atEntry;
  private boolean valid;
  private byte[] key = new byte[0];
  private @Nullable HistoryEntry later;
  private long deletedAt;

  SupersededCursor(BoundedIterator iterator, long sinceTs, long readAt) {
    this.iterator = iterator;
    this.sinceTs = sinceTs;
    this.readAt = readAt;
  }

  /// Moves to the first key.
  void start() {
    atEntry = iterator.seekToFirst();
    advance();
  }

  boolean valid() {
    return valid;
  }

  byte[] key() {
    return key;
  }

  /// Returns the first version superseded after the export's timestamp, or null if this bucket has
  /// none.
  @Nullable HistoryEntry supersededLater() {
    return later;
  }

  /// Returns the timestamp of the key's last deletion between the two timestamps, or 0 if this
  /// bucket has none.
  long deletedAt() {
    return deletedAt;
  }

  void advance() {
    valid = atEntry;
    if (valid) {
      later = null;
      deletedAt = 0;
      key = Layout.historyUserKey(iterator.keyBuffer(), iterator.keyLength());
      byte[] prefix = Arrays.copyOf(iterator.keyBuffer(), prefixLength());
      do {
        visit();
        atEntry = iterator.next();
      } while (atEntry && samePrefix(prefix));
    }
  }

  /// A key's entries are ordered by superseded timestamp.
  private void visit() {
    long superseded = Layout.historySuperseded(iterator.keyBuffer(), iterator.keyLength());
    if (superseded > readAt) {
      if (later == null) {
        later = new HistoryEntry(superseded, iterator.value());
      }
    } else if (superseded > sinceTs && sinceTs > 0) {
      iterator.value(header);
      if (new HistoryEntry(superseded, header).supersededByDelete()) {
        deletedAt = superseded;
      }
    }
  }

  private int prefixLength() {
    return iterator.keyLength() - Layout.TIMESTAMP_BYTES;
  }

  private boolean samePrefix(byte[] prefix) {
    return prefixLength() == prefix.length
        && Arrays.equals(iterator.keyBuffer(), 0, prefix.length, prefix, 0, prefix.length);
  }

  @Override
  public void close() {
    iterator.close();
  }
}
