package io.halcyon.node.identity;

import io.halcyon.core.hlc.HlcBound;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Persists the HLC's upper bound in a file of two slots, each `bound (8) | CRC-32C (4)`. Writes
/// alternate between the slots, so a torn write leaves the other slot intact.
///
/// The bound runs {@link #LEAD_MILLIS} ahead, so that one disk write lasts for seconds. {@link
/// #extend} is called periodically to keep that write off the hot path. Thread-safe.
public final class FileHlcBound implements HlcBound, AutoCloseable {
  /// How far the bound runs ahead; a restarted clock begins at most this far ahead of physical
  /// time.
  static final long LEAD_MILLIS = 2_000;

  private static final int SLOT = 12;

  /// Not a `FileChannel`: interrupting one thread that reads the clock would close the channel for
  /// all threads.
  private final RandomAccessFile slots;

  private final PhysicalClock physical;
  private volatile long bound;
  private volatile @Nullable IOException refused;
  private int nextSlot;

  private FileHlcBound(RandomAccessFile slots, PhysicalClock physical, long bound, int nextSlot) {
    this.slots = slots;
    this.physical = physical;
    this.bound = bound;
    this.nextSlot = nextSlot;
  }

  /// @param expected whether the file must exist and contain a bound
  /// @throws IOException if the file is damaged or missing, because the clock could then go back
  static FileHlcBound open(Path file, PhysicalClock physical, boolean expected) throws IOException {
    RandomAccessFile slots = new RandomAccessFile(file.toFile(), "rwd");
    long size = slots.length();
    long first = readSlot(slots, 0);
    long second = readSlot(slots, SLOT);
    long bound = Math.max(first, second);
    if (bound < 0 && (size > 0 || expected)) {
      slots.close();
      throw new IOException(
          "clock bound file "
              + file
              + (size > 0 ? " is damaged" : " is missing or empty")
              + "; empty the data directory to let the node join as a new one");
    }
    // The slot with the current bound is not overwritten until the other slot has a greater one.
    FileHlcBound opened =
        new FileHlcBound(slots, physical, Math.max(0, bound), first >= second ? 1 : 0);
    if (bound < 0) {
      opened.raise(0);
    }
    return opened;
  }

  private static long readSlot(RandomAccessFile slots, int position) throws IOException {
    if (slots.length() < position + SLOT) {
      return -1;
    }
    ByteBuffer slot = ByteBuffer.allocate(SLOT);
    slots.seek(position);
    slots.readFully(slot.array());
    return slot.getInt(8) == checksum(slot.getLong(0)) ? slot.getLong(0) : -1;
  }

  private static int checksum(long bound) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(8).putLong(0, bound));
    return (int) crc.getValue();
  }

  @Override
  public long current() {
    return bound;
  }

  /// Returns a physical time that the node had reached when it last raised the bound.
  public long reachedMillis() {
    return Math.max(0, HlcTimestamp.millisOf(bound) - LEAD_MILLIS);
  }

  @Override
  public void ensureAbove(long packed) {
    if (packed > bound) {
      raise(packed);
    }
  }

  /// Raises the bound in advance when less than half of its lead over `packed` is left.
  ///
  /// @throws UncheckedIOException if the disk write fails, or an earlier one has failed on any
  ///   thread
  public void extend(long packed) {
    IOException earlier = refused;
    if (earlier != null) {
      throw refusal(earlier);
    }
    if (packed + HlcTimestamp.packMillis(LEAD_MILLIS / 2) > bound) {
      raise(packed);
    }
  }

  private synchronized void raise(long packed) {
    // Ahead of physical time, not of the HLC, which would otherwise ratchet up with every restart.
    long raised = Math.max(packed, HlcTimestamp.packMillis(physical.millis() + LEAD_MILLIS));
    if (raised <= bound) {
      return;
    }
    ByteBuffer slot = ByteBuffer.allocate(SLOT).putLong(raised).putInt(checksum(raised));
    try {
      slots.seek((long) nextSlot * SLOT);
      slots.write(slot.array());
    } catch (IOException e) {
      refused = e;
      throw refusal(e);
    }
    nextSlot = 1 - nextSlot;
    bound = raised;
  }

  private static UncheckedIOException refusal(IOException cause) {
    return new UncheckedIOException("cannot make the clock's bound durable", cause);
  }

  @Override
  public synchronized void close() throws IOException {
    slots.close();
  }
}
