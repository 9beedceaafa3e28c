package io.halcyon.raftstorage.engine;

import java.util.Arrays;

/// Keys of the meta family: `00 | name` for the store's internal records, `01 | name` for the
/// shard's named metadata.
final class MetaKeys {
  /// The applied state, {@link AppliedState}.
  static final byte[] APPLIED = {0, 'a'};

  /// The garbage collection horizon of this replica, `ts (8)`.
  static final byte[] HORIZON = {0, 'h'};

  /// The deduplication horizon, before which records of requests may have been dropped, `millis
  /// (8)`.
  static final byte[] FORGOTTEN = {0, 'f'};

  /// The bucket before which this replica has dropped outcomes, `bucket (4)`.
  static final byte[] OUTCOMES_DROPPED = {0, 'o'};

  /// The last split entry, {@link SplitPoint}.
  static final byte[] SPLIT = {0, 's'};

  /// The last erasure for which this store's files were rewritten, `generation (8)`.
  static final byte[] PURGED = {0, 'p'};

  private static final byte NAMED = 1;

  private MetaKeys() {}

  /// Returns whether a record was written through the log, and so is the same on every replica.
  static boolean isReplicated(byte[] key) {
    return key[0] == NAMED || Arrays.equals(key, FORGOTTEN);
  }

  static byte[] named(byte[] name) {
    byte[] key = new byte[name.length + 1];
    key[0] = NAMED;
    System.arraycopy(name, 0, key, 1, name.length);
    return key;
  }
}
