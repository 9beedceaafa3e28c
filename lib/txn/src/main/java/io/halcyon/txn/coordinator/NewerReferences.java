package io.halcyon.txn.coordinator;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import java.util.HashMap;
import java.util.Map;

/// The rows that a serializable attempt has locked `KEY_SHARED` and found newer than its snapshot.
///
/// The attempt needs each row's key to exist at its commit timestamp. The lock shows that from the
/// newer version on. A validated read of an older version shows it too, and allows only an earlier
/// timestamp.
final class NewerReferences {
  /// @param snapshot the attempt's snapshot when the lock was first granted
  /// @param version the timestamp of the version that the lock returned
  private record Reference(long snapshot, long version) {}

  private final Map<Key, Reference> references = new HashMap<>(0);

  void add(Key key, long snapshot, long version) {
    references.merge(
        key,
        new Reference(snapshot, version),
        (first, _) -> new Reference(first.snapshot, version));
  }

  /// Returns the lowest commit timestamp at which all the keys are known to exist.
  long minTimestamp(Attempt attempt) {
    long least = 0;
    for (Map.Entry<Key, Reference> each : references.entrySet()) {
      Reference reference = each.getValue();
      if (reference.version > least && !isReadAt(attempt, each.getKey(), reference.snapshot)) {
        least = reference.version;
      }
    }
    return least;
  }

  /// Returns whether a row existed at a snapshot, and the commit validates that version.
  private static boolean isReadAt(Attempt attempt, Key key, long snapshot) {
    Row row = attempt.cachedRow(key);
    return row != null
        && row.version().exists()
        && row.version().timestamp() <= snapshot
        && attempt.reads().covers(key);
  }

  void clear() {
    references.clear();
  }
}
