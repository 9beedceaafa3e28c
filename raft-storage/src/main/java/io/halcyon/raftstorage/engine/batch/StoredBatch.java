package io.halcyon.raftstorage.engine.batch;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/// The header of a stored batch. The package's documentation has the layout.
///
/// @param name unique in the store
/// @param transaction the record that all of the batch's intents have in common
@SuppressWarnings("ArrayRecordComponent") // compared by name
public record StoredBatch(Key name, Key first, Key last, int count, int bytes, byte[] transaction) {
  private static final byte FORMAT = 1;
  private static final int FIXED_BYTES = 1 + 2 * Integer.BYTES + 2 * Short.BYTES;

  public Span span() {
    return new Span(first, last.next());
  }

  public byte[] encode() {
    byte[] low = first.bytes();
    byte[] high = last.bytes();
    return ByteBuffer.allocate(FIXED_BYTES + low.length + high.length + transaction.length)
        .put(FORMAT)
        .putInt(count)
        .putInt(bytes)
        .putShort((short) low.length)
        .put(low)
        .putShort((short) high.length)
        .put(high)
        .put(transaction)
        .array();
  }

  /// @throws IllegalArgumentException if the record does not follow the layout
  static StoredBatch decode(Key name, byte[] record) {
    ByteBuffer in = ByteBuffer.wrap(record);
    try {
      if (in.get() != FORMAT) {
        throw new IllegalArgumentException("format " + record[0]);
      }
      int count = in.getInt();
      int bytes = in.getInt();
      Key first = new Key(take(in, Short.toUnsignedInt(in.getShort())));
      Key last = new Key(take(in, Short.toUnsignedInt(in.getShort())));
      return new StoredBatch(name, first, last, count, bytes, take(in, in.remaining()));
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("cut off", e);
    }
  }

  private static byte[] take(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
