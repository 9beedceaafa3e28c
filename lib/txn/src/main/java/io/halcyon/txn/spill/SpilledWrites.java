package io.halcyon.txn.spill;

import io.halcyon.core.command.VersionLog;
import io.halcyon.core.command.Versioned;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The writes that a transaction has moved to disk: a log-structured merge tree of two tiers.
///
/// Merged runs are not merged again, which bounds the work of one call. Writes that follow the last
/// run in key order are appended to it, so rows in key order are written once. A rollback to a
/// savepoint reads and writes nothing: it deletes whole runs, and hides the later commands in the
/// others.
///
/// Owned by the coordinator's thread.
public final class SpilledWrites {
  public static final Span ALL_KEYS = new Span(new Key(new byte[0]), null);

  private final SpillStore store;
  private final SpillConfig config;
  // Oldest first; the first `merged` are results of merges, or as large.
  private final List<SortedRun> runs = new ArrayList<>();
  private int merged;

  public SpilledWrites(SpillStore store, SpillConfig config) {
    this.store = store;
    this.config = config;
  }

  public SpillConfig config() {
    return config;
  }

  /// Adds writes that are newer than all others. If the store fails, none is added.
  ///
  /// @param writes at least one, in key order
  /// @param versions decides which older versions are kept
  public void add(Collection<BufferedWrite> writes, VersionLog<?> versions) {
    int parts = 1 + runs.subList(merged, runs.size()).stream().mapToInt(SortedRun::parts).sum();
    boolean merges = parts >= config.mergedRuns();
    if (!runs.isEmpty()
        && runs.size() - merged <= 1
        && runs.getLast().canAppend(writes.iterator().next().key(), versions)) {
      runs.getLast().append(config.blockBytes(), writes.iterator(), writes.size(), versions);
      merged = merges ? runs.size() : merged;
      return;
    }
    List<SortedRun> replaced = runs.subList(merges ? merged : runs.size(), runs.size());
    int keys = writes.size() + replaced.stream().mapToInt(SortedRun::keys).sum();
    Iterator<BufferedWrite> all = merge(replaced, writes.iterator(), ALL_KEYS, false);
    SortedRun run = SortedRun.write(store, config.blockBytes(), all, keys, versions);
    List<SortedRun> obsolete = List.copyOf(replaced);
    replaced.clear();
    runs.add(run);
    merged += merges ? 1 : 0;
    obsolete.forEach(SortedRun::close);
  }

  /// Undoes the writes of a command and all later ones.
  public void rollbackTo(long savepoint) {
    // Commands grow from run to run, so runs before one that keeps a write lose none.
    while (!runs.isEmpty() && !runs.getLast().rollbackTo(savepoint)) {
      runs.removeLast().close();
    }
    merged = Math.min(merged, runs.size());
  }

  public boolean isEmpty() {
    return runs.isEmpty();
  }

  /// Returns the last write of a key before a command, regardless of earlier ones; null if there is
  /// none.
  public @Nullable BufferedWrite last(Key key, long command) {
    for (int i = runs.size() - 1; i >= 0; i--) {
      BufferedWrite write = Versioned.asOf(runs.get(i).get(key), command);
      if (write != null) {
        return write;
      }
    }
    return null;
  }

  /// Returns the writes in a span; valid until writes are added or rolled back.
  ///
  /// @param newer the span's in-memory writes, in the same order
  public Iterator<BufferedWrite> within(Span span, boolean reverse, Iterator<BufferedWrite> newer) {
    return merge(runs, newer, span, reverse);
  }

  /// Returns the size of the filters and indexes.
  public long memoryBytes() {
    return runs.stream().mapToLong(SortedRun::memoryBytes).sum();
  }

  private static Iterator<BufferedWrite> merge(
      List<SortedRun> runs, Iterator<BufferedWrite> newer, Span span, boolean reverse) {
    if (runs.isEmpty()) {
      return newer;
    }
    List<Iterator<BufferedWrite>> sources = new ArrayList<>();
    runs.forEach(run -> sources.add(run.within(span, reverse)));
    sources.add(newer);
    return new MergedWrites(sources, reverse);
  }
}
