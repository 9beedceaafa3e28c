package io.halcyon.node.replica.command;

import io.halcyon.raftstorage.engine.read.Version;
import io.halcyon.txn.record.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The view of the keys for the entry that is being evaluated: the entry's own writes on top of the
/// store.
///
/// Used by one thread at a time.
public final class Overlay {
  private final Function<byte[], @Nullable Version> newest;
  private final Map<Key, Slot> written = new HashMap<>();

  private Map<Key, Slot> prefetched = Map.of();

  /// @param version null if the key is absent
  public record Slot(@Nullable Version version) {}

  /// @param newest reads a key's newest stored version, expired or not
  public Overlay(Function<byte[], @Nullable Version> newest) {
    this.newest = newest;
  }

  /// Sets the prefetched versions of the next write's keys.
  public void prefetched(Map<Key, Slot> versions) {
    prefetched = versions;
  }

  public boolean wrote(byte[] key) {
    return written.containsKey(new Key(key));
  }

  /// Returns the key's version at `timestamp`; null if it is absent, deleted or expired.
  @Nullable Version current(byte[] key, long timestamp) {
    Version version = stored(key);
    return version == null || Expiry.expired(version.expiresAtMillis(), timestamp) ? null : version;
  }

  /// Returns the key's version, expired or not; null if it is absent or deleted.
  @Nullable Version stored(byte[] key) {
    Key name = new Key(key);
    Slot slot = written.getOrDefault(name, prefetched.get(name));
    return slot == null ? newest.apply(key) : slot.version();
  }

  void put(byte[] key, long timestamp, long expiresAtMillis, byte[] value) {
    written.put(new Key(key), new Slot(new Version(timestamp, expiresAtMillis, value)));
  }

  void delete(byte[] key) {
    written.put(new Key(key), new Slot(null));
  }
}
