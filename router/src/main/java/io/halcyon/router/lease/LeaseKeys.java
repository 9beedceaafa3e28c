package io.halcyon.router.lease;

import com.google.protobuf.ByteString;
import io.halcyon.core.key.StoredKey;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Objects;

/// The stored keys of leases and locks. They are rows of a storage id that is in no catalog, so
/// scans, watches, feeds, exports and restores skip them.
///
/// | index | columns | on the shard of | value |
/// |---|---|---|---|
/// | 1, leases | lease | the lease | `StoredLease` |
/// | 2, attachments | lease, hash of the key | the lease | the stored key |
/// | 3, claims | lease, hash of the name | the lease | the lock's name |
/// | 4, locks | hash of the name | the name | `StoredLock` |
/// | 5, expiry queue | time, lease | one shard for all | nothing |
final class LeaseKeys {
  private static final int TABLE = 2;
  private static final int LEASES = 1;
  private static final int ATTACHMENTS = 2;
  private static final int CLAIMS = 3;
  private static final int LOCKS = 4;
  private static final int EXPIRIES = 5;

  private LeaseKeys() {}

  static Key lease(long lease) {
    return key(LEASES, lease, new byte[0], Long.BYTES);
  }

  static Span leases() {
    return withPrefix(Arrays.copyOf(prefix(LEASES, 0), StoredKey.SQL_PREFIX_BYTES));
  }

  static long idOfLease(Key key) {
    return ByteBuffer.wrap(key.bytes()).getLong(StoredKey.SQL_PREFIX_BYTES);
  }

  static Key attachment(long lease, Key key) {
    return key(ATTACHMENTS, lease, hash(key.bytes()), Long.BYTES);
  }

  static Span attachments(long lease) {
    return all(ATTACHMENTS, lease);
  }

  static Key claim(long lease, ByteString name) {
    return key(CLAIMS, lease, hash(name.toByteArray()), Long.BYTES);
  }

  static Span claims(long lease) {
    return all(CLAIMS, lease);
  }

  static Key lock(ByteString name) {
    byte[] hash = hash(name.toByteArray());
    return key(
        LOCKS,
        ByteBuffer.wrap(hash).getLong(),
        Arrays.copyOfRange(hash, Long.BYTES, hash.length),
        Long.BYTES);
  }

  static Key expiry(long millis, long lease) {
    return key(EXPIRIES, millis, ByteBuffer.allocate(Long.BYTES).putLong(lease).array(), 0);
  }

  static long leaseOfExpiry(ByteString key) {
    return ByteBuffer.wrap(key.toByteArray()).getLong(StoredKey.SQL_PREFIX_BYTES + Long.BYTES);
  }

  private static Span all(int index, long first) {
    return withPrefix(prefix(index, first));
  }

  private static Span withPrefix(byte[] prefix) {
    return new Span(new Key(prefix), new Key(Objects.requireNonNull(StoredKey.prefixEnd(prefix))));
  }

  private static Key key(int index, long first, byte[] rest, int partBytes) {
    byte[] prefix = prefix(index, first);
    ByteBuffer key = ByteBuffer.allocate(prefix.length + rest.length + StoredKey.SQL_TRAILER_BYTES);
    key.put(prefix).put(rest).putShort((short) 0).putShort((short) partBytes);
    return new Key(key.array());
  }

  private static byte[] prefix(int index, long first) {
    ByteBuffer prefix = ByteBuffer.allocate(StoredKey.SQL_PREFIX_BYTES + Long.BYTES);
    prefix.put(StoredKey.SQL).putInt(TABLE).putShort((short) index).putLong(first);
    return prefix.array();
  }

  /// Keys are hashed because they may be too long to embed in another key.
  private static byte[] hash(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }
}
