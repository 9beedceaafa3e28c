package io.halcyon.sql.storage;

/// Keeps a transaction's per-row state in temporary files.
public interface SpillMaps {
  /// Returns the size in bytes above which per-row state should spill to a [#diskMap]. Returns
  /// `Long.MAX_VALUE` if there is no spill space; the writes are then bounded by memory too.
  long spillBytes();

  /// Creates an empty map. Allowed only if [#spillBytes] reports spill space.
  DiskMap diskMap();
}
