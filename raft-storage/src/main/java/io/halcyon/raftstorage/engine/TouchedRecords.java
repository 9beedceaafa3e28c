package io.halcyon.raftstorage.engine;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.txn.record.Key;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// Which records of some tokens have been written since it began, each named once however often it
/// was: what has to be copied again. Bounded; if more is written than it holds it says so.
///
/// Thread-safe: the thread that applies adds, whoever copies takes.
public final class TouchedRecords implements BatchBuffer.Visitor {
  private static final long BYTES_MAX = 64L << 20;
  private static final int RECORD_OVERHEAD = 96;

  private final TokenSet tokens;

  /// `family (1) | key` of each record.
  @GuardedBy("this")
  private final SequencedSet<Key> records = new LinkedHashSet<>();

  /// Those that were taken, and may not have arrived at the target.
  @GuardedBy("this")
  private final List<Key> underWay = new ArrayList<>();

  /// Of both.
  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private boolean incomplete;

  private volatile WalkBounds before = WalkBounds.NONE;

  TouchedRecords(TokenSet tokens) {
    this.tokens = tokens;
  }

  TokenSet tokens() {
    return tokens;
  }

  /// Returns bounds of what the store had before anything was noted here.
  WalkBounds before() {
    return before;
  }

  void before(WalkBounds bounds) {
    before = bounds;
  }

  @Override
  public void record(ColumnFamily family, byte[] buffer, int keyAt, int keyLength, int valueAt) {
    // Outcomes are never deleted one by one, so they always have their value here.
    boolean moves = family != ColumnFamily.META && (family != ColumnFamily.OUTCOMES || valueAt > 0);
    if (moves
        && tokens.contains(MovedRecord.token(family, buffer, keyAt, keyLength, buffer, valueAt))) {
      byte[] name = new byte[1 + keyLength];
      name[0] = family.code();
      System.arraycopy(buffer, keyAt, name, 1, keyLength);
      add(name);
    }
  }

  private synchronized void add(byte[] name) {
    if (!incomplete && records.add(new Key(name))) {
      bytes += name.length + RECORD_OVERHEAD;
      if (bytes > BYTES_MAX) {
        end();
      }
    }
  }

  /// Takes note of nothing any more.
  synchronized void end() {
    incomplete = true;
    records.clear();
    underWay.clear();
  }

  /// Removes and returns the record that was touched first; null if there is none.
  synchronized byte @Nullable [] take() {
    if (records.isEmpty()) {
      return null;
    }
    underWay.add(records.removeFirst());
    return underWay.getLast().bytes();
  }

  /// Forgets the records that were taken: the target has them.
  public synchronized void arrived() {
    for (Key name : underWay) {
      bytes -= name.bytes().length + RECORD_OVERHEAD;
    }
    underWay.clear();
  }

  /// Has the records that were taken since the last {@link #arrived} wait again.
  public synchronized void mayBeLost() {
    List<Key> again = List.copyOf(underWay);
    arrived();
    again.forEach(name -> add(name.bytes()));
  }

  /// Returns how many records wait to be copied again.
  public synchronized int size() {
    return records.size();
  }

  /// Returns whether more may have been written than was noted: everything must be copied anew.
  public synchronized boolean incomplete() {
    return incomplete;
  }
}
