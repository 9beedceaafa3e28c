package io.halcyon.router.bulk;

import com.google.protobuf.ByteString;
import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.proto.internal.v1.ShardFragmentResponse;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Sizes the pages of a scan that holds a page of each shard. The shards share the memory and the
/// rows of {@link #SHARDS_MAX} full pages, or of fewer if other scans have filled the pool. A
/// fragment limits rows, not bytes, so the limit follows the width of the latest rows. Not
/// thread-safe.
final class PageSizer {
  static final int SHARDS_MAX = 32;

  /// The size at which a shard ends a page.
  private static final int FULL_PAGE_BYTES = 512 << 10;

  /// A scan gets this many full pages even from a full pool, so that none waits for another.
  private static final int FULL_PAGES_MIN = 2;

  /// The weight that the earlier pages keep in the width of a row.
  private static final double DECAY = 31 / 32.0;

  private static final int READ_AHEAD_MAX = 32;

  private final int shards;
  private final int fullPages;
  private final int shareBytes;
  private final int rowsMax;
  private final IntFunction<byte[]> fragments;
  private double recentRows;
  private double recentBytes;
  private int rows;
  private ByteString fragment;

  private PageSizer(int shards, int fullPages, int pageRows, IntFunction<byte[]> fragments) {
    this.shards = shards;
    this.fullPages = fullPages;
    this.shareBytes = share(FULL_PAGE_BYTES);
    this.rowsMax = share(pageRows);
    this.fragments = fragments;
    this.rows = rowsMax;
    this.fragment = ByteString.copyFrom(fragments.apply(rows));
  }

  /// Reserves the most that a scan will hold. Returns null if that is a full page of each shard.
  /// See {@link io.halcyon.sql.storage.ShardScan#sharePages}.
  static @Nullable PageSizer reserve(
      MemoryReservation memory, int shards, int pageRows, IntFunction<byte[]> fragments) {
    int fullPages = SHARDS_MAX;
    while (!memory.tryResize(heldBytesMax(shards, fullPages), sharedBytesMax(FULL_PAGES_MIN))) {
      fullPages /= 2;
    }
    return shards > fullPages ? new PageSizer(shards, fullPages, pageRows, fragments) : null;
  }

  private static long heldBytesMax(int shards, int fullPages) {
    return shards > fullPages ? sharedBytesMax(fullPages) : (long) shards * FULL_PAGE_BYTES;
  }

  /// Returns the most that {@link #admit} accepts, unless single rows exceed their share.
  private static long sharedBytesMax(int fullPages) {
    return anySizeBytes(fullPages) + 2L * fullPages * FULL_PAGE_BYTES;
  }

  /// Up to this total, pages may be of any size, so a few wide rows cost no second request.
  private static long anySizeBytes(int fullPages) {
    return 3L * fullPages * FULL_PAGE_BYTES / 2;
  }

  private int share(int ofFullPage) {
    return (int) Math.max(1, (long) ofFullPage * fullPages / shards);
  }

  /// Returns the fragment for the next request.
  ByteString fragment() {
    return fragment;
  }

  /// Returns how many pages to request before they are due. Together they are about one full page,
  /// so the round trips of small pages do not slow the scan.
  int readAhead() {
    return Math.min(READ_AHEAD_MAX, shards / fullPages - 1);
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
        heldBytes + bytes <= anySizeBytes(fullPages)
            || bytes <= 2 * shareBytes
            || page.getRowsRead() == 1;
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
