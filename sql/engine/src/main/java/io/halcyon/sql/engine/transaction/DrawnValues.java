package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.catalog.SequenceDescriptor;
import java.util.function.ToLongFunction;

/// The values that a transaction's attempts have drawn from one sequence. A value is *newer* than
/// another if the sequence returns it later. Owned by the session's thread.
final class DrawnValues {
  private final SequenceDescriptor sequence;
  private final ToLongFunction<SequenceDescriptor> positions;
  // The values that are in use or kept for a replay lie between these two.
  private long oldest;
  private long newest;
  // A value that the sequence is known to have reached, and whether that was after the last read.
  private long position;
  private boolean positionFollowsRead;
  // Whether another transaction is known to have drawn after `oldest`.
  private boolean overtaken;
  // Whether an attempt may take values again; false once they have proved stale.
  private boolean kept;
  // Whether the current attempt has taken values, and the newest of them.
  private boolean inUse;
  private long lastTaken;
  // Whether the values may be stored elsewhere than in the column that owns the sequence.
  private boolean explicit;
  // The snapshot at which `oldest` was drawn; 0 until the transaction has one.
  private long snapshot;

  /// @param positions returns the last value that a sequence has given to anyone
  DrawnValues(SequenceDescriptor sequence, ToLongFunction<SequenceDescriptor> positions) {
    this.sequence = sequence;
    this.positions = positions;
  }

  SequenceDescriptor sequence() {
    return sequence;
  }

  boolean isExplicit() {
    return explicit;
  }

  boolean isInUse() {
    return inUse;
  }

  /// Returns whether the current attempt may take a value that an earlier one has drawn.
  boolean mayReuse(long value) {
    return kept && !isNewer(oldest, value) && (!inUse || isNewer(value, lastTaken));
  }

  /// Records values that the current attempt has drawn or taken again, in order.
  void onTaken(long[] values, boolean explicitCall, long currentSnapshot) {
    if (!inUse && (!kept || isNewer(values[0], newest))) {
      oldest = values[0];
      newest = oldest;
      position = oldest;
      overtaken = false;
      explicit = false;
      snapshot = currentSnapshot;
    }
    for (long value : values) {
      if (isNewer(value, newest)) {
        overtaken |= value != newest + sequence.increment();
        newest = value;
      }
    }
    kept = true;
    inUse = true;
    lastTaken = values[values.length - 1];
    explicit |= explicitCall;
  }

  void onRestart() {
    inUse = false;
  }

  void onRead() {
    positionFollowsRead = false;
  }

  /// Makes the next draws return new values.
  void discard() {
    kept = false;
  }

  /// Returns whether a stored value may be one that another transaction drew after this one. A
  /// value that the sequence has not reached was not drawn from it.
  boolean isOvertakenBy(long stored) {
    if (!(kept || inUse) || !isNewer(stored, oldest)) {
      return false;
    }
    if (!isNewer(stored, newest)) {
      return overtaken;
    }
    if (isNewer(stored, position)) {
      readPosition();
    }
    return !isNewer(stored, position);
  }

  /// Returns whether another transaction has drawn since this one did.
  boolean isOvertaken() {
    if (!(kept || inUse)) {
      return false;
    }
    if (!overtaken) {
      readPosition();
    }
    return overtaken;
  }

  /// Returns the snapshot at which the values were drawn. Values from before the first read count
  /// as drawn at that read's.
  long snapshot(long currentSnapshot) {
    if (snapshot == 0 && inUse) {
      snapshot = currentSnapshot;
    }
    return snapshot;
  }

  /// Records that the values are still the sequence's newest at a later snapshot.
  void renew(long currentSnapshot) {
    snapshot = currentSnapshot;
  }

  private void readPosition() {
    if (!positionFollowsRead) {
      position = positions.applyAsLong(sequence);
      positionFollowsRead = true;
      overtaken |= position != newest;
    }
  }

  private boolean isNewer(long value, long than) {
    return sequence.increment() > 0 ? value > than : value < than;
  }
}
