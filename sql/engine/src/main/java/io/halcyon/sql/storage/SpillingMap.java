package io.halcyon.sql.storage;

import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A sorted map that spills its entries to a transaction's [DiskMap] when it grows large. Owned by
/// the session's thread.
public final class SpillingMap implements AutoCloseable {
  private static final int ENTRY_BYTES = 64;
  private static final byte[] NOTHING = new byte[0];

  private final SpillMaps transaction;
  private final NavigableMap<byte[], byte[]> recent = new TreeMap<>(Arrays::compareUnsigned);
  private long recentBytes;
  private @Nullable DiskMap spilled;

  public SpillingMap(SpillMaps transaction) {
    this.transaction = transaction;
  }

  public void put(byte[] key, byte[] value) {
    recent.put(key, value);
    recentBytes += (long) key.length + value.length;
    if (recentBytes + (long) ENTRY_BYTES * recent.size() > transaction.spillBytes()) {
      spilled = spilled == null ? transaction.diskMap() : spilled;
      spilled.putAll(recent);
      recent.clear();
      recentBytes = 0;
    }
  }

  /// Adds a key as to a set; returns false if it was already present.
  public boolean add(byte[] key) {
    boolean absent = !contains(key);
    if (absent) {
      put(key, NOTHING);
    }
    return absent;
  }

  public byte @Nullable [] get(byte[] key) {
    byte[] value = recent.get(key);
    return value != null || spilled == null ? value : spilled.get(key);
  }

  public boolean contains(byte[] key) {
    return get(key) != null;
  }

  /// Removes all entries. The map can be used again.
  @Override
  public void close() {
    recent.clear();
    recentBytes = 0;
    if (spilled != null) {
      spilled.close();
      spilled = null;
    }
  }
}
