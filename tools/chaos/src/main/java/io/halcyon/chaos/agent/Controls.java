package io.halcyon.chaos.agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.random.RandomGenerator;

/// A file in the memory of two processes: the test writes, the server reads.
///
/// Layout, numbers of 8 bytes each: `clock ahead, ms | clock too fast, ppm | since, ms | pause
/// before each force, ns | delay of what arrives, ns | up to how much more, ns | heap left, bytes;
/// 0: all | heap taken away, bytes | shard whose log entries are held up; 0: none | how many are |
/// shard whose tables are unreadable, plus 1; 0: none | the same as the server has carried it out`.
/// The server writes how much heap is taken away, how many entries are held up, and the last
/// number. Then one byte for each host of the subnet: 1 if nothing from it is delayed.
final class Controls {
  private static final int AHEAD = 0;
  private static final int TOO_FAST = 8;
  private static final int SINCE = 16;
  private static final int FORCE_PAUSE = 24;
  private static final int DELAY = 32;
  private static final int JITTER = 40;
  private static final int HEAP_LEFT = 48;
  private static final int HEAP_HELD = 56;
  private static final int HELD_SHARD = 64;
  private static final int ENTRIES_HELD = 72;
  private static final int UNREADABLE_WANTED = 80;
  private static final int UNREADABLE_DONE = 88;
  private static final int NEAR = 96;
  private static final int BYTES = NEAR + 256;
  private static final long MILLION = 1_000_000;

  private final ByteBuffer numbers;

  private Controls(ByteBuffer numbers) {
    this.numbers = numbers;
  }

  /// Opens the file, and makes it if it is not there: then everything is as it should be.
  static Controls open(Path file) {
    try (FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      return new Controls(channel.map(FileChannel.MapMode.READ_WRITE, 0, BYTES));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open " + file, e);
    }
  }

  /// @param nowMillis from when on the clock is too fast
  void clock(long aheadMillis, long tooFastPpm, long nowMillis) {
    numbers.putLong(TOO_FAST, 0);
    numbers.putLong(SINCE, nowMillis);
    numbers.putLong(AHEAD, aheadMillis);
    numbers.putLong(TOO_FAST, tooFastPpm);
  }

  /// Returns what the clock shows when it is really `millis`.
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

  /// @param bytes of the heap that the server may have; 0: all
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

  /// @param shard of data, whose entries are held up from now on; 0: none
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

  /// @param shard whose tables shall be unreadable; -1: none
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

  /// @param leastNanos of everything that arrives
  /// @param jitterNanos how much more it may be
  void delay(long leastNanos, long jitterNanos) {
    numbers.putLong(JITTER, jitterNanos);
    numbers.putLong(DELAY, leastNanos);
  }

  /// @param host the last byte of its address
  void near(int host) {
    numbers.put(NEAR + host, (byte) 1);
  }

  boolean isNear(int host) {
    return numbers.get(NEAR + host) != 0;
  }

  /// Returns how much later something arrives.
  long delayNanos(RandomGenerator random) {
    long least = numbers.getLong(DELAY);
    return least == 0 ? 0 : least + random.nextLong(numbers.getLong(JITTER) + 1);
  }
}
