package io.halcyon.raftstorage.engine.export;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Spans of written keys with their timestamps, in chunks of bytes, oldest first.
///
/// Layout of a span: `timestamp (8) | length of first (2) | length of last, 0 for a single key (2)
/// | first | last`.
///
/// Not thread-safe, but written bytes never change, so any thread may read the {@link Chunk}s.
final class SpanLog {
  static final int CHUNK_BYTES = 16 << 10;
  private static final int HEADER_BYTES = 12;

  private final Deque<Chunk> full = new ArrayDeque<>();
  private ByteBuffer open = ByteBuffer.allocate(0);
  private long openMaxTimestamp;
  private long fullBytes;

  /// Keys from `first` to `last`, both inclusive, that were written at or before a timestamp.
  record Span(byte[] first, byte[] last, long timestamp) {
    Span union(Span other) {
      return new Span(
          Arrays.compareUnsigned(first, other.first) <= 0 ? first : other.first,
          Arrays.compareUnsigned(last, other.last) >= 0 ? last : other.last,
          Math.max(timestamp, other.timestamp));
    }
  }

  record Chunk(byte[] bytes, int length, long maxTimestamp) {
    void forEach(Consumer<Span> action) {
      ByteBuffer spans = ByteBuffer.wrap(bytes, 0, length);
      while (spans.hasRemaining()) {
        long timestamp = spans.getLong();
        byte[] first = new byte[spans.getChar()];
        int lastLength = spans.getChar();
        byte[] last = lastLength == 0 ? first : new byte[lastLength];
        spans.get(first).get(last, 0, lastLength);
        action.accept(new Span(first, last, timestamp));
      }
    }
  }

  void add(byte[] buffer, int keyOffset, int keyLength, long timestamp) {
    header(timestamp, keyLength, 0).put(buffer, keyOffset, keyLength);
  }

  void add(Span span) {
    header(span.timestamp(), span.first().length, span.last().length)
        .put(span.first())
        .put(span.last());
  }

  private ByteBuffer header(long timestamp, int firstLength, int lastLength) {
    int bytes = HEADER_BYTES + firstLength + lastLength;
    if (open.remaining() < bytes) {
      full.add(openChunk());
      fullBytes += open.capacity();
      open = ByteBuffer.allocate(Math.max(CHUNK_BYTES, bytes));
      openMaxTimestamp = 0;
    }
    openMaxTimestamp = Math.max(openMaxTimestamp, timestamp);
    return open.putLong(timestamp).putChar((char) firstLength).putChar((char) lastLength);
  }

  private Chunk openChunk() {
    return new Chunk(open.array(), open.position(), openMaxTimestamp);
  }

  /// Returns the size of the chunks that {@link #removeOldest} can remove.
  long fullBytes() {
    return fullBytes;
  }

  Chunk removeOldest() {
    Chunk oldest = full.remove();
    fullBytes -= oldest.bytes().length;
    return oldest;
  }

  /// Returns the chunks that have a span above a timestamp.
  List<Chunk> after(long timestamp) {
    return Stream.concat(full.stream(), Stream.of(openChunk()))
        .filter(chunk -> chunk.maxTimestamp() > timestamp)
        .toList();
  }
}
