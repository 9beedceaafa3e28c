package io.halcyon.sql.settings;

import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.sql.memory.PreparedMemory;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Accounts for a session's settings, and the copies that its savepoints retain, in the memory pool
/// that all sessions share. Each assignment raises an upper bound as if nothing were freed. The
/// actual size is measured only when that bound exceeds the reservation. Owned by the session's
/// thread.
public final class SettingMemory {
  /// The allowance that needs no reservation. Few sessions exceed it.
  private static final long FREE_BYTES = 32 << 10;

  private static final int ENTRY_BYTES = 40;
  private static final int TEXT_BYTES = 48;

  private final LongSupplier count;
  private @Nullable PreparedMemory memory;
  private @Nullable MemoryReservation reservation;
  private long upperBoundBytes;

  /// @param count measures the current size in bytes
  SettingMemory(LongSupplier count) {
    this.count = count;
  }

  /// Returns the size in bytes of several maps of settings. Shared objects count once.
  static long of(Stream<Map<String, String>> maps) {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    long bytes = 0;
    for (Map<String, String> map : maps.filter(seen::add).toList()) {
      bytes += entryBytes(map.size());
      for (Map.Entry<String, String> each : map.entrySet()) {
        bytes += seen.add(each.getKey()) ? of(each.getKey()) : 0;
        bytes += seen.add(each.getValue()) ? of(each.getValue()) : 0;
      }
    }
    return bytes;
  }

  static long of(String text) {
    return TEXT_BYTES + 2L * text.length();
  }

  /// Returns the size in bytes of `count` map entries, without their names and values.
  static long entryBytes(int count) {
    return (long) ENTRY_BYTES * count;
  }

  /// Starts reserving memory from the shared pool.
  ///
  /// @throws SqlError 53200 if the pool cannot hold the current settings
  public void reserveFrom(PreparedMemory shared) {
    memory = shared;
    reservation = shared.newReservation();
    recount(0);
  }

  /// Must be called before the settings grow by up to `bytes`.
  ///
  /// @throws SqlError 53200 if the pool is exhausted
  void grow(long bytes) {
    if (upperBoundBytes + bytes <= FREE_BYTES + reserved()) {
      upperBoundBytes += bytes;
    } else {
      recount(bytes);
    }
  }

  /// Releases the part of the reservation that is no longer needed.
  void shrink() {
    if (reserved() > 0) {
      upperBoundBytes = count.getAsLong();
      reserve(Math.min(reserved(), reservationFor(upperBoundBytes)));
    }
  }

  private void recount(long more) {
    long bytes = count.getAsLong() + more;
    reserve(reservationFor(bytes));
    upperBoundBytes = bytes;
  }

  /// Adds a quarter as headroom, so that measuring takes amortized constant time per byte set.
  private static long reservationFor(long bytes) {
    return Math.max(0, bytes + bytes / 4 - FREE_BYTES);
  }

  private long reserved() {
    return reservation == null ? 0 : reservation.bytes();
  }

  private void reserve(long bytes) {
    if (memory != null && reservation != null) {
      memory.resize(reservation, bytes, PreparedMemory.Use.SETTINGS);
    }
  }

  /// Releases the whole reservation.
  public void close() {
    reserve(0);
    memory = null;
  }
}
