package io.halcyon.raftstorage.entry;

import java.lang.ref.WeakReference;
import java.util.Arrays;

/// Grows and shrinks a buffer that each replica reuses for its entries. Between entries a large one
/// is held only weakly: a run of large entries reuses it, but it costs no heap that is needed.
///
/// Not thread-safe.
public final class SpareBuffer {
  /// The most that a replica keeps between entries, of each buffer.
  public static final int RETAINED_BYTES_MAX = 64 << 10;

  private WeakReference<byte[]> large = new WeakReference<>(null);

  /// Returns a buffer of at least `needed` bytes that begins with the content of `buffer`. The rest
  /// is undefined.
  public byte[] grow(byte[] buffer, int needed) {
    byte[] spare = needed > RETAINED_BYTES_MAX ? large.get() : null;
    if (spare == null || spare.length < needed) {
      return Arrays.copyOf(buffer, Math.max(needed, (int) Math.min(2L * buffer.length, 1 << 30)));
    }
    System.arraycopy(buffer, 0, spare, 0, buffer.length);
    return spare;
  }

  /// Returns the buffer to keep for the next entry, whose content is undefined.
  public byte[] shrink(byte[] buffer, int initialBytes) {
    if (buffer.length <= RETAINED_BYTES_MAX) {
      return buffer;
    }
    large = new WeakReference<>(buffer);
    return new byte[initialBytes];
  }
}
