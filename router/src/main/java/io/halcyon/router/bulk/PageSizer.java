package io.halcyon.router.bulk;

import com.google.protobuf.ByteString;
import io.halcyon.proto.internal.v1.ShardFragmentResponse;
import java.util.function.IntFunction;

/// Sizes the pages of a scan that holds a page of each shard. Beyond {@link #SHARDS_MAX} shards,
/// they share the memory and the rows of that many full pages. A fragment limits rows, not bytes,
/// so the limit follows the width of the latest rows. Not thread-safe.
final class PageSizer {
  static final int SHARDS_MAX = 32;

  /// The size at which a shard ends a page.
  private static final int FULL_PAGE_BYTES = 512 << 10;

  /// Up to this total, pages may be of any size, so a few wide rows cost no second request.
  private static final long HELD_BYTES = 3L * SHARDS_MAX * FULL_PAGE_BYTES / 2;

  /// The weight that the earlier pages keep in the width of a row.
  private static final double DECAY = 31 / 32.0;

  private static final int READ_AHEAD_MAX = 32;

  private final int shards;
  private final int shareBytes;
  private final int rowsMax;
  private final IntFunction<byte[]> fragments;
  private double recentRows;
  private double recentBytes;
  private int rows;
  private ByteString fragment;

  /// See {@link io.halcyon.sql.storage.ShardScan#sharePages}.
  PageSizer(int shards, int pageRows, IntFunction<byte[]> fragments) {
    this.shards = shards;
    this.shareBytes = share(FULL_PAGE_BYTES);
    this.rowsMax = share(pageRows);
    this.fragments = fragments;
    this.rows = rowsMax;
    this.fragment = ByteString.copyFrom(fragments.apply(rows));
  }

  /// Returns whether the pages of that many shards must be smaller than full ones.
  static boolean isNeeded(int shards) {
    return shards > SHARDS_MAX;
  }

  private int share(int ofFullPage) {
    return (int) Math.max(1, (long) ofFullPage * SHARDS_MAX / shards);
  }

  /// Returns the fragment for the next request.
  ByteString fragment() {
    return fragment;
  }

  /// Returns how many pages to request before they are due. Together they are about one full page,
  /// so the round trips of small pages do not slow the scan.
  int readAhead() {
    return Math.min(READ_AHEAD_MAX, shards / SHARDS_MAX - 1);
  }

  /// Learns the width of a page's rows. Returns false if the page is too large to hold, and must be
  /// requested again with fewer rows.
  ///
  /// @param heldBytes the size of the pages that are held already
  boolean admit(ShardFragmentResponse page, long heldBytes) {
    int bytes = page.getOutput().size();
    if (page.getRowsRead() == 0) {
      return true;
    }
    boolean admitted =
        heldBytes + bytes <= HELD_BYTES || bytes <= 2 * shareBytes || page.getRowsRead() == 1;
    double kept = admitted ? DECAY : 0;
    recentRows = kept * recentRows + page.getRowsRead();
    recentBytes = kept * recentBytes + bytes;
    int fitting = Math.clamp((long) (shareBytes * recentRows / (1 + recentBytes)), 1, rowsMax);
    // Small changes are not worth encoding the fragment again.
    if (Math.abs(fitting - rows) > rows / 4) {
      rows = fitting;
      fragment = ByteString.copyFrom(fragments.apply(rows));
    }
    return admitted;
  }
}
