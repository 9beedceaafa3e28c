package io.halcyon.sql.table.backfill;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.encoding.EntryDigest;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.scan.EntrySource;
import io.halcyon.sql.table.scan.RowSource;
import io.halcyon.sql.table.write.DirectWrites;
import io.halcyon.sql.table.write.TableWriter;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Verifies one index against the rows of its table. Owned by one thread.
public record IndexEntries(
    TableLayout layout, int index, String schema, EvaluationContext context) {
  /// The entry of a row.
  private record Entry(Bytes key, Bytes value) {}

  /// Checks that the index has exactly the expected entries. This scans the table and the index.
  /// Only if they differ is each row looked up, to locate the difference.
  ///
  /// @param heartbeat called periodically; may throw
  /// @throws SqlError XX002
  public void check(StorageTransaction snapshot, Runnable heartbeat) {
    UnaryOperator<byte[]> compared = comparedPart();
    EntryDigest expected = new EntryDigest();
    forEachExpected(
        snapshot,
        heartbeat,
        entries ->
            entries.forEach(e -> expected.add(e.key().array(), compared.apply(e.value().array()))));
    EntryDigest stored = new EntryDigest();
    EntrySource source =
        new EntrySource(snapshot, List.of(range()), EntrySource.RangeReadOptions.ALL, null);
    for (EntrySource.Page page = source.next(); page != null; page = source.next()) {
      heartbeat.run();
      for (int i = 0; i < page.keys().size(); i++) {
        stored.add(page.keys().get(i), compared.apply(page.values().get(i)));
      }
    }
    if (!stored.isOfSameEntriesAs(expected)) {
      forEachExpected(snapshot, heartbeat, entries -> requireStored(entries, snapshot));
      throw mismatch("It has %d entries for %d rows.".formatted(stored.count(), expected.count()));
    }
  }

  private KeyRange range() {
    EntryLayout entries = layout.indexNumbered(index).entries();
    return entries.index().vector() == null ? entries.all() : layout.vectorIndex(index).allLists();
  }

  private void forEachExpected(
      StorageTransaction snapshot, Runnable heartbeat, Consumer<List<Entry>> consumer) {
    TableWriter writer = new TableWriter(new DirectWrites(snapshot), layout, schema, context);
    EntryLayout of = layout.indexNumbered(index).entries();
    RowSource.forEach(
        snapshot,
        layout,
        List.of(layout.rows().all()),
        context,
        batch -> {
          heartbeat.run();
          List<Entry> entries = new ArrayList<>();
          writer.forEachKey(
              index,
              batch,
              (key, row) -> {
                entries.add(new Entry(new Bytes(key), new Bytes(of.value(batch.row(row), null))));
                if (entries.size() == Batch.ROWS) {
                  consumer.accept(entries);
                  entries.clear();
                }
              });
          if (!entries.isEmpty()) {
            consumer.accept(entries);
          }
        });
  }

  private void requireStored(List<Entry> entries, StorageReads snapshot) {
    UnaryOperator<byte[]> compared = comparedPart();
    List<byte @Nullable []> found =
        snapshot.get(entries.stream().map(entry -> entry.key().array()).toList());
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      byte[] value = found.get(i);
      if (value == null
          || !Arrays.equals(compared.apply(value), compared.apply(entry.value().array()))) {
        throw mismatch(
            "The entry %s is %s."
                .formatted(
                    HexFormat.of().formatHex(entry.key().array()),
                    value == null ? "missing" : "not its row's"));
      }
    }
  }

  /// Values of the primary index are not compared: they are the rows themselves, and retain dropped
  /// columns. Other entries retain the dropped attributes of included columns.
  private UnaryOperator<byte[]> comparedPart() {
    if (index == IndexDescriptor.PRIMARY) {
      return _ -> new byte[0];
    }
    EntryLayout entries = layout.indexNumbered(index).entries();
    return entries.storesComposites() ? entries::reencoded : UnaryOperator.identity();
  }

  private SqlError mismatch(String how) {
    return new SqlError(
            SqlState.INDEX_CORRUPTED,
            "index \"%s\" differs from table \"%s\""
                .formatted(layout.indexNumbered(index).index().name(), layout.table().name()))
        .withDetail(how)
        .withHint("Drop the index and create it again, and report this as a bug.");
  }
}
