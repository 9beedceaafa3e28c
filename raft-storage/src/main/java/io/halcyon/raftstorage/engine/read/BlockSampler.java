package io.halcyon.raftstorage.engine.read;

import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.RangeSizes;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Draws a stratified sample of the newest keys of a range, in blocks of about the size of
/// RocksDB's. It reads only the drawn blocks, however long the range is.
///
/// It bisects the key space, guided by RocksDB's size estimates, which come from indexes. A range
/// with several draws shares them between its halves. A range with one draw continues in a random
/// half, with a probability that follows its size. The estimates include deleted and overwritten
/// keys and depend on compression, but the probabilities are known exactly, so weighted sums are
/// unbiased (Horvitz and Thompson 1952).
///
/// Single use, inside the database's gate.
public final class BlockSampler {
  /// A half must be this large. A smaller one may have many more keys than its estimate suggests,
  /// because files are measured in whole blocks.
  private static final long HALF_BYTES_MIN = 2 << 10;

  /// The size that a record in a memtable counts for.
  private static final int MEMTABLE_RECORD_BYTES = 32;

  /// After this many midpoints that split nothing, the search looks at real keys. They reveal a
  /// long common prefix, or a single block.
  private static final int MIDPOINTS_PER_SEEK = 12;

  private static final int MIDPOINTS_MAX = 1_024;

  /// Limit the reading of one block, which far exceeds any that the estimates can isolate.
  private static final int KEYS_MAX = 16_384;

  private static final int TOMBSTONES_MAX = 16_384;

  private static final int FOLLOWING_MAX = 32;
  private static final int FOLLOWING_TOMBSTONES_MAX = 256;

  private static final byte[] NO_BYTES = new byte[0];

  private record Bounds(byte[] low, byte[] high) {}

  /// @param search the part of `keys` that has nearly all of its size
  /// @param inMemtables false if memtables are known to have none of its keys
  private record Stratum(
      Bounds keys, Bounds search, boolean inMemtables, int draws, double weight) {}

  private record Size(long bytes, boolean inMemtables) {}

  private final Database database;
  private final RandomGenerator random;
  private final Deque<Stratum> pending = new ArrayDeque<>();

  public BlockSampler(Database database, RandomGenerator random) {
    this.database = database;
    this.random = random;
  }

  /// Passes at most `draws` blocks to the consumer, in key order.
  public void sample(byte[] start, byte[] end, int draws, Consumer<KeyBlock> consumer) {
    Bounds all = new Bounds(start, end);
    pending.push(new Stratum(all, all, true, draws, 1));
    while (!pending.isEmpty()) {
      Stratum stratum = pending.pop();
      if (!trySplit(stratum)) {
        consumer.accept(read(stratum, end));
      }
    }
  }

  /// Divides a range into strata of about equal size, and returns the first key after each `step`
  /// of them: at most `countMax` ascending keys, all above `start`. It reads no other strata.
  List<byte[]> boundaries(byte[] start, byte[] end, int strata, int step, int countMax) {
    Bounds all = new Bounds(start, end);
    pending.push(new Stratum(all, all, true, strata, 1));
    List<byte[]> found = new ArrayList<>();
    long passed = 0;
    while (!pending.isEmpty() && found.size() < countMax) {
      Stratum stratum = pending.pop();
      if (passed >= step) {
        List<byte[]> first = leading(stratum.keys, 1);
        found.addAll(first);
        passed = first.isEmpty() ? passed : 0;
      }
      if (passed + stratum.draws <= step || stratum.draws == 1 || !trySplit(stratum)) {
        passed += stratum.draws;
      }
    }
    return found;
  }

  /// Returns the estimated size of a range.
  static long bytes(Database database, byte[] start, byte[] end) {
    return size(database, start, end, true).bytes;
  }

  private boolean trySplit(Stratum whole) {
    Bounds search = whole.search;
    // A side that is too small for a draw of its own here may deserve one further down.
    Bounds inherited = search;
    boolean droppedLittle = true;
    for (int tried = 1; tried <= MIDPOINTS_MAX; tried++) {
      byte[] middle = midpoint(search);
      if (middle == null) {
        return false;
      }
      Size left = size(database, whole.keys.low, middle, whole.inMemtables);
      Size right = size(database, middle, whole.keys.high, whole.inMemtables);
      long total = left.bytes + right.bytes;
      long least = Math.max(HALF_BYTES_MIN, whole.draws == 1 ? 0 : total / (2L * whole.draws));
      if (left.bytes >= least && right.bytes >= least) {
        split(whole, inherited, middle, left, right);
        return true;
      }
      if (total < 2 * HALF_BYTES_MIN) {
        return false;
      }
      search =
          left.bytes < least ? new Bounds(middle, search.high) : new Bounds(search.low, middle);
      if (tried % MIDPOINTS_PER_SEEK == 0) {
        search = tightened(search);
      }
      droppedLittle &= Math.min(left.bytes, right.bytes) < HALF_BYTES_MIN;
      inherited = droppedLittle ? search : inherited;
    }
    return false;
  }

  private void split(Stratum whole, Bounds search, byte[] middle, Size left, Size right) {
    double share = (double) left.bytes / (left.bytes + right.bytes);
    boolean single = whole.draws == 1;
    int leftDraws =
        single
            ? (random.nextDouble() < share ? 1 : 0)
            : Math.clamp(Math.round(share * whole.draws), 1, whole.draws - 1);
    if (leftDraws < whole.draws) {
      pending.push(
          new Stratum(
              new Bounds(middle, whole.keys.high),
              new Bounds(middle, search.high),
              right.inMemtables,
              whole.draws - leftDraws,
              single ? whole.weight / (1 - share) : whole.weight));
    }
    if (leftDraws > 0) {
      pending.push(
          new Stratum(
              new Bounds(whole.keys.low, middle),
              new Bounds(search.low, middle),
              left.inMemtables,
              leftDraws,
              single ? whole.weight / share : whole.weight));
    }
  }

  private static Size size(Database database, byte[] start, byte[] end, boolean inMemtables) {
    long records = inMemtables ? RangeSizes.recordsInMemtables(database, start, end) : 0;
    return new Size(
        records * MEMTABLE_RECORD_BYTES + RangeSizes.bytesInFiles(database, start, end),
        records > 0);
  }

  /// Returns the first and the last key within bounds, as far as tombstones do not hide them.
  private Bounds tightened(Bounds bounds) {
    try (BoundedIterator iterator = open(bounds, TOMBSTONES_MAX)) {
      if (!iterator.seekToFirst()) {
        return iterator.hasGivenUp() ? bounds : new Bounds(bounds.low, bounds.low);
      }
      byte[] first = iterator.key();
      return new Bounds(first, iterator.seekToLast() ? iterator.key() : bounds.high);
    }
  }

  private KeyBlock read(Stratum block, byte[] end) {
    List<byte[]> keys = new ArrayList<>();
    long bytes = 0;
    try (BoundedIterator iterator = open(block.keys, TOMBSTONES_MAX)) {
      for (boolean found = iterator.seekToFirst();
          found && keys.size() < KEYS_MAX;
          found = iterator.next()) {
        keys.add(iterator.key());
        bytes += iterator.keyLength() + iterator.value(NO_BYTES) - Layout.NEWEST_HEADER;
      }
    }
    int wanted = Math.min(keys.size() - 1, FOLLOWING_MAX);
    List<byte[]> following =
        wanted > 0 ? leading(new Bounds(block.keys.high, end), wanted) : List.of();
    return new KeyBlock(keys, following, bytes, block.weight);
  }

  private List<byte[]> leading(Bounds bounds, int count) {
    List<byte[]> keys = new ArrayList<>();
    try (BoundedIterator iterator = open(bounds, FOLLOWING_TOMBSTONES_MAX)) {
      while (keys.size() < count && (keys.isEmpty() ? iterator.seekToFirst() : iterator.next())) {
        keys.add(iterator.key());
      }
    }
    return keys;
  }

  private BoundedIterator open(Bounds bounds, int tombstonesMax) {
    return BoundedIterator.skippingAtMost(
        tombstonesMax, database, ColumnFamily.NEWEST, bounds.low, bounds.high);
  }

  /// Returns the key halfway between two others, which are read as binary fractions; null if there
  /// is none.
  private static byte @Nullable [] midpoint(Bounds bounds) {
    int length = Math.max(bounds.low.length, bounds.high.length) + 1;
    byte[] mean =
        new BigInteger(1, Arrays.copyOf(bounds.low, length))
            .add(new BigInteger(1, Arrays.copyOf(bounds.high, length)))
            .shiftRight(1)
            // Keeps leading zeros in the array.
            .setBit(Byte.SIZE * length)
            .toByteArray();
    int end = mean.length;
    while (end > 1 && mean[end - 1] == 0) {
      end--;
    }
    byte[] middle = Arrays.copyOfRange(mean, 1, end);
    return Arrays.compareUnsigned(bounds.low, middle) < 0
            && Arrays.compareUnsigned(middle, bounds.high) < 0
        ? middle
        : null;
  }
}
