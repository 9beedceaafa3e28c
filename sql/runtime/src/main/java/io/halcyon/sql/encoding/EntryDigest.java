package io.halcyon.sql.encoding;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// An order-independent checksum of a set of entries: the sum of their hashes (Clarke et al.,
/// "Incremental Multiset Hash Functions", 2003: MSet-VAdd-Hash). It detects accidental differences,
/// not forgeries. Owned by one thread.
public final class EntryDigest {
  private final MessageDigest hash = sha256();
  private long count;
  private long high;
  private long low;

  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  public void add(byte[] key, byte[] value) {
    hash.update(ByteBuffer.allocate(Integer.BYTES).putInt(key.length).array());
    hash.update(key);
    ByteBuffer hashed = ByteBuffer.wrap(hash.digest(value));
    count++;
    high += hashed.getLong();
    low += hashed.getLong();
  }

  public long count() {
    return count;
  }

  public boolean isOfSameEntriesAs(EntryDigest other) {
    return count == other.count && high == other.high && low == other.low;
  }
}
