package io.halcyon.raftstorage.engine.move;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.MovedRecord;
import io.halcyon.raftstorage.engine.rocks.BatchBuffer;
import io.halcyon.txn.record.Key;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// Tracks the records of moving tokens that were written since tracking began, and so must be
/// copied again. Each record is listed once. The size is bounded, and the tracker reports an
/// overflow.
///
/// Thread-safe: the apply thread adds records, and the copying thread takes them.
public final class TokenWriteTracker implements BatchBuffer.Visitor {
  private static final long BYTES_MAX = 64L << 20;
  private static final int RECORD_OVERHEAD = 96;

  private final TokenSet tokens;

  /// `family (1) | key` of each record.
  @GuardedBy("this")
  private final SequencedSet<Key> records = new LinkedHashSet<>();

  /// The records that were taken, but may not have reached the target.
  @GuardedBy("this")
  private final List<Key> inFlight = new ArrayList<>();

  /// The size of both collections.
  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private boolean isIncomplete;

  private volatile CopyBounds initialBounds = CopyBounds.NONE;

  public TokenWriteTracker(TokenSet tokens) {
    this.tokens = tokens;
  }

  public TokenSet tokens() {
    return tokens;
  }

  /// Returns the bounds of the store's content at the start of tracking.
  public CopyBounds initialBounds() {
    return initialBounds;
  }

  public void initialBounds(CopyBounds bounds) {
    initialBounds = bounds;
  }

  @Override
  public void record(ColumnFamily family, byte[] buffer, int keyAt, int keyLength, int valueAt) {
    // Outcomes are never deleted individually, so they always have a value here.
    boolean moves =
        family != ColumnFamily.META
            && family != ColumnFamily.BATCHES
            && (family != ColumnFamily.OUTCOMES || valueAt > 0);
    if (moves
        && (MovedRecord.isShared(family, buffer, keyAt, keyLength)
            || tokens.contains(
                MovedRecord.token(family, buffer, keyAt, keyLength, buffer, valueAt)))) {
      byte[] name = new byte[1 + keyLength];
      name[0] = family.code();
      System.arraycopy(buffer, keyAt, name, 1, keyLength);
      add(name);
    }
  }

  private synchronized void add(byte[] name) {
    if (!isIncomplete && records.add(new Key(name))) {
      bytes += name.length + RECORD_OVERHEAD;
      if (bytes > BYTES_MAX) {
        stop();
      }
    }
  }

  /// Stops tracking.
  public synchronized void stop() {
    isIncomplete = true;
    records.clear();
    inFlight.clear();
  }

  /// Removes and returns the oldest tracked record, or null if there is none.
  synchronized byte @Nullable [] take() {
    if (records.isEmpty()) {
      return null;
    }
    inFlight.add(records.removeFirst());
    return inFlight.getLast().bytes();
  }

  /// Discards the records in flight, because the target has them.
  public synchronized void acknowledge() {
    for (Key name : inFlight) {
      bytes -= name.bytes().length + RECORD_OVERHEAD;
    }
    inFlight.clear();
  }

  /// Requeues the records that were taken since the last {@link #acknowledge}.
  public synchronized void requeueInFlight() {
    List<Key> again = List.copyOf(inFlight);
    acknowledge();
    again.forEach(name -> add(name.bytes()));
  }

  /// Returns how many records wait to be copied again.
  public synchronized int size() {
    return records.size();
  }

  /// Returns whether writes may have been missed. Everything must then be copied again.
  public synchronized boolean isIncomplete() {
    return isIncomplete;
  }
}
