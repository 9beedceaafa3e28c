package io.halcyon.sql.engine;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The exclusive metadata locks of one transaction, which keep other transactions off its tables
/// (docs/adr/0048). Owned by the session's thread.
final class OwnGates implements AutoCloseable {
  private final StoredEngine engine;
  private final BooleanSupplier locking;
  private @Nullable SchemaChange room;

  /// Set if the locks were taken to escalate a retry: the time by which the transaction should be
  /// done.
  private volatile @Nullable Long precedesUntilNanos;

  /// @param locking whether the transaction is waiting for row locks; called by any thread
  OwnGates(StoredEngine engine, BooleanSupplier locking) {
    this.engine = engine;
    this.locking = locking;
  }

  SchemaChange room() {
    if (room == null) {
      room = engine.schemaChange(this::mayBeStuck);
    }
    return room;
  }

  /// Returns whether any lock may be held, including those of a statement that has since failed.
  boolean mayBeClosed() {
    return room != null;
  }

  boolean hasClosed(List<Integer> tables) {
    return room != null && room.hasClosed(tables);
  }

  /// Holds the locks until the commit, unless the transaction takes much longer than expected.
  void precede(Duration expected) {
    precedesUntilNanos = engine.clock().monotonicNanos() + expected.toNanos();
  }

  boolean precedes() {
    return precedesUntilNanos != null;
  }

  /// Returns whether the transaction may be waiting for one that waits for these locks. Any thread
  /// may call it.
  private boolean mayBeStuck() {
    Long until = precedesUntilNanos;
    return until == null ? locking.getAsBoolean() : engine.clock().monotonicNanos() - until > 0;
  }

  @Override
  public void close() {
    SchemaChange made = room;
    room = null;
    if (made != null) {
      made.close();
    }
  }
}
