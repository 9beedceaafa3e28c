package io.halcyon.sql.pgoutput;

import static java.util.Objects.requireNonNull;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.RowVersions;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.VectorBuilder;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads the stored rows of one version of a table, with their values in the order of its columns.
record StoredRows(TableLayout layout, Storage storage) {
  private static final int PAGE_ROWS = 1_000;

  /// Returns the prefix of the keys of a table's rows.
  static Bytes prefix(TableDescriptor table) {
    IndexDescriptor primary = table.primary();
    int storageId = primary.storage() == 0 ? table.storage() : primary.storage();
    return new Bytes(new KeyEncoder().tablePrefix(storageId, primary.number()).toBytes());
  }

  /// @param at a timestamp at which the row had this value, for its out-of-line values
  @Nullable Object[] decode(byte[] key, byte[] value, long at) {
    EntryLayout rows = layout.rows();
    List<ColumnDescriptor> columns = layout.table().columns();
    VectorBuilder[] cells = new VectorBuilder[columns.size()];
    Arrays.setAll(cells, i -> new VectorBuilder(columns.get(i).sqlType().physicalType(), 1));
    rows.read(
        key,
        value,
        IntStream.range(0, cells.length).toArray(),
        cells,
        0,
        (ordinal, where) ->
            rows.outOfLine()
                .read(ordinal, where, keys -> storage.readSnapshotAt(at, then -> then.get(keys))));
    @Nullable Object[] row = new @Nullable Object[cells.length];
    for (int i = 0; i < row.length; i++) {
      row[i] = cells[i].build(1).get(0);
    }
    return row;
  }

  /// Returns whether a write at a timestamp has only stored a row again, as an erasure does. Any
  /// statement would have given the row a new version.
  boolean isMaintenance(byte[] key, byte[] value, byte[] replaced, long at) {
    if (!RowVersions.sameVersion(value, replaced)) {
      return false;
    }
    // Two routers can draw the same version.
    @Nullable Object[] before = decode(key, replaced, at - 1);
    @Nullable Object[] after = decode(key, value, at);
    List<ColumnDescriptor> columns = layout.table().columns();
    return IntStream.range(0, columns.size())
        .allMatch(i -> ValueCodec.identical(columns.get(i).sqlType(), before[i], after[i]));
  }

  boolean isEmpty(long at) {
    return page(prefix(layout.table()).array(), 1, at).keys().isEmpty();
  }

  /// Passes the keys and values of the rows as of a timestamp to a consumer, in key order.
  void forEach(long at, DecoderOutput output, BiConsumer<byte[], byte[]> consumer) {
    byte[] start = prefix(layout.table()).array();
    while (true) {
      StorageReads.ScanPage page = page(start, PAGE_ROWS, at);
      for (int row = 0; row < page.keys().size(); row++) {
        output.onProgress();
        consumer.accept(page.keys().get(row), page.values().get(row));
      }
      if (!page.more()) {
        return;
      }
      byte[] last = page.keys().getLast();
      start = Arrays.copyOf(last, last.length + 1);
    }
  }

  private StorageReads.ScanPage page(byte[] start, int limit, long at) {
    byte[] end = requireNonNull(StoredKey.prefixEnd(prefix(layout.table()).array()));
    return storage.readSnapshotAt(
        at, then -> then.scan(new StorageReads.ScanRequest(start, end, null, limit, false)));
  }
}
