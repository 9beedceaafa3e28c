package io.halcyon.chaos.agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// A memory-mapped file through which the test controls the agent in a server process.
///
/// Layout, numbers of 8 bytes each: `clock offset, ms | clock drift, ppm | start of the drift, ms |
/// pause before each fsync, ns | heap to leave free, bytes; 0: all | heap filled, bytes | shard
/// whose log entries are delayed; 0: none | number of delayed entries | shard whose SST files
/// should be unreadable, plus 1; 0: none | the same, as applied by the server`. The server writes
/// the filled heap, the number of delayed entries and the last number; the test writes the rest.
final class Controls {
  private static final int AHEAD = 0;
  private static final int TOO_FAST = 8;
  private static final int SINCE = 16;
  private static final int FORCE_PAUSE = 24;
  private static final int HEAP_LEFT = 32;
  private static final int HEAP_HELD = 40;
  private static final int HELD_SHARD = 48;
  private static final int ENTRIES_HELD = 56;
  private static final int UNREADABLE_WANTED = 64;
  private static final int UNREADABLE_DONE = 72;
  private static final int BYTES = 80;
  private static final long MILLION = 1_000_000;

  private final ByteBuffer numbers;

  private Controls(ByteBuffer numbers) {
    this.numbers = numbers;
  }

  /// Opens the file, creating it if necessary. A new file injects no faults.
  static Controls open(Path file) {
    try (FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      return new Controls(channel.map(FileChannel.MapMode.READ_WRITE, 0, BYTES));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open " + file, e);
    }
  }

  /// @param nowMillis when the drift starts
  void clock(long aheadMillis, long tooFastPpm, long nowMillis) {
    numbers.putLong(TOO_FAST, 0);
    numbers.putLong(SINCE, nowMillis);
    numbers.putLong(AHEAD, aheadMillis);
    numbers.putLong(TOO_FAST, tooFastPpm);
  }

  /// Returns the faulty clock's reading at the true time `millis`.
  long shown(long millis) {
    long drift = (millis - numbers.getLong(SINCE)) * numbers.getLong(TOO_FAST) / MILLION;
    return millis + numbers.getLong(AHEAD) + drift;
  }

  void forcePause(long nanos) {
    numbers.putLong(FORCE_PAUSE, nanos);
  }

  long forcePauseNanos() {
    return numbers.getLong(FORCE_PAUSE);
  }

  /// @param bytes the heap to leave free for the server; 0: no limit
  void heapLeft(long bytes) {
    numbers.putLong(HEAP_LEFT, bytes);
  }

  long heapLeftBytes() {
    return numbers.getLong(HEAP_LEFT);
  }

  void heapHeld(long bytes) {
    numbers.putLong(HEAP_HELD, bytes);
  }

  long heapHeldBytes() {
    return numbers.getLong(HEAP_HELD);
  }

  /// @param shard the data shard whose log entries are delayed from now on; 0: none
  void holdEntriesOf(long shard) {
    numbers.putLong(HELD_SHARD, shard);
  }

  long heldShard() {
    return numbers.getLong(HELD_SHARD);
  }

  void entriesHeld(long count) {
    numbers.putLong(ENTRIES_HELD, count);
  }

  long entriesHeld() {
    return numbers.getLong(ENTRIES_HELD);
  }

  /// @param shard the shard whose SST files should be unreadable; -1: none
  void wantUnreadable(long shard) {
    numbers.putLong(UNREADABLE_WANTED, shard + 1);
  }

  long wantedUnreadable() {
    return numbers.getLong(UNREADABLE_WANTED) - 1;
  }

  void madeUnreadable(long shard) {
    numbers.putLong(UNREADABLE_DONE, shard + 1);
  }

  long unreadable() {
    return numbers.getLong(UNREADABLE_DONE) - 1;
  }
}
