package io.halcyon.sql.table.write;

import io.halcyon.core.command.Command;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.Commands;
import io.halcyon.sql.storage.LockHints;
import io.halcyon.sql.storage.LockHints.KeyLock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The key checks of the inserts that routines have run, and all writes since the first of them
/// (docs/internals/two-phase-commit.md#inserts-in-routines).
///
/// A flush prefetches the keys of all checks in one round trip, and then runs checks and writes in
/// their original order. It must precede every lock, every read of a pending write, and every
/// effect that a rollback would not undo. Owned by the session's thread.
public final class PendingInserts {
  /// The most keys that one statement adds at once. More are worth a request of their own.
  public static final int STATEMENT_KEYS_MAX = 16;

  private static final int CHECKS_MAX = 256;
  private static final long BYTES_MAX = 256 << 10;
  private static final int STEP_BYTES = 96;

  private final LockHints transaction;
  private final Commands commands;
  private final List<Runnable> steps = new ArrayList<>(0);
  private final List<byte[]> reads = new ArrayList<>(0);
  private final List<KeyLock> locks = new ArrayList<>(0);
  private final NavigableSet<byte[]> written = new TreeSet<>(Arrays::compareUnsigned);
  private Supplier<@Nullable UnaryOperator<SqlError>> attributions = () -> null;
  private int checks;
  private long bytes;
  private boolean flushing;
  // A failed flush has dropped writes, so every later one fails too, whatever has caught the error.
  private @Nullable RuntimeException failure;

  public PendingInserts(LockHints transaction, Commands commands) {
    this.commands = commands;
    this.transaction = transaction;
  }

  /// Lets statements add checks.
  ///
  /// @param current returns what makes a late error look like one of the current statement; null if
  ///   that statement must raise its errors at once
  public void enable(Supplier<@Nullable UnaryOperator<SqlError>> current) {
    attributions = current;
  }

  /// Returns the means for the current statement to add checks; null if it may not.
  public @Nullable Checks open() {
    UnaryOperator<SqlError> attribution = attributions.get();
    return attribution == null ? null : new Checks(attribution);
  }

  /// Adds the checks of one statement.
  public final class Checks {
    private final UnaryOperator<SqlError> attribution;

    private Checks(UnaryOperator<SqlError> attribution) {
      this.attribution = attribution;
    }

    /// @param toRead the keys that the check reads
    /// @param toLock the keys that it locks
    /// @param check returns the violation, if any; it must retain no more than its keys and errors
    public void add(List<byte[]> toRead, List<KeyLock> toLock, Supplier<@Nullable SqlError> check) {
      if (checks == CHECKS_MAX || bytes > BYTES_MAX || failure != null) {
        flush();
      }
      checks++;
      reads.addAll(toRead);
      locks.addAll(toLock);
      toRead.forEach(key -> bytes += STEP_BYTES + key.length);
      toLock.forEach(lock -> bytes += STEP_BYTES + lock.key().length);
      steps.add(() -> {
        SqlError violation = check.get();
        if (violation != null) {
          throw attribution.apply(violation);
        }
      });
    }
  }

  /// Returns whether a write must go through {@link #write}.
  public boolean holdsWrites() {
    return checks > 0 && !flushing;
  }

  /// Adds a write behind the pending checks.
  public void write(byte[] key, byte @Nullable [] value, Runnable write) {
    Command issued = commands.writing();
    steps.add(() -> commands.writeAs(issued, write));
    written.add(key);
    bytes += STEP_BYTES + key.length + (value == null ? 0 : value.length);
    if (bytes > BYTES_MAX) {
      flush();
    }
  }

  /// Returns whether a key has a pending write.
  public boolean hasWritten(byte[] key) {
    return written.contains(key);
  }

  /// Returns the number of keys with pending writes.
  public int writeCount() {
    return written.size();
  }

  /// Flushes if one of the keys has a pending write.
  public void beforeRead(List<byte[]> keys) {
    if (failure != null || (!written.isEmpty() && keys.stream().anyMatch(written::contains))) {
      flush();
    }
  }

  /// Flushes if the range has a pending write.
  public void beforeRead(KeyRange range) {
    byte[] first = written.ceiling(range.start());
    boolean overlaps =
        first != null
            && (range.end() == null ? Arrays.equals(first, range.start()) : range.contains(first));
    if (failure != null || overlaps) {
      flush();
    }
  }

  public boolean isFlushing() {
    return flushing;
  }

  /// Returns whether a flush would do nothing.
  public boolean isEmpty() {
    return checks == 0 && failure == null;
  }

  /// Runs the pending checks and writes.
  ///
  /// @throws SqlError the first violation; the top-level statement must then fail
  public void flush() {
    if (failure != null) {
      throw failure;
    }
    if (!holdsWrites()) {
      return;
    }
    flushing = true;
    written.clear();
    try {
      // The checks see all earlier writes, whichever read has caused the flush.
      var _ = commands.readAsOf(Command.LATEST, this::runSteps);
      discard();
    } catch (RuntimeException e) {
      discard();
      failure = e;
      throw e;
    }
  }

  private boolean runSteps() {
    if (checks > 1) {
      transaction.prefetch(reads, locks);
    }
    steps.forEach(Runnable::run);
    if (checks > 1) {
      transaction.endPrefetch();
    }
    return true;
  }

  /// Drops what is pending, when the top-level statement has ended.
  public void discard() {
    steps.clear();
    reads.clear();
    locks.clear();
    written.clear();
    checks = 0;
    bytes = 0;
    flushing = false;
    failure = null;
  }
}
