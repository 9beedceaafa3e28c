package io.halcyon.router.pgwire;

import io.halcyon.sql.context.Client.ClientGone;
import io.halcyon.sql.text.scalar.Encoding;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/// Writes messages to a buffer, which is flushed when it is large enough or the client waits for
/// it. Owned by the connection's thread.
final class MessageWriter {
  private static final int FLUSH_BYTES = 32 * 1024;

  private static final int FIRST_BYTES = 8 * 1024;

  private final OutputStream out;
  private byte[] buffer = new byte[FIRST_BYTES];
  private int length;
  private long flushed;
  private int start;
  private boolean unfinished;
  private Encoding encoding = Encoding.UTF8;

  MessageWriter(OutputStream out) {
    this.out = out;
  }

  /// Begins a message. It overwrites an unfinished message, whose construction has failed.
  MessageWriter begin(char type) {
    if (unfinished) {
      length = start - 1;
    }
    unfinished = true;
    ensureCapacity(5);
    buffer[length++] = (byte) type;
    start = length;
    length += 4;
    return this;
  }

  MessageWriter int8(int value) {
    ensureCapacity(1);
    buffer[length++] = (byte) value;
    return this;
  }

  MessageWriter int16(int value) {
    ensureCapacity(2);
    buffer[length++] = (byte) (value >>> 8);
    buffer[length++] = (byte) value;
    return this;
  }

  MessageWriter int32(int value) {
    ensureCapacity(4);
    set(length, value);
    length += 4;
    return this;
  }

  MessageWriter int64(long value) {
    return int32((int) (value >>> 32)).int32((int) value);
  }

  /// @throws io.halcyon.sql.error.SqlError if the client's encoding lacks a character
  MessageWriter text(String text) {
    return bytes(encoding.encode(text)).int8(0);
  }

  /// Writes the text of an error or notice, which must not fail in any client encoding.
  MessageWriter reportText(String text) {
    return bytes(encoding.encodeLeniently(text)).int8(0);
  }

  Encoding encoding() {
    return encoding;
  }

  void encoding(Encoding ofClient) {
    encoding = ofClient;
  }

  MessageWriter bytes(byte[] bytes) {
    ensureCapacity(bytes.length);
    System.arraycopy(bytes, 0, buffer, length, bytes.length);
    length += bytes.length;
    return this;
  }

  /// Ends the message.
  void end() {
    unfinished = false;
    set(start, length - start);
    if (length >= FLUSH_BYTES) {
      flush();
    }
  }

  /// Returns the number of bytes written so far. Valid only between messages.
  long position() {
    return flushed + length;
  }

  /// Retracts the messages written since a {@link #position}, unless some of them have been
  /// flushed.
  void retractTo(long position) {
    if (position >= flushed) {
      length = (int) (position - flushed);
      unfinished = false;
    }
  }

  /// Sends a single byte without message framing.
  void sendRawByte(char c) {
    int8(c);
    flush();
  }

  void flush() {
    try {
      out.write(buffer, 0, length);
      out.flush();
      flushed += length;
      length = 0;
    } catch (IOException e) {
      throw new ClientGone(e);
    }
  }

  /// Like {@link #flush}, at the end of a response. Also shrinks a buffer that large rows have
  /// grown.
  void finish() {
    flush();
    if (buffer.length > 2 * FLUSH_BYTES) {
      buffer = new byte[FIRST_BYTES];
    }
  }

  private void set(int at, int value) {
    buffer[at] = (byte) (value >>> 24);
    buffer[at + 1] = (byte) (value >>> 16);
    buffer[at + 2] = (byte) (value >>> 8);
    buffer[at + 3] = (byte) value;
  }

  private void ensureCapacity(int count) {
    if (buffer.length - length < count) {
      buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, length + count));
    }
  }
}
