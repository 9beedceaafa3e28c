package io.halcyon.sql.table;

import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.access.TableAccess;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.KeyRange;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The entries that one index should have for the rows of its table. Owned by one thread.
public record IndexEntries(
    TableLayout layout, int index, String schema, EvaluationContext context) {
  /// The entry of a row.
  record Entry(Bytes key, Bytes value) {}

  /// Returns the entries of those of some rows that are there and have one, by the rows' keys.
  Map<Bytes, Entry> of(List<byte[]> rows, StorageTransaction snapshot) {
    TableWriter writer = writer(snapshot);
    Map<Bytes, Entry> entries = new HashMap<>();
    read(points(rows), snapshot, batch -> entries.putAll(of(batch, writer)));
    return entries;
  }

  private Map<Bytes, Entry> of(Batch rows, TableWriter writer) {
    EntryLayout of = layout.indexNumbered(index).entries();
    List<byte @Nullable []> own = writer.keys(IndexDescriptor.PRIMARY, rows);
    List<byte @Nullable []> keys = writer.keys(index, rows);
    Map<Bytes, Entry> entries = new LinkedHashMap<>();
    for (int row = 0; row < rows.size(); row++) {
      byte[] key = keys.get(row);
      if (key != null) {
        entries.put(
            new Bytes(Objects.requireNonNull(own.get(row))),
            new Entry(new Bytes(key), new Bytes(of.value(rows.row(row), null))));
      }
    }
    return entries;
  }

  /// Writes the entries of rows as a snapshot has them.
  ///
  /// @throws SqlError if it is unique and two rows may not both be there
  void add(List<byte[]> rows, StorageTransaction snapshot, StorageTransaction to) {
    TableWriter writer = writer(to);
    read(points(rows), snapshot, batch -> writer.fill(index, batch));
  }

  /// Requires that the index has these entries and no others. Costs a scan of both, and only if
  /// they differ a lookup for each row, to say where.
  ///
  /// @param working called now and then; may throw
  /// @throws SqlError XX002
  public void check(StorageTransaction snapshot, Runnable working) {
    EntryDigest due = new EntryDigest();
    forEachDue(
        snapshot,
        working,
        entries -> entries.forEach(e -> due.add(e.key().array(), compared(e.value().array()))));
    EntryDigest stored = new EntryDigest();
    EntrySource source =
        new EntrySource(
            snapshot,
            List.of(whole(layout.indexNumbered(index).entries())),
            EntrySource.Manner.ALL,
            null);
    for (EntrySource.Page page = source.next(); page != null; page = source.next()) {
      working.run();
      for (int i = 0; i < page.keys().size(); i++) {
        stored.add(page.keys().get(i), compared(page.values().get(i)));
      }
    }
    if (!stored.isOfSameEntriesAs(due)) {
      forEachDue(snapshot, working, entries -> requireStored(entries, snapshot));
      throw differs("It has %d entries for %d rows.".formatted(stored.count(), due.count()));
    }
  }

  private void forEachDue(
      StorageTransaction snapshot, Runnable working, Consumer<List<Entry>> taker) {
    TableWriter writer = writer(snapshot);
    read(
        List.of(whole(layout.rows())),
        snapshot,
        batch -> {
          working.run();
          taker.accept(List.copyOf(of(batch, writer).values()));
        });
  }

  private void requireStored(List<Entry> entries, StorageTransaction snapshot) {
    List<byte @Nullable []> found =
        snapshot.get(entries.stream().map(entry -> entry.key().array()).toList());
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      byte[] value = found.get(i);
      if (value == null || !Arrays.equals(compared(value), compared(entry.value().array()))) {
        throw differs(
            "The entry %s is %s."
                .formatted(
                    HexFormat.of().formatHex(entry.key().array()),
                    value == null ? "missing" : "not its row's"));
      }
    }
  }

  /// The rows are the primary index's entries, and keep the values of dropped columns.
  private byte[] compared(byte[] value) {
    return index == IndexDescriptor.PRIMARY ? new byte[0] : value;
  }

  private SqlError differs(String how) {
    return new SqlError(
            SqlState.INDEX_CORRUPTED,
            "index \"%s\" differs from table \"%s\""
                .formatted(layout.indexNumbered(index).index().name(), layout.table().name()))
        .withDetail(how)
        .withHint("Drop the index and create it again, and report this as a bug.");
  }

  private static KeyRange whole(EntryLayout entries) {
    byte[] prefix = entries.prefix().toBytes();
    return new KeyRange(prefix, StoredKey.prefixEnd(prefix), null);
  }

  private static List<KeyRange> points(List<byte[]> keys) {
    return keys.stream().map(key -> new KeyRange(key, null, null)).toList();
  }

  private void read(List<KeyRange> rows, StorageTransaction snapshot, Consumer<Batch> taker) {
    TableAccess access =
        TableAccess.whole(layout.table().relation(schema), List.of(), Long.MAX_VALUE);
    EntrySource entries = new EntrySource(snapshot, rows, EntrySource.Manner.ALL, null);
    try (RowSource source =
        new RowSource(snapshot, layout, layout.rows(), entries, access, context)) {
      for (Batch batch = source.next(); batch != null; batch = source.next()) {
        taker.accept(batch);
      }
    }
  }

  private TableWriter writer(StorageTransaction transaction) {
    return new TableWriter(new DirectWrites(transaction), layout, schema, context);
  }

  private record DirectWrites(StorageTransaction transaction) implements EntryWrites {
    @Override
    public void put(byte[] key, byte[] value) {
      transaction.put(key, value);
    }

    @Override
    public void delete(byte[] key) {
      transaction.delete(key);
    }

    @Override
    public List<byte @Nullable []> get(List<byte[]> keys) {
      return transaction.get(keys);
    }
  }
}
