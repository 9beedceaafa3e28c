package io.halcyon.raftstorage.engine.read;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.raftstorage.engine.cache.CachedRun;
import io.halcyon.raftstorage.engine.cache.CachedRuns;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Divides a long range, so that several threads can scan it. Cached rows are divided between their
/// runs, because the scan cache serves only whole runs. Other rows are divided by RocksDB's size
/// estimates. A poor division only balances the threads badly.
///
/// Single use, inside the database's gate.
public final class RangeDivider {
  /// A subrange should be one page, since the pages of a subrange are read one after another.
  private static final int SUBRANGE_KEYS_MAX = 64 << 10;

  private static final long SUBRANGE_BYTES_MAX = 1 << 20;

  /// The stored size that counts as one key where rows are not cached.
  private static final int KEY_BYTES = 32;

  /// Limits a division to this many subranges for each thread. The rest of the range is divided
  /// when the scan gets there.
  private static final int ROUNDS_MAX = 8;

  /// The sizes of strata differ by a factor of up to three, which several of them even out.
  private static final int STRATA_PER_SUBRANGE = 4;

  private final Database database;
  private final CachedRuns cachedRuns;
  private final BooleanSupplier isWanted;

  /// @param isWanted is asked once a range is known to be long, before its keys are searched
  public RangeDivider(Database database, CachedRuns cachedRuns, BooleanSupplier isWanted) {
    this.isWanted = isWanted;
    this.database = database;
    this.cachedRuns = cachedRuns;
  }

  /// Returns null if the range is too short for two subranges, or if they are not wanted.
  ///
  /// @param threads at least 2
  /// @param keysMin the fewest keys that are worth a subrange
  public @Nullable RangeDivision divide(byte[] start, byte[] end, int threads, int keysMin) {
    List<CachedRun.Rows> runs =
        cachedRuns.leading(start, end, (long) ROUNDS_MAX * threads * SUBRANGE_KEYS_MAX);
    long bytesMin = (long) keysMin * KEY_BYTES;
    byte[] cachedFrom = runs.isEmpty() ? end : runs.getFirst().start();
    RangeDivision head = bySize(start, cachedFrom, end, threads, bytesMin);
    if (head != null || runs.isEmpty()) {
      return head;
    }
    byte[] cachedTo = runs.getLast().end();
    long keys = runs.stream().mapToLong(CachedRun.Rows::keys).sum();
    List<byte[]> boundaries =
        betweenRuns(runs, keys, subranges(keys, keysMin, SUBRANGE_KEYS_MAX, threads));
    if (boundaries.isEmpty()) {
      return bySize(cachedTo, end, end, threads, bytesMin);
    }
    return isWanted.getAsBoolean()
        ? new RangeDivision(boundaries, bytes(cachedTo, end) < 2 * bytesMin ? null : cachedTo)
        : null;
  }

  /// Returns how many subranges to make of some work: a multiple of the threads, if it suffices.
  private static long subranges(long work, long eachMin, long eachMax, int threads) {
    return Math.min(work / eachMin, threads * Math.ceilDiv(work, threads * eachMax));
  }

  private static List<byte[]> betweenRuns(List<CachedRun.Rows> runs, long keys, long subranges) {
    List<byte[]> boundaries = new ArrayList<>();
    long before = 0;
    for (CachedRun.Rows run : runs) {
      if (before * subranges >= (boundaries.size() + 1) * keys) {
        boundaries.add(run.start());
      }
      before += run.keys();
    }
    return boundaries;
  }

  /// Divides the uncached rows between two keys of a range that reaches to `end`.
  private @Nullable RangeDivision bySize(
      byte[] from, byte[] to, byte[] end, int threads, long bytesMin) {
    long subranges = subranges(bytes(from, to), bytesMin, SUBRANGE_BYTES_MAX, threads);
    if (subranges < 2 || !isWanted.getAsBoolean()) {
      return null;
    }
    int boundariesMax = ROUNDS_MAX * threads;
    List<byte[]> boundaries =
        new BlockSampler(database, Randomness.seeded(0))
            .boundaries(
                from,
                to,
                Math.clamp(STRATA_PER_SUBRANGE * subranges, 1, Integer.MAX_VALUE),
                STRATA_PER_SUBRANGE,
                boundariesMax);
    if (boundaries.size() == boundariesMax) {
      return new RangeDivision(boundaries.subList(0, boundariesMax - 1), boundaries.getLast());
    }
    return boundaries.isEmpty()
        ? null
        : new RangeDivision(boundaries, Arrays.equals(to, end) ? null : to);
  }

  private long bytes(byte[] from, byte[] to) {
    return Arrays.compareUnsigned(from, to) < 0 ? BlockSampler.bytes(database, from, to) : 0;
  }
}
