package io.halcyon.core.command;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Decides which versions of its writes a transaction keeps: those that an open reader sees, or
/// that a rollback to a savepoint restores. A savepoint is a command, and the rollback leaves what
/// a read as of that command sees. Not thread-safe.
///
/// @param <K> the keys of the writes
public final class VersionLog<K> {
  /// A write looks no further than this many versions that are still needed, so it takes constant
  /// time. The statement that writes needs one, and the obsolete ones follow it.
  private static final int EXAMINED_BY_WRITE = 2;

  /// A key's first write after a savepoint.
  ///
  /// @param previous the command of the key's write before that; 0 for none
  private record Undo<K>(K key, long command, long previous) {}

  private final Deque<Undo<K>> undo = new ArrayDeque<>(0);
  private CommandSet readers = CommandSet.EMPTY;
  private CommandSet savepoints = CommandSet.EMPTY;
  private long newest;

  /// Returns the number for a write of a command, which is not below that of any savepoint.
  public long numberOf(Command command) {
    readers = command.readers();
    newest = Math.max(newest, command.number());
    return newest;
  }

  /// Records a write, and returns it without the versions that it has made obsolete.
  public <W extends Versioned<W>> W add(K key, W write) {
    W before = write.older();
    long previous = before == null ? 0 : before.command();
    if (previous < savepoints.highest()) {
      undo.add(new Undo<>(key, write.command(), previous));
    }
    return pruned(write, EXAMINED_BY_WRITE);
  }

  /// Returns a write without any obsolete version.
  public <W extends Versioned<W>> W pruned(W write) {
    return pruned(write, Integer.MAX_VALUE);
  }

  private <W extends Versioned<W>> W pruned(W write, int neededMax) {
    if (write.older() == null) {
      return write;
    }
    Deque<W> needed = new ArrayDeque<>(EXAMINED_BY_WRITE + 1);
    needed.add(write);
    CommandSet reading = readers;
    CommandSet restoring = savepoints;
    W rest = write.older();
    for (; rest != null && needed.size() <= neededMax; rest = rest.older()) {
      reading = reading.upTo(needed.getLast().command());
      restoring = restoring.upTo(needed.getLast().command());
      if (Math.max(reading.highest(), restoring.highest()) > rest.command()) {
        needed.add(rest);
      }
    }
    return linked(needed, rest);
  }

  private static <W extends Versioned<W>> W linked(Deque<W> newestFirst, @Nullable W rest) {
    W chain = newestFirst.removeLast().withOlder(rest);
    while (!newestFirst.isEmpty()) {
      chain = newestFirst.removeLast().withOlder(chain);
    }
    return chain;
  }

  /// Creates a savepoint and returns its command. The writes that follow must be of a new command.
  public long savepoint() {
    savepoints = savepoints.with(++newest);
    return newest;
  }

  /// Returns the command of the latest savepoint; 0 if there is none.
  public long latestSavepoint() {
    return savepoints.highest();
  }

  /// Releases the savepoints after one, and passes on the keys that were written since.
  public void rollbackTo(long savepoint, Consumer<K> written) {
    savepoints = savepoints.upTo(savepoint);
    while (!undo.isEmpty() && undo.getLast().command >= savepoint) {
      written.accept(undo.removeLast().key);
    }
  }

  /// Releases a savepoint and all later ones.
  public void release(long savepoint) {
    savepoints = savepoints.upTo(savepoint - 1);
    Deque<Undo<K>> needed = new ArrayDeque<>(0);
    while (!undo.isEmpty() && undo.getLast().command >= savepoint) {
      Undo<K> last = undo.removeLast();
      if (last.previous < savepoints.highest()) {
        needed.push(last);
      }
    }
    undo.addAll(needed);
  }

  /// Forgets the keys written so far, whose rollback no longer depends on this log.
  public void forgetKeys() {
    undo.clear();
  }
}
