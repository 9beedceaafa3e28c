package io.halcyon.sql.table.scan;

import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.catalog.ColumnStatistics;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.encoding.BlockLayout;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageReads.RowHint;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads pages of an index with {@linkplain BlockLayout key blocks} from few shards.
///
/// A page is first sought in a *window*: the leading blocks of the range that should fill it, at
/// the density of the keys seen so far. After two short windows, or if the keys are sparse, the
/// rest of the range is read at all shards.
///
/// The windows are adjacent, and the last read looks one entry ahead as a single scan does. So the
/// same keys count as read, and a serializable commit validates the same range.
///
/// Owned by one thread.
final class BlockReader {
  private static final int WINDOWS_MAX = 2;

  /// A window has room for this many standard deviations more entries than the page needs.
  private static final int SPARE_DEVIATIONS = 3;

  private final Function<ScanRequest, ScanPage> scan;
  // The expected number of entries for each value of the key.
  private double density;
  // The expected number of consecutive entries on one shard.
  private int run;
  // The previous page, if it has not been examined yet.
  private List<byte[]> previous = List.of();

  /// @param density the expected number of entries for each value of the key, at most 1
  BlockReader(Function<ScanRequest, ScanPage> scan, double density) {
    this.scan = scan;
    this.density = density;
    this.run = (int) (density * BlockLayout.VALUES);
  }

  /// Estimates the density of a table's key from the narrowest of three buckets of its histogram,
  /// so that a gap does not make dense keys seem sparse. Without a histogram, keys count as dense.
  static double density(TableDescriptor table, @Nullable TableStatistics statistics) {
    ColumnStatistics key =
        statistics == null
            ? null
            : statistics.columns().get(table.primary().parts().getFirst().column());
    if (statistics == null || key == null || key.histogram().size() < 2) {
      return 1;
    }
    int buckets = key.histogram().size() - 1;
    double width = Double.POSITIVE_INFINITY;
    for (int quartile = 1; quartile <= 3; quartile++) {
      int bucket = buckets * quartile / 4;
      if (!(key.histogram().get(bucket) instanceof Number low
          && key.histogram().get(bucket + 1) instanceof Number high)) {
        return 1;
      }
      width = Math.min(width, high.doubleValue() - low.doubleValue());
    }
    return Math.min(1, (double) statistics.rows() / buckets / Math.max(1, width));
  }

  /// Returns the same page as a single {@link StorageReads#scan} of the range.
  ScanPage read(KeyRange range, int limit, boolean reverse, @Nullable RowHint hint) {
    learn(range.blocks());
    ScanPage page = new ScanPage(List.of(), List.of(), false);
    KeyRange rest = range;
    double values = 0;
    long blocksMax = range.blocks().leads() ? BlockLayout.ROUTED_MAX : 0;
    for (int windows = 1; ; windows++) {
      int wanted = limit - page.keys().size();
      long blocks = blocksMax == 0 ? 0 : blocksFor(rest, wanted + 1, reverse);
      KeyRange window = blocks == 0 || blocks > blocksMax ? rest : leading(rest, blocks, reverse);
      // Few blocks may be divided among their shards in any way.
      int together = window.isRouted() ? wanted + 1 : run;
      page = joined(page, scan.apply(new ScanRequest(window, wanted, reverse, hint, together)));
      KeyRange after =
          reverse
              ? rest.between(rest.start(), window.start())
              : rest.between(window.toBefore(), rest.toBefore());
      if (page.more() || after.isEmpty()) {
        previous = page.keys();
        return page;
      }
      values += valuesInFirstBlock(rest, reverse) + (blocks - 1.0) * BlockLayout.VALUES;
      density = Math.min(1, page.keys().size() / Math.max(1, values));
      // An estimate from few entries justifies only a small window.
      blocksMax = windows < WINDOWS_MAX ? Math.min(blocksMax, page.keys().size()) : 0;
      rest = after;
    }
  }

  /// Returns how many leading blocks of a range should hold some entries; 0 if the range has no
  /// bound where the scan begins.
  private long blocksFor(KeyRange range, int entries, boolean reverse) {
    BlockLayout layout = range.blocks();
    if (reverse ? layout.lastBlock(range) == layout.blockMax() : layout.block(range.start()) == 0) {
      return 0;
    }
    double values = (entries + SPARE_DEVIATIONS * Math.sqrt(entries * (1 - density))) / density;
    double beyondFirst = Math.max(0, values - valuesInFirstBlock(range, reverse));
    return (long) Math.ceil(1 + beyondFirst / BlockLayout.VALUES);
  }

  private static int valuesInFirstBlock(KeyRange range, boolean reverse) {
    BlockLayout layout = range.blocks();
    if (!reverse) {
      return BlockLayout.VALUES - layout.offset(range.start());
    }
    byte[] end = range.toBefore();
    return layout.block(end) == layout.lastBlock(range) ? layout.offset(end) : BlockLayout.VALUES;
  }

  /// Returns the part of a range that is in its leading blocks.
  private static KeyRange leading(KeyRange range, long blocks, boolean reverse) {
    BlockLayout layout = range.blocks();
    long first = layout.block(range.start());
    long last = layout.lastBlock(range);
    if (last - first < blocks) {
      return range;
    }
    return reverse
        ? range.between(layout.prefix(range, last - blocks + 1), range.toBefore())
        : range.between(range.start(), layout.prefix(range, first + blocks));
  }

  private static ScanPage joined(ScanPage first, ScanPage second) {
    if (first.keys().isEmpty()) {
      return second;
    }
    List<byte[]> keys = new ArrayList<>(first.keys());
    List<byte[]> values = new ArrayList<>(first.values());
    keys.addAll(second.keys());
    values.addAll(second.values());
    return new ScanPage(keys, values, second.more());
  }

  /// Updates the estimates from the previous page.
  private void learn(BlockLayout layout) {
    if (previous.size() < 2) {
      return;
    }
    int runs = 0;
    byte[] part = null;
    for (byte[] key : previous) {
      byte[] next = StoredKey.part(key);
      runs += Arrays.equals(part, next) ? 0 : 1;
      part = next;
    }
    // The first and the last run may be cut short.
    run =
        runs <= 2 ? BlockLayout.VALUES : Math.min(BlockLayout.VALUES, previous.size() / (runs - 2));
    if (layout.leads()) {
      byte[] first = previous.getFirst();
      byte[] last = previous.getLast();
      double distance =
          (double) (layout.block(last) - layout.block(first)) * BlockLayout.VALUES
              + (layout.offset(last) - layout.offset(first));
      density = Math.min(1, (previous.size() - 1) / Math.max(1, Math.abs(distance)));
    }
    previous = List.of();
  }
}
