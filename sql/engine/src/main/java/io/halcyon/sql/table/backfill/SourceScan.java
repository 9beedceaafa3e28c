package io.halcyon.sql.table.backfill;

import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.fragment.Fragment;
import io.halcyon.sql.fragment.FragmentOutput;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Reads the source rows of a backfill up to a key that is chosen on the way. The shards advance
/// together, so the scan can end after any page without a pass that finds the key first. Immutable.
///
/// @param pageRows the maximum number of rows in a shard's page
public record SourceScan(BackfillRowProcessor processor, int pageRows) {

  /// Returns whether a table has a number of rows or more. The shards count them.
  ///
  /// @param rows the key range of its rows
  public static boolean hasRows(
      ScanAccess snapshot, TableDescriptor table, KeyRange rows, int count) {
    Fragment counting =
        new Fragment(table, IndexDescriptor.PRIMARY, List.of(), List.of(), null, null, count);
    AtomicLong found = new AtomicLong();
    try (ShardScan scan =
        snapshot.scanAtShards(rows.start(), rows.toBefore(), null, counting.toBytes())) {
      scan.onPage(page -> found.addAndGet(page.read()));
      boolean more = true;
      while (more && found.get() < count) {
        more = scan.next() != null;
      }
    }
    return found.get() >= count;
  }

  /// Passes rows to a consumer, in no particular order. Columns that are not needed are NULL. If
  /// rows are only validated, the shards may leave out those that are valid.
  ///
  /// @param snapshot must not have written anything
  /// @param from the first key to read
  /// @param enough asked after each page. Once it is true, about one more page of each shard
  ///   follows
  /// @param onRead takes the number of rows of each page, including those that were left out
  /// @return the key below which all rows were read, and no others; null at the end of the table
  public byte @Nullable [] read(
      ScanAccess snapshot,
      byte[] from,
      BooleanSupplier enough,
      IntConsumer onRead,
      Consumer<Batch> consumer) {
    byte[] tableEnd = processor.rows().toBefore();
    // Only a page without predicates has a limit on the rows that it reads.
    Fragment search = pageRows == Integer.MAX_VALUE ? processor.violationSearch() : null;
    Fragment fragment = search == null ? processor.projection(pageRows) : search;
    AtomicLong read = new AtomicLong();
    byte[] end = null;
    boolean truncated = false;
    try (ShardScan scan = snapshot.scanAtShards(from, tableEnd, null, fragment.toBytes())) {
      if (search == null) {
        scan.sharePages(pageRows, rows -> processor.projection(rows).toBytes());
      }
      scan.onPage(counts -> read.addAndGet(counts.read()));
      for (byte[] page = scan.nextLowest(); page != null; page = scan.nextLowest()) {
        List<byte[]> withOutOfLineValues = new ArrayList<>();
        FragmentOutput.rows(fragment, FragmentOutput.open(page, withOutOfLineValues::add))
            .forEach(rows -> consumer.accept(processor.widened(rows)));
        if (!withOutOfLineValues.isEmpty()) {
          processor.read(snapshot, KeyRange.points(withOutOfLineValues), consumer);
        }
        onRead.accept(Math.toIntExact(read.getAndSet(0)));
        if (!truncated && enough.getAsBoolean()) {
          end = scan.truncate();
          truncated = true;
        }
      }
    }
    return Arrays.equals(end, tableEnd) ? null : end;
  }
}
