package io.halcyon.sql.table.backfill;

import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.fragment.Fragment;
import io.halcyon.sql.fragment.FragmentOutput;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the source rows of a backfill up to a key that is chosen on the way. The shards advance
/// together, so the scan can end after any page without a pass that finds the key first. Immutable.
///
/// @param pageRows the maximum number of rows in a shard's page
public record SourceScan(BackfillRowProcessor processor, int pageRows) {

  /// Passes rows to a consumer, in no particular order. Columns that are not needed are NULL.
  ///
  /// @param snapshot must not have written anything
  /// @param from the first key to read
  /// @param enough asked after each page. Once it is true, about one more page of each shard
  ///   follows
  /// @return the key below which all rows were read, and no others; null at the end of the table
  public byte @Nullable [] read(
      ScanAccess snapshot, byte[] from, BooleanSupplier enough, Consumer<Batch> consumer) {
    byte[] tableEnd = processor.rows().toBefore();
    Fragment fragment = processor.projection(pageRows);
    byte[] end = null;
    boolean truncated = false;
    try (ShardScan scan = snapshot.scanAtShards(from, tableEnd, null, fragment.toBytes())) {
      scan.sharePages(pageRows, rows -> processor.projection(rows).toBytes());
      for (byte[] page = scan.nextLowest(); page != null; page = scan.nextLowest()) {
        List<byte[]> withOutOfLineValues = new ArrayList<>();
        FragmentOutput.rows(fragment, FragmentOutput.open(page, withOutOfLineValues::add))
            .forEach(rows -> consumer.accept(processor.widened(rows)));
        if (!withOutOfLineValues.isEmpty()) {
          processor.read(snapshot, KeyRange.points(withOutOfLineValues), consumer);
        }
        if (!truncated && enough.getAsBoolean()) {
          end = scan.truncate();
          truncated = true;
        }
      }
    }
    return Arrays.equals(end, tableEnd) ? null : end;
  }
}
