package io.halcyon.raftstorage.engine.format;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.RequestId;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Encodes the on-disk keys and values; {@link ColumnFamily} documents the layouts. Numbers are
/// big-endian, so their byte order is their numeric order.
///
/// A key embedded in a longer key is escaped, which preserves its order and makes it prefix-free:
/// `00` becomes `00 FF`, and `00 01` terminates the key.
public final class Layout {
  public static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  public static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  public static final VarHandle SHORT =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);

  public static final int BUCKET_BYTES = 4;
  static final int TERMINATOR_BYTES = 2;
  public static final int TIMESTAMP_BYTES = 8;
  public static final int OUTCOME_KEY_BYTES = BUCKET_BYTES + 16;

  /// Bytes before the value in a record of `newest`.
  public static final int NEWEST_HEADER = 16;

  /// Bytes before the value in a record of `history`.
  public static final int HISTORY_HEADER = 17;

  public static final byte SUPERSEDED_BY_PUT = 0;
  public static final byte SUPERSEDED_BY_DELETE = 1;

  /// A bucket spans 2^16 ms, about 66 s. This is the granularity of garbage collection.
  private static final int BUCKET_MILLIS_BITS = 16;

  private static final byte ESCAPE = 0;
  private static final byte ESCAPED_ZERO = (byte) 0xFF;
  private static final byte TERMINATOR = 1;

  private Layout() {}

  public static int bucketOfMillis(long millis) {
    return (int) Math.min(millis >>> BUCKET_MILLIS_BITS, Integer.MAX_VALUE);
  }

  /// Returns the latest time that lies in a bucket.
  public static long lastMillisOf(int bucket) {
    return bucket == Integer.MAX_VALUE ? Long.MAX_VALUE : ((bucket + 1L) << BUCKET_MILLIS_BITS) - 1;
  }

  public static int bucket(long ts) {
    return bucketOfMillis(HlcTimestamp.millisOf(ts));
  }

  public static byte[] bucketKey(int bucket) {
    byte[] key = new byte[BUCKET_BYTES];
    INT.set(key, 0, bucket);
    return key;
  }

  public static int escapedLength(byte[] key, int offset, int length) {
    int escaped = length;
    for (int i = offset; i < offset + length; i++) {
      if (key[i] == ESCAPE) {
        escaped++;
      }
    }
    return escaped;
  }

  /// Writes the escaped key without a terminator; returns the position after it.
  static int escape(byte[] key, int offset, int length, byte[] target, int at) {
    int to = at;
    for (int i = offset; i < offset + length; i++) {
      target[to++] = key[i];
      if (key[i] == ESCAPE) {
        target[to++] = ESCAPED_ZERO;
      }
    }
    return to;
  }

  /// Returns the length of a history key whose escaped key has `escapedLength` bytes.
  public static int historyKeyLength(int escapedLength) {
    return BUCKET_BYTES + escapedLength + TERMINATOR_BYTES + TIMESTAMP_BYTES;
  }

  public static void writeHistoryKey(
      byte[] key, int offset, int length, long supersededTs, byte[] target, int at) {
    INT.set(target, at, bucket(supersededTs));
    writeHistoryKeyTail(key, offset, length, supersededTs, target, at + BUCKET_BYTES);
  }

  public static byte[] historyKey(
      byte[] key, int offset, int length, int bucket, long supersededTs) {
    byte[] target = new byte[historyKeyLength(escapedLength(key, offset, length))];
    INT.set(target, 0, bucket);
    writeHistoryKeyTail(key, offset, length, supersededTs, target, BUCKET_BYTES);
    return target;
  }

  private static void writeHistoryKeyTail(
      byte[] key, int offset, int length, long supersededTs, byte[] target, int at) {
    int to = escape(key, offset, length, target, at);
    target[to++] = ESCAPE;
    target[to++] = TERMINATOR;
    LONG.set(target, to, supersededTs);
  }

  /// Returns the least history key of a bucket whose key is at or above `key`.
  public static byte[] historyFrom(int bucket, byte[] key) {
    byte[] target = new byte[BUCKET_BYTES + escapedLength(key, 0, key.length)];
    INT.set(target, 0, bucket);
    escape(key, 0, key.length, target, BUCKET_BYTES);
    return target;
  }

  public static int historyBucket(byte[] historyKey) {
    return (int) INT.get(historyKey, 0);
  }

  /// Returns the superseded timestamp of a history key of `length` bytes.
  public static long historySuperseded(byte[] historyKey, int length) {
    return (long) LONG.get(historyKey, length - TIMESTAMP_BYTES);
  }

  /// Returns the key inside a history key of `length` bytes.
  public static byte[] historyUserKey(byte[] historyKey, int length) {
    return historyUserKey(historyKey, 0, length);
  }

  static byte[] historyUserKey(byte[] historyKey, int offset, int length) {
    int start = offset + BUCKET_BYTES;
    int end = offset + length - TIMESTAMP_BYTES - TERMINATOR_BYTES;
    byte[] key = new byte[end - start];
    int to = 0;
    for (int i = start; i < end; i++) {
      key[to++] = historyKey[i];
      if (historyKey[i] == ESCAPE) {
        i++;
      }
    }
    return to == key.length ? key : Arrays.copyOf(key, to);
  }

  public static byte[] rememberedKey(long createdMillis, byte[] key) {
    byte[] target = new byte[BUCKET_BYTES + key.length];
    INT.set(target, 0, bucketOfMillis(Math.max(0, createdMillis)));
    System.arraycopy(key, 0, target, BUCKET_BYTES, key.length);
    return target;
  }

  public static byte[] outcomeKey(RequestId id) {
    byte[] key = new byte[OUTCOME_KEY_BYTES];
    INT.set(key, 0, bucketOfMillis(Math.max(0, id.createdMillis())));
    LONG.set(key, 4, id.session());
    LONG.set(key, 12, id.sequence());
    return key;
  }

  /// Returns the smallest key after `key`.
  public static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  public static byte[] millisKey(long millis) {
    byte[] key = new byte[TIMESTAMP_BYTES];
    LONG.set(key, 0, millis);
    return key;
  }
}
