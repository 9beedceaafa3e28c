package io.halcyon.sql.table;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.table.IndexEntries.Entry;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Brings the entries of an index that nobody else knows of from one snapshot of its table to a
/// later one. Owned by the session's thread.
public final class IndexRound {
  /// Of so many rows the entries are changed in one transaction.
  private static final int ROWS_AT_ONCE = 500;

  /// A transaction on keys of its own loses only with a shard's leader.
  private static final int TRIES = 5;

  private final Storage storage;
  private final IndexEntries entries;
  private final Runnable working;

  /// @param working called now and then; may throw
  public IndexRound(Storage storage, IndexEntries entries, Runnable working) {
    this.storage = storage;
    this.entries = entries;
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
        inParts(coming, part -> change(transaction -> entries.add(part, after, transaction)));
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
    Map<Bytes, Entry> old = entries.of(rows, before);
    Map<Bytes, Entry> now = entries.of(rows, after);
    List<byte[]> stale = new ArrayList<>();
    List<byte[]> coming = new ArrayList<>();
    for (byte[] row : rows) {
      Entry was = old.get(new Bytes(row));
      Entry is = now.get(new Bytes(row));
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
