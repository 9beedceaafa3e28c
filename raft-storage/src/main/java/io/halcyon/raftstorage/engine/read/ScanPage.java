package io.halcyon.raftstorage.engine.read;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One page of a scan.
///
/// @param items in the order of the scan
/// @param resumeKey null when the range is exhausted. Otherwise the `start` of the next page in a
///   forward scan, and its `end` in a reverse scan
/// @param skipped the number of skipped versions and keys: newer than the read, superseded, expired
///   or not owned
/// @param shown the greatest timestamp that the page depends on, over its items, expired versions
///   and deletions. For deletions it uses an upper bound that is not above the read timestamp
public record ScanPage(List<Item> items, byte @Nullable [] resumeKey, long skipped, long shown) {
  // Not compact: javac drops the annotation of an array parameter of a compact constructor.
  public ScanPage(List<Item> items, byte @Nullable [] resumeKey, long skipped, long shown) {
    this.items = List.copyOf(items);
    this.resumeKey = resumeKey;
    this.skipped = skipped;
    this.shown = shown;
  }

  /// @param value empty in a keys-only scan
  public record Item(byte[] key, long timestamp, long expiresAtMillis, byte[] value) {}
}
