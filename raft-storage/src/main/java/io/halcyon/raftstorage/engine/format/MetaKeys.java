package io.halcyon.raftstorage.engine.format;

import java.util.Arrays;

/// Keys of the meta family: `00 | name` for the store's internal records, `01 | name` for the
/// shard's named metadata, `02 | name` for the headers of intent batches.
@SuppressWarnings("MutablePublicArray") // RocksDB takes arrays, and each entry writes APPLIED
public final class MetaKeys {
  /// The applied state, {@link AppliedState}.
  public static final byte[] APPLIED = {0, 'a'};

  /// The garbage collection horizon of this replica, `ts (8)`.
  public static final byte[] HORIZON = {0, 'h'};

  /// The deduplication horizon, before which records of requests may have been dropped, `millis
  /// (8)`.
  public static final byte[] FORGOTTEN = {0, 'f'};

  /// The bucket before which this replica has dropped outcomes, `bucket (4)`.
  public static final byte[] OUTCOMES_DROPPED = {0, 'o'};

  /// The last split entry, {@link SplitPoint}.
  public static final byte[] SPLIT = {0, 's'};

  /// The last erasure for which this store's files were rewritten, `generation (8)`.
  public static final byte[] PURGED = {0, 'p'};

  /// How far this replica has purged the records of discarded tokens.
  public static final byte[] PURGE_PROGRESS = {0, 'd'};

  private static final byte NAMED = 1;

  /// The first byte of the key of an intent batch's header.
  public static final byte BATCH = 2;

  private MetaKeys() {}

  /// Returns whether a record was written through the log, and so is the same on every replica.
  public static boolean isReplicated(byte[] key) {
    return key[0] == NAMED || key[0] == BATCH || Arrays.equals(key, FORGOTTEN);
  }

  public static byte[] named(byte[] name) {
    return prefixed(NAMED, name);
  }

  public static byte[] batch(byte[] name) {
    return prefixed(BATCH, name);
  }

  private static byte[] prefixed(byte prefix, byte[] name) {
    byte[] key = new byte[name.length + 1];
    key[0] = prefix;
    System.arraycopy(name, 0, key, 1, name.length);
    return key;
  }
}
