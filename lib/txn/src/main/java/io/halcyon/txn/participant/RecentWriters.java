package io.halcyon.txn.participant;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Caches the last writer of recently written keys in this term. It is used only to explain
/// conflicts.
final class RecentWriters {
  private static final int OVERHEAD_BYTES = 150;

  private record Written(long at, TxnRef by) {}

  private final Map<Key, Written> writers = new LinkedHashMap<>();
  private final long bytesMax;
  private long bytes;

  RecentWriters(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  void wrote(Key key, long at, TxnRef by) {
    forget(key);
    writers.put(key, new Written(at, by));
    bytes += bytes(key, by);
    while (bytes > bytesMax) {
      forget(writers.keySet().iterator().next());
    }
  }

  private void forget(Key key) {
    Written last = writers.remove(key);
    if (last != null) {
      bytes -= bytes(key, last.by);
    }
  }

  private static int bytes(Key key, TxnRef by) {
    return OVERHEAD_BYTES + key.bytes().length + by.anchor().bytes().length;
  }

  /// Returns the writer of the version at `at`; null if it is not cached.
  @Nullable TxnRef writer(Key key, long at) {
    Written last = writers.get(key);
    return last != null && last.at == at ? last.by : null;
  }
}
