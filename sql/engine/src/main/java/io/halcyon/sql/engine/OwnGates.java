package io.halcyon.sql.engine;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The gates that one transaction has closed, to keep others away from tables (docs/adr/0048).
/// Owned by the session's thread.
final class OwnGates implements AutoCloseable {
  private final StoredEngine engine;
  private final BooleanSupplier locking;
  private @Nullable SchemaChange room;

  /// If it has closed them so as not to lose to those who write rows: when it should be done.
  private volatile @Nullable Long precedesUntilNanos;

  /// @param locking whether the transaction waits for rows; asked by any thread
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

  /// Returns whether any may be closed, also by a statement that has failed since.
  boolean mayBeClosed() {
    return room != null;
  }

  boolean hasClosed(List<Integer> tables) {
    return room != null && room.hasClosed(tables);
  }

  /// They are to stay closed until it has committed, unless that takes much longer than expected.
  void precede(Duration expected) {
    precedesUntilNanos = engine.clock().monotonicNanos() + expected.toNanos();
  }

  boolean precedes() {
    return precedesUntilNanos != null;
  }

  /// Returns whether it may be waiting for somebody who waits at its gates. Any thread.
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
