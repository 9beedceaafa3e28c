package io.halcyon.txn.coordinator;

import io.halcyon.core.command.Command;
import io.halcyon.core.command.VersionLog;
import io.halcyon.core.command.Versioned;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import io.halcyon.txn.spill.BufferedWrite;
import io.halcyon.txn.spill.SpillConfig;
import io.halcyon.txn.spill.SpillStore;
import io.halcyon.txn.spill.SpilledWrites;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Buffers a transaction's writes until it commits, with savepoints. The latest writes are in
/// memory; earlier ones may have been [spilled][#spill]. Reads see the writes [as of a
/// command][#readAsOf].
///
/// Savepoints follow PostgreSQL. Rolling back to a savepoint keeps it and releases the later ones.
/// A reused name hides the older savepoint.
final class WriteBuffer {
  /// @param command the first command after the savepoint
  private record Savepoint(String name, long command, int count, long bytes) {}

  private final NavigableMap<Key, BufferedWrite> writes = new TreeMap<>();
  // Its keys are those of the writes in memory.
  private final VersionLog<Key> versions = new VersionLog<>();
  private final List<Savepoint> savepoints = new ArrayList<>();
  private @Nullable SpilledWrites spilled;
  private long readCommand = Command.LATEST;
  private int count;
  private long bytes;
  private @Nullable Key first;

  /// See [BufferedWrite] for the parameters.
  void put(Key key, @Nullable Value value, long snapshot, boolean keepsKey, Command command) {
    if (first == null) {
      first = key;
    }
    var write = new BufferedWrite(key, value, snapshot, keepsKey, versions.numberOf(command), null);
    bytes += write.bytes();
    writes.compute(
        key,
        (_, before) -> {
          if (before == null) {
            count++;
            return versions.add(key, write);
          }
          bytes -= before.bytes();
          return versions.add(key, write.after(before));
        });
  }

  /// Sets the command as of which [#get], [#deletedIn] and [#overlay] see the writes. It must be
  /// among the readers of every write since it began.
  void readAsOf(long command) {
    readCommand = command;
  }

  /// Drops the obsolete versions in memory, and returns the size of the others.
  long compact(ToLongFunction<BufferedWrite> sizes) {
    writes.replaceAll((_, write) -> versions.pruned(write));
    return writes.values().stream()
        .flatMap(write -> write.history().stream())
        .mapToLong(sizes)
        .sum();
  }

  /// Moves the writes in memory to a file. If the store fails, they remain in memory.
  ///
  /// @return the bytes of memory that all spilled writes still need
  long spill(SpillStore store, SpillConfig config) {
    SpilledWrites target = spilled == null ? new SpilledWrites(store, config) : spilled;
    if (!writes.isEmpty()) {
      target.add(writes.values(), versions);
      spilled = target;
      writes.clear();
      versions.forgetKeys();
    }
    return target.memoryBytes();
  }

  boolean hasSpilled() {
    return spilled != null;
  }

  /// Returns the writes of a spilled buffer, which must no longer change.
  WriteBatches batches() {
    return new WriteBatches(
        within(SpilledWrites.ALL_KEYS, false), Objects.requireNonNull(spilled).config());
  }

  void savepoint(String name) {
    savepoints.add(new Savepoint(name, versions.savepoint(), count, bytes));
  }

  /// @return false if there is no such savepoint
  boolean rollbackTo(String name) {
    int at = depthOf(name);
    if (at < 0) {
      return false;
    }
    Savepoint mark = savepoints.get(at);
    versions.rollbackTo(
        mark.command,
        key -> writes.computeIfPresent(key, (_, write) -> Versioned.asOf(write, mark.command)));
    if (spilled != null) {
      spilled.rollbackTo(mark.command);
      spilled = spilled.isEmpty() ? null : spilled;
    }
    count = mark.count;
    bytes = mark.bytes;
    savepoints.subList(at + 1, savepoints.size()).clear();
    return true;
  }

  /// @return false if there is no such savepoint
  boolean release(String name) {
    int at = depthOf(name);
    if (at < 0) {
      return false;
    }
    versions.release(savepoints.get(at).command);
    savepoints.subList(at, savepoints.size()).clear();
    return true;
  }

  /// Returns the number of savepoints older than the named one; -1 if there is no such savepoint.
  int depthOf(String name) {
    for (int i = savepoints.size() - 1; i >= 0; i--) {
      if (savepoints.get(i).name.equals(name)) {
        return i;
      }
    }
    return -1;
  }

  /// Returns whether any command has written a key.
  boolean contains(Key key) {
    return last(key, Command.LATEST) != null;
  }

  /// Returns the last write of a key before a command; null if there is none.
  @Nullable BufferedWrite last(Key key, long command) {
    BufferedWrite write = Versioned.asOf(writes.get(key), command);
    return write == null && spilled != null ? spilled.last(key, command) : write;
  }

  /// Returns the number of written keys. A key that is written again after it was spilled counts
  /// twice, here and in [#bytes].
  int count() {
    return count;
  }

  long bytes() {
    return bytes;
  }

  boolean isEmpty() {
    return count == 0;
  }

  /// Returns the key that was written first; null if none was.
  @Nullable Key first() {
    return first;
  }

  /// Returns the keys of the writes in memory.
  List<Key> keys() {
    return List.copyOf(writes.keySet());
  }

  /// Returns all writes in key order.
  Iterator<BufferedWrite> all() {
    return spilled == null ? writes.values().iterator() : within(SpilledWrites.ALL_KEYS, false);
  }

  /// Returns the buffered write of a key; null if there is none. A version without a value is a
  /// deletion.
  @Nullable Version get(Key key) {
    BufferedWrite write = last(key, readCommand);
    return write == null ? null : new Version(0, write.value());
  }

  /// Returns the number of deletions among the first `most` writes in `span`. A limited scan may
  /// lose that many rows.
  int deletedIn(Span span, boolean reverse, long most) {
    int deleted = 0;
    Iterator<BufferedWrite> all = within(span, reverse);
    for (long seen = 0; seen < most && all.hasNext(); seen++) {
      BufferedWrite write = Versioned.asOf(all.next(), readCommand);
      deleted += write != null && write.value() == null ? 1 : 0;
    }
    return deleted;
  }

  /// Returns whether `span` has more than `most` writes.
  boolean hasMoreThan(int most, Span span) {
    if (count <= most) {
      return false;
    }
    Iterator<BufferedWrite> all = within(span, false);
    for (int seen = 0; seen < most && all.hasNext(); seen++) {
      all.next();
    }
    return all.hasNext();
  }

  /// Returns the newest writes in a range, in scan order.
  Iterator<BufferedWrite> within(Span span, boolean reverse) {
    if (count == 0 || span.start().equals(span.end())) {
      return Collections.emptyIterator();
    }
    Key end = span.end();
    NavigableMap<Key, BufferedWrite> within =
        end == null
            ? writes.tailMap(span.start(), true)
            : writes.subMap(span.start(), true, end, false);
    Iterator<BufferedWrite> inMemory =
        (reverse ? within.descendingMap() : within).values().iterator();
    return spilled == null ? inMemory : spilled.within(span, reverse, inMemory);
  }

  /// Rows overlaid with the transaction's own writes.
  ///
  /// @param truncated whether the byte limit cut the rows short; there is then at least one row
  record Overlaid(List<Row> rows, boolean truncated) {}

  /// Returns the first `limit` rows of `covered`, overlaid with the transaction's own writes.
  /// Writes beyond these rows are not examined, because a range is read in many pages.
  ///
  /// @param rows all rows that the shards have in the span, in scan order
  /// @param at the timestamp to report for own writes
  /// @param bytesMax the result ends once the own writes in it exceed this size
  Overlaid overlay(
      List<Row> rows, Span covered, long at, boolean reverse, int limit, long bytesMax) {
    Comparator<Key> order = reverse ? Comparator.reverseOrder() : Comparator.naturalOrder();
    List<Row> merged = new ArrayList<>();
    int next = 0;
    long ownBytes = 0;
    for (Iterator<BufferedWrite> all = within(covered, reverse);
        merged.size() < limit && all.hasNext(); ) {
      if (ownBytes > bytesMax) {
        return new Overlaid(merged, true);
      }
      BufferedWrite newest = all.next();
      BufferedWrite own = Versioned.asOf(newest, readCommand);
      for (; next < rows.size() && order.compare(rows.get(next).key(), newest.key()) <= 0; next++) {
        if (own == null || !rows.get(next).key().equals(own.key())) {
          merged.add(rows.get(next));
        }
      }
      if (own != null && own.value() != null) {
        merged.add(new Row(own.key(), new Version(at, own.value())));
        ownBytes += own.bytes();
      }
    }
    merged.addAll(rows.subList(next, rows.size()));
    return new Overlaid(merged.size() > limit ? merged.subList(0, limit) : merged, false);
  }
}
