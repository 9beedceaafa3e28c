package io.halcyon.sql.table;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.catalog.store.StorageNumbers;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryWrites;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.ValuesApart;
import io.halcyon.sql.storage.KeyWatch;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the shadow table or shadow indexes of a {@link RowWork}, under storage ids that no
/// committed catalog references. It bulk-loads the entries, and then applies the row changes of
/// concurrent transactions to them (docs/adr/0050).
///
/// A changed row's old entries are found by recomputing them from its old version. If that could
/// give other values (`nextval()`, a hidden key), a *ledger* maps `ledger's storage id | the rest
/// of the row's key` to the keys of the row's entries. Owned by one thread.
public final class Draft implements AutoCloseable {
  /// The number of keys that one transaction processes.
  private static final int KEYS_AT_ONCE = 500;

  /// The same with an inverted index, where a row may have thousands of entries.
  private static final int KEYS_WITH_TERMS_AT_ONCE = 32;

  /// No other transaction writes these keys, so only a leader change forces a retry.
  private static final int TRIES = 5;

  private final Storage storage;
  private final RowWorker worker;
  private final List<Integer> numbers;
  private final LongSupplier notAfter;
  private final Runnable working;
  private final TableLoad load;
  private final List<Integer> built;
  private final Set<Integer> distinct;
  private final boolean hasLedger;
  private final int atOnce;

  /// Whether the deletion of an entry may still be an unresolved intent, which a bulk load would
  /// ignore.
  private boolean unsettled;

  private record Entry(Bytes key, Bytes value) {}

  /// @param numbers the storage ids, as many as the backfill needs
  /// @param bytesMax the memory limit
  /// @param notAfter supplies the current upper limit for write timestamps
  /// @param working called periodically; may throw
  public Draft(
      Storage storage,
      RowWorker worker,
      List<Integer> numbers,
      long bytesMax,
      LongSupplier notAfter,
      Runnable working) {
    RowWork work = worker.work();
    this.storage = storage;
    this.worker = worker;
    this.numbers = List.copyOf(numbers);
    this.notAfter = notAfter;
    this.working = working;
    this.load =
        new TableLoad(
            storage, worker.target(), work.schema(), worker.context(), bytesMax, notAfter);
    this.built = work.built();
    this.distinct = work.distinct();
    boolean inverted =
        Lists.any(built, number -> worker.target().indexNumbered(number).index().inverted());
    this.atOnce = inverted ? KEYS_WITH_TERMS_AT_ONCE : KEYS_AT_ONCE;
    RowWork.Rewrite rewrite = work.rewrite();
    this.hasLedger = rewrite != null && !rewrite.repeatable();
  }

  /// Loads the rows of a range and returns their number. None of the rows may have been loaded
  /// before.
  ///
  /// @throws io.halcyon.sql.error.SqlError if a row violates a constraint
  public long add(KeyRange range, StorageTransaction snapshot) {
    settle();
    long[] count = {0};
    worker.read(
        snapshot,
        List.of(range),
        rows -> {
          working.run();
          write(rows, worker.checked(rows, snapshot), load.writer(), load.writes());
          count[0] += rows.size();
        });
    load.finish();
    return count[0];
  }

  /// Waits until earlier deletions are resolved. Only in a unique index can a new row reuse a
  /// deleted key.
  private void settle() {
    for (int number : unsettled ? built : List.<Integer>of()) {
      EntryLayout index = worker.target().indexNumbered(number).entries();
      boolean own = index.index().primary() && distinct.contains(number);
      if (index.index().unique() && !own) {
        var _ = storage.look(now -> Strides.of(index, now, index.all(), 1) == null);
        if (index.index().primary()) {
          KeyRange pieces = ValuesApart.all(index.table());
          var _ = storage.look(now -> Strides.of(index, now, pieces, 1) == null);
        }
      }
    }
    unsettled = false;
  }

  private void write(Batch rows, Batch made, TableWriter writer, EntryWrites writes) {
    writer.fill(built, distinct, made);
    if (hasLedger) {
      entries(rows, made)
          .forEach((row, entries) -> {
            ByteSink keys = new ByteSink();
            for (Entry entry : entries) {
              keys.unsigned(entry.key().array().length);
              keys.bytes(entry.key().array());
            }
            writes.put(inLedger(row.array()), keys.toBytes());
          });
    }
  }

  private byte[] inLedger(byte[] row) {
    byte[] prefix = StorageNumbers.prefix(numbers.getLast());
    byte[] key = row.clone();
    System.arraycopy(prefix, 0, key, 0, prefix.length);
    return key;
  }

  /// Returns the new entries of each row, by the row's old primary key.
  private Map<Bytes, List<Entry>> entries(Batch rows, Batch made) {
    List<List<Entry>> byRow =
        Stream.<List<Entry>>generate(ArrayList::new).limit(rows.size()).toList();
    for (int number : built) {
      EntryLayout index = worker.target().indexNumbered(number).entries();
      load.writer()
          .forEachKey(
              number, made, (key, row) -> addEntries(index, key, made.row(row), byRow.get(row)));
    }
    Map<Bytes, List<Entry>> entries = new LinkedHashMap<>();
    for (int row = 0; row < rows.size(); row++) {
      entries.put(new Bytes(worker.key(rows, row)), byRow.get(row));
    }
    return entries;
  }

  /// The pieces of out-of-line values are identified by their keys, so they are listed without
  /// their bytes.
  private static void addEntries(
      EntryLayout index, byte[] key, @Nullable Object[] row, List<Entry> to) {
    ValuesApart.Split stored = index.apart().split(key, index.value(row, null));
    to.add(new Entry(new Bytes(key), new Bytes(stored.row())));
    for (ValuesApart.Pointer value : stored.apart().keySet()) {
      for (byte[] piece : index.apart().keys(value)) {
        to.add(new Entry(new Bytes(piece), new Bytes(EntryLayout.NO_VALUE)));
      }
    }
  }

  /// Advances the entries from the rows at timestamp `from` to the rows at timestamp `to`.
  ///
  /// @param done the range of rows that has been loaded
  /// @param changed the keys of all watched rows that changed in between; may contain other keys
  /// @throws io.halcyon.sql.error.SqlError if a row violates a constraint
  public void move(KeyRange done, List<byte[]> changed, long from, long to) {
    if (changed.isEmpty()) {
      return;
    }
    StorageTransaction before = storage.beginAt(from);
    try {
      StorageTransaction after = storage.beginAt(to);
      try {
        inParts(changed, part -> worker.requireParentsKept(part, before, after));
        // All deletions come first, because a unique value may have moved from one row to another.
        List<byte[]> coming = new ArrayList<>();
        inParts(
            changed.stream().filter(done::contains).toList(),
            part ->
                coming.addAll(hasLedger ? removeByLedger(part) : removeStale(part, before, after)));
        inParts(coming, part -> change(transaction -> add(part, after, transaction)));
      } finally {
        after.rollback();
      }
    } finally {
      before.rollback();
    }
  }

  private void add(List<byte[]> keys, StorageTransaction snapshot, StorageTransaction to) {
    EntryWrites writes = new DirectWrites(to, load.writes()::note);
    TableWriter writer =
        new TableWriter(writes, worker.target(), worker.work().schema(), worker.context());
    worker.read(
        snapshot,
        KeyRange.points(keys),
        rows -> write(rows, worker.checked(rows, snapshot), writer, writes));
  }

  /// Deletes the entries of the rows whose entries have changed, and returns the rows that need new
  /// entries.
  private List<byte[]> removeStale(
      List<byte[]> rows, StorageTransaction before, StorageTransaction after) {
    Map<Bytes, List<Entry>> old = new HashMap<>();
    Map<Bytes, List<Entry>> now = new HashMap<>();
    if (!built.isEmpty()) {
      worker.read(
          before, KeyRange.points(rows), was -> old.putAll(entries(was, worker.converted(was))));
    }
    worker.read(
        after, KeyRange.points(rows), is -> now.putAll(entries(is, worker.checked(is, after))));
    List<byte[]> stale = new ArrayList<>();
    List<byte[]> coming = new ArrayList<>();
    for (byte[] row : rows) {
      List<Entry> was = old.getOrDefault(new Bytes(row), List.of());
      List<Entry> is = now.getOrDefault(new Bytes(row), List.of());
      if (!was.equals(is)) {
        was.forEach(entry -> stale.add(entry.key().array()));
        if (!is.isEmpty()) {
          coming.add(row);
        }
      }
    }
    remove(stale);
    return coming;
  }

  /// Deletes the entries that the ledger lists for the rows, and returns all the rows.
  private List<byte[]> removeByLedger(List<byte[]> rows) {
    List<byte[]> lines = rows.stream().map(this::inLedger).toList();
    List<byte @Nullable []> found = storage.look(now -> now.get(lines));
    List<byte[]> stale = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      byte[] line = found.get(i);
      if (line != null) {
        stale.add(lines.get(i));
        for (ByteSource keys = new ByteSource(line); keys.remaining() > 0; ) {
          stale.add(keys.slice(Math.toIntExact(keys.unsigned())).rest());
        }
      }
    }
    remove(stale);
    return rows;
  }

  private void remove(List<byte[]> keys) {
    if (!keys.isEmpty()) {
      unsettled = true;
      change(transaction -> keys.forEach(transaction::delete));
    }
  }

  /// Restores the shadow storage to its state at a timestamp. The earlier writer must no longer be
  /// able to write. No undo log is needed, because the shards' MVCC history shows what was written.
  ///
  /// @param now supplies a timestamp above all acknowledged writes
  /// @throws io.halcyon.core.failure.HalcyonException with `OutOfRange` if that history is no
  ///   longer available
  public void rollBack(long to, LongSupplier now) {
    load.writes().forget();
    if (numbers.isEmpty()) {
      return;
    }
    List<byte[]> prefixes = numbers.stream().map(StorageNumbers::prefix).toList();
    for (byte[] prefix : prefixes) {
      // A read waits for in-flight bulk loads, which a watch would not report.
      KeyRange all = KeyRange.of(prefix);
      var _ =
          storage.look(look ->
              look.scan(
                  new StorageTransaction.ScanRequest(all.start(), all.toBefore(), null, 1, false)));
    }
    try (KeyWatch written = storage.watch(prefixes, to)) {
      long at = to;
      for (long until = now.getAsLong(); at < until; ) {
        KeyWatch.Round round = written.next(until, working);
        inParts(round.keys(), keys -> restore(keys, to));
        at = round.upTo();
      }
      // Waits until the intents of the restoring transactions are resolved.
      for (long until = now.getAsLong(); at < until; ) {
        at = written.next(until, working).upTo();
      }
    }
  }

  private void restore(List<byte[]> keys, long to) {
    List<byte @Nullable []> values = storage.lookAt(to, then -> then.get(keys));
    change(transaction -> {
      for (int i = 0; i < keys.size(); i++) {
        transaction.derive(keys.get(i), values.get(i));
      }
    });
  }

  private void inParts(List<byte[]> keys, Consumer<List<byte[]>> task) {
    for (int from = 0; from < keys.size(); from += atOnce) {
      working.run();
      inHalves(keys.subList(from, Math.min(keys.size(), from + atOnce)), task);
    }
  }

  /// Splits the keys in half and retries if wide rows make a transaction too large.
  private static void inHalves(List<byte[]> keys, Consumer<List<byte[]>> task) {
    try {
      task.accept(keys);
    } catch (HalcyonException e) {
      boolean tooMuch =
          e.failure() instanceof Failure.TxnTooLarge || e.failure() instanceof Failure.Overloaded;
      if (!tooMuch || keys.size() == 1) {
        throw e;
      }
      inHalves(keys.subList(0, keys.size() / 2), task);
      inHalves(keys.subList(keys.size() / 2, keys.size()), task);
    }
  }

  private void change(Consumer<StorageTransaction> work) {
    for (int tries = 1; ; tries++) {
      StorageTransaction transaction = storage.begin(TransactionMode.DEFAULT);
      try {
        work.accept(transaction);
        transaction.commit(notAfter.getAsLong());
        return;
      } catch (HalcyonException e) {
        if (tries == TRIES || !(e.failure() instanceof Failure.MustRestart)) {
          throw e;
        }
      } finally {
        transaction.rollback();
      }
    }
  }

  @Override
  public void close() {
    load.close();
  }
}
