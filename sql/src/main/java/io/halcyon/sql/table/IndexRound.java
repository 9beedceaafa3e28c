package io.halcyon.sql.table;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.access.TableAccess;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.KeyRange;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.value.Batch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Brings the entries of an index that nobody else knows of from one snapshot of its table to a
/// later one. Owned by the session's thread.
public final class IndexRound {
  /// Of so many rows the entries are changed in one transaction.
  private static final int ROWS_AT_ONCE = 500;

  /// A transaction on keys of its own loses only with a shard's leader.
  private static final int TRIES = 5;

  private final Storage storage;
  private final TableLayout layout;
  private final int index;
  private final String schema;
  private final EvaluationContext context;
  private final Runnable working;

  /// The entry of a row.
  private record Entry(ByteBuffer key, ByteBuffer value) {}

  /// @param working called now and then; may throw
  public IndexRound(
      Storage storage,
      TableLayout layout,
      int index,
      String schema,
      EvaluationContext context,
      Runnable working) {
    this.storage = storage;
    this.layout = layout;
    this.index = index;
    this.schema = schema;
    this.context = context;
    this.working = working;
  }

  /// Makes the entries those of the rows at `to`, if they are those of the rows at `from`.
  ///
  /// @param rows keys of all that have changed in between, and perhaps of others
  /// @throws io.halcyon.sql.error.SqlError if it is unique and two rows may not both be there
  public void move(List<byte[]> rows, long from, long to) {
    if (rows.isEmpty()) {
      return;
    }
    StorageTransaction before = storage.beginAt(from);
    try {
      StorageTransaction after = storage.beginAt(to);
      try {
        // All that go, first: a unique value may have passed from one row to another.
        List<byte[]> coming = new ArrayList<>();
        inParts(rows, part -> coming.addAll(removeStale(part, before, after)));
        inParts(coming, part -> add(part, after));
      } finally {
        after.rollback();
      }
    } finally {
      before.rollback();
    }
  }

  private void inParts(List<byte[]> rows, Consumer<List<byte[]>> task) {
    for (int from = 0; from < rows.size(); from += ROWS_AT_ONCE) {
      working.run();
      task.accept(rows.subList(from, Math.min(rows.size(), from + ROWS_AT_ONCE)));
    }
  }

  /// Returns the rows that need another entry.
  private List<byte[]> removeStale(
      List<byte[]> rows, StorageTransaction before, StorageTransaction after) {
    Map<ByteBuffer, Entry> old = entries(rows, before);
    Map<ByteBuffer, Entry> now = entries(rows, after);
    List<byte[]> stale = new ArrayList<>();
    List<byte[]> coming = new ArrayList<>();
    for (byte[] row : rows) {
      Entry was = old.get(ByteBuffer.wrap(row));
      Entry is = now.get(ByteBuffer.wrap(row));
      if (was != null && !was.equals(is)) {
        stale.add(was.key().array());
      }
      if (is != null && !is.equals(was)) {
        coming.add(row);
      }
    }
    if (!stale.isEmpty()) {
      change(transaction -> stale.forEach(transaction::delete));
    }
    return coming;
  }

  /// Returns the entries of rows, by the keys of these.
  private Map<ByteBuffer, Entry> entries(List<byte[]> rows, StorageTransaction snapshot) {
    TableWriter writer = writer(snapshot);
    EntryLayout of = layout.indexNumbered(index).entries();
    Map<ByteBuffer, Entry> entries = new HashMap<>();
    read(
        rows,
        snapshot,
        batch -> {
          List<byte @Nullable []> own = writer.keys(IndexDescriptor.PRIMARY, batch);
          List<byte @Nullable []> keys = writer.keys(index, batch);
          for (int row = 0; row < batch.size(); row++) {
            byte[] key = keys.get(row);
            if (key != null) {
              entries.put(
                  ByteBuffer.wrap(Objects.requireNonNull(own.get(row))),
                  new Entry(ByteBuffer.wrap(key), ByteBuffer.wrap(of.value(batch.row(row), null))));
            }
          }
        });
    return entries;
  }

  private void add(List<byte[]> rows, StorageTransaction snapshot) {
    change(transaction -> read(rows, snapshot, batch -> writer(transaction).fill(index, batch)));
  }

  private void read(List<byte[]> rows, StorageTransaction snapshot, Consumer<Batch> taker) {
    TableAccess access =
        TableAccess.whole(layout.table().relation(schema), List.of(), Long.MAX_VALUE);
    List<KeyRange> points = rows.stream().map(key -> new KeyRange(key, null, null)).toList();
    EntrySource entries = new EntrySource(snapshot, points, EntrySource.Manner.ALL, null);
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

  private void change(Consumer<StorageTransaction> work) {
    for (int tries = 1; ; tries++) {
      try {
        storage.change(work);
        return;
      } catch (HalcyonException e) {
        if (tries == TRIES || !(e.failure() instanceof Failure.MustRestart)) {
          throw e;
        }
      }
    }
  }
}
