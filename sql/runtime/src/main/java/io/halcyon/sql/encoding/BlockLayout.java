package io.halcyon.sql.encoding;

import io.halcyon.core.key.StoredKey;
import java.util.Arrays;

/// How an index's entries fall into key blocks. The shard key of such an entry omits the last byte
/// of an integer column, so that {@value #VALUES} consecutive values share a token.
///
/// If that column leads, a key is `storage id and index (7) | marker (1) | block (3 or 7) | offset
/// (1) | rest`. Blocks and offsets are unsigned and ascend with the keys, also for a descending
/// column. The methods that take a range require such a layout, and a range within the index.
public enum BlockLayout {
  /// Each value has its own token.
  NONE(0),
  /// Other columns come first, so the bounds of a range do not tell its blocks.
  TRAILING(0),
  INT4(Integer.BYTES - 1),
  INT8(Long.BYTES - 1);

  /// The number of values in a block.
  public static final int VALUES = 256;

  /// A range of more blocks is read at all shards.
  public static final int ROUTED_MAX = 32;

  private static final byte VALUE_MARKER = 2;
  private static final int BLOCK_AT = StoredKey.SQL_PREFIX_BYTES + 1;

  private final int blockBytes;

  BlockLayout(int blockBytes) {
    this.blockBytes = blockBytes;
  }

  /// Returns whether keys begin with their block.
  public boolean leads() {
    return blockBytes > 0;
  }

  /// Returns how many of the bytes of the shard key's columns determine the token.
  public int partBytes(int columnBytes) {
    return this == NONE ? columnBytes : columnBytes - 1;
  }

  /// Returns the highest block.
  public long blockMax() {
    return (1L << (Byte.SIZE * blockBytes)) - 1;
  }

  /// Returns the block of a key, or of the first key at or after a bound.
  public long block(byte[] bound) {
    int marker = byteAt(bound, StoredKey.SQL_PREFIX_BYTES);
    if (marker != VALUE_MARKER) {
      return marker < VALUE_MARKER ? 0 : blockMax();
    }
    long block = 0;
    for (int i = 0; i < blockBytes; i++) {
      block = block << Byte.SIZE | byteAt(bound, BLOCK_AT + i);
    }
    return block;
  }

  /// Returns the position of a key or a bound within its {@link #block}.
  public int offset(byte[] bound) {
    return byteAt(bound, BLOCK_AT + blockBytes);
  }

  /// Returns the last block that may have a key of a range.
  public long lastBlock(KeyRange range) {
    byte[] end = range.toBefore();
    int prefix = StoredKey.SQL_PREFIX_BYTES;
    if (end.length < prefix || !Arrays.equals(end, 0, prefix, range.start(), 0, prefix)) {
      return blockMax();
    }
    long block = block(end);
    boolean beforeBlock =
        byteAt(end, prefix) == VALUE_MARKER
            && offset(end) == 0
            && end.length <= BLOCK_AT + blockBytes + 1;
    return beforeBlock ? block - 1 : block;
  }

  /// Returns the common prefix of a block's keys in the index of a range.
  public byte[] prefix(KeyRange range, long block) {
    byte[] prefix = Arrays.copyOf(range.start(), BLOCK_AT + blockBytes);
    prefix[StoredKey.SQL_PREFIX_BYTES] = VALUE_MARKER;
    for (int i = 0; i < blockBytes; i++) {
      prefix[prefix.length - 1 - i] = (byte) (block >>> (Byte.SIZE * i));
    }
    return prefix;
  }

  /// Returns the tokens of a range's blocks, at least one.
  long[] tokens(KeyRange range) {
    long first = block(range.start());
    long last = Math.max(first, lastBlock(range));
    long[] tokens = new long[Math.toIntExact(last - first + 1)];
    for (int i = 0; i < tokens.length; i++) {
      byte[] prefix = prefix(range, first + i);
      byte[] part = Arrays.copyOfRange(prefix, StoredKey.SQL_PREFIX_BYTES, prefix.length);
      tokens[i] = StoredKey.partToken(prefix, part);
    }
    return tokens;
  }

  /// A bound that ends early sorts before the same bytes followed by zeros, and no key is between.
  private static int byteAt(byte[] bound, int at) {
    return at < bound.length ? bound[at] & 0xFF : 0;
  }
}
