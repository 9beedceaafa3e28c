package io.halcyon.sql.catalog;

import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// Bounds the memory of the decoded tables of all catalogs in this process, by packing those that
/// were decoded first. Tables of past versions count until their turn comes. Thread-safe.
final class DecodedTables {
  private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

  // Guarded by QUEUE.
  private static final Deque<Decoded> QUEUE = new ArrayDeque<>();
  private static long bytes;

  /// Weak, so that the queue keeps no table of a past version.
  private static final class Decoded extends WeakReference<CatalogEntry> {
    private final long bytes;

    Decoded(CatalogEntry entry) {
      super(entry);
      this.bytes = entry.decodedBytes;
    }
  }

  private DecodedTables() {}

  /// Counts a table that has been decoded, and packs others to make room.
  static void add(CatalogEntry entry) {
    synchronized (QUEUE) {
      QUEUE.add(new Decoded(entry));
      bytes += entry.decodedBytes;
    }
    shrinkTo(BYTES_MAX);
  }

  static void shrinkTo(long bytesMax) {
    List<CatalogEntry> evicted = new ArrayList<>();
    synchronized (QUEUE) {
      while (bytes > bytesMax) {
        Decoded oldest = QUEUE.remove();
        bytes -= oldest.bytes;
        CatalogEntry entry = oldest.get();
        if (entry != null) {
          evicted.add(entry);
        }
      }
    }
    evicted.forEach(CatalogEntry::pack);
  }
}
