package io.halcyon.backup.store;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.services.s3.S3Client;

/// Reads an object with ranged requests, and retries a range whose response is truncated. Holds one
/// range in memory. Not thread-safe.
final class ObjectInput extends InputStream {
  private static final int PIECE_BYTES = 8 << 20;

  private final BucketRequests requests;
  private final String bucket;
  private final String key;
  private final long size;
  private byte[] piece = {};
  private int offset;
  private long next;

  ObjectInput(BucketRequests requests, String bucket, String key, long size) {
    this.requests = requests;
    this.bucket = bucket;
    this.key = key;
    this.size = size;
  }

  private boolean fill() throws IOException {
    if (offset < piece.length) {
      return true;
    }
    if (next >= size) {
      return false;
    }
    int length = (int) Math.min(size - next, PIECE_BYTES);
    piece =
        requests.send(
            "s3://" + bucket + "/" + key, client -> range(client, bucket, key, next, length));
    next += length;
    offset = 0;
    return true;
  }

  /// Reads a range of an object in one request.
  static byte[] range(S3Client client, String bucket, String key, long from, int length) {
    String range = "bytes=" + from + "-" + (from + length - 1);
    byte[] bytes =
        client.getObjectAsBytes(r -> r.bucket(bucket).key(key).range(range)).asByteArrayUnsafe();
    if (bytes.length != length) {
      throw RetryableException.create(
          "%d bytes came instead of %d".formatted(bytes.length, length));
    }
    return bytes;
  }

  @Override
  public int read() throws IOException {
    return fill() ? piece[offset++] & 0xFF : -1;
  }

  @Override
  public int read(byte[] bytes, int at, int length) throws IOException {
    Objects.checkFromIndexSize(at, length, bytes.length);
    if (length == 0) {
      return 0;
    }
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, piece.length - offset);
    System.arraycopy(piece, offset, bytes, at, count);
    offset += count;
    return count;
  }
}
