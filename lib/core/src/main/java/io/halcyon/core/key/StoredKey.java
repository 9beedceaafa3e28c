package io.halcyon.core.key;

import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.core.ring.Tokens;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// The format of keys in storage and in frames: a keyspace byte, then the rest. The unsigned
/// lexicographic order of the bytes is the logical order.
///
/// Layout: system `00 | name`; KV `01 | user key`; SQL `02 | table (4) | index (2) | columns |
/// part's offset (2) | part's length (2)`. The *part* is the slice of the columns that determines
/// the shard; its offset counts from the first column byte. Because the key itself locates the
/// part, any process can find a key's shard without the catalog. The offset and length come last,
/// so they do not affect the order.
///
/// A *pinned* table's storage id is `011 | placement group (6 bits) | serial (23 bits)`, and its
/// keys have tokens of that group. A *colocated* table's storage id is `0101 | colocation group (8
/// bits) | serial (20 bits)`, and all its keys have that group's token, whatever their part.
public final class StoredKey {
  public static final byte SYSTEM = 0;
  public static final byte KV = 1;
  public static final byte SQL = 2;

  /// Longest user key, in bytes.
  public static final int KEY_BYTES_MAX = 8 * 1024;

  /// Longest value, in bytes.
  public static final int VALUE_BYTES_MAX = 1024 * 1024;

  /// Bytes before the columns of a SQL key.
  public static final int SQL_PREFIX_BYTES = 7;

  /// Bytes after the columns of a SQL key.
  public static final int SQL_TRAILER_BYTES = 4;

  /// How many storage ids a placement group has.
  public static final int GROUP_STORAGE_IDS = 1 << 23;

  /// How many storage ids a colocation group has.
  public static final int COLOCATION_GROUP_STORAGE_IDS = 1 << 20;

  private static final int COLOCATED_STORAGE_IDS = 0x5000_0000;
  private static final int PINNED_STORAGE_IDS = 0x6000_0000;

  /// The index of keys that consist of a hash; see {@link #withoutValues}.
  private static final short HASH_INDEX = -1;

  private static final int HASH_KEY_BYTES = SQL_PREFIX_BYTES + Long.BYTES;

  private StoredKey() {}

  /// Returns the placement group of a storage id; 0 if it is not pinned.
  public static int groupOf(int storageId) {
    return storageId < PINNED_STORAGE_IDS
        ? PlacementGroups.UNPINNED
        : (storageId - PINNED_STORAGE_IDS) / GROUP_STORAGE_IDS;
  }

  /// Returns the lowest storage id of a placement group other than 0.
  public static int firstStorageId(int group) {
    return PINNED_STORAGE_IDS + group * GROUP_STORAGE_IDS;
  }

  /// Returns the placement group of a stored key, or of a prefix that includes the storage id.
  public static int group(byte[] stored) {
    return group(stored, 0, stored.length);
  }

  private static int group(byte[] buffer, int offset, int length) {
    return length > Integer.BYTES && buffer[offset] == SQL
        ? groupOf((int) KeyEncoder.INT.get(buffer, offset + 1))
        : PlacementGroups.UNPINNED;
  }

  /// Returns the placement group of all keys of a range; empty if they may be in several.
  ///
  /// @param end exclusive; null for no end
  public static OptionalInt groupOfRange(byte[] start, byte @Nullable [] end) {
    int group = group(start);
    boolean one =
        (end != null && Arrays.compareUnsigned(end, groupStart(group + 1)) <= 0)
            || Arrays.compareUnsigned(start, groupStart(PlacementGroups.MAX + 1)) >= 0;
    return one ? OptionalInt.of(group) : OptionalInt.empty();
  }

  private static byte[] groupStart(int group) {
    return storagePrefix(firstStorageId(group));
  }

  private static byte[] storagePrefix(int storageId) {
    return ByteBuffer.allocate(1 + Integer.BYTES).put(SQL).putInt(storageId).array();
  }

  /// Returns the colocation group of a storage id, or {@link ColocationGroups#NONE}.
  public static int colocationGroupOf(int storageId) {
    return storageId >= COLOCATED_STORAGE_IDS && storageId < PINNED_STORAGE_IDS
        ? (storageId - COLOCATED_STORAGE_IDS) / COLOCATION_GROUP_STORAGE_IDS
        : ColocationGroups.NONE;
  }

  /// Returns the lowest storage id of a colocation group.
  public static int firstColocatedStorageId(int colocationGroup) {
    return COLOCATED_STORAGE_IDS + colocationGroup * COLOCATION_GROUP_STORAGE_IDS;
  }

  /// Returns the colocation group of a stored key, or of a prefix that includes the storage id;
  /// {@link ColocationGroups#NONE} if it has none.
  public static int colocationGroup(byte[] stored) {
    return colocationGroup(stored, 0, stored.length);
  }

  /// As {@link #colocationGroup(byte[])}, for a slice.
  public static int colocationGroup(byte[] buffer, int offset, int length) {
    return length > Integer.BYTES && buffer[offset] == SQL
        ? colocationGroupOf((int) KeyEncoder.INT.get(buffer, offset + 1))
        : ColocationGroups.NONE;
  }

  /// Returns the colocation group that has all keys of a range, or {@link ColocationGroups#NONE}.
  ///
  /// @param end exclusive; null for no end
  public static int colocationGroupOfRange(byte[] start, byte @Nullable [] end) {
    int group = colocationGroup(start);
    if (group == ColocationGroups.NONE || end == null) {
      return ColocationGroups.NONE;
    }
    boolean one =
        colocationGroup(end) == group
            || Arrays.compareUnsigned(end, storagePrefix(firstColocatedStorageId(group + 1))) <= 0;
    return one ? group : ColocationGroups.NONE;
  }

  /// Returns a key with the same token that contains no column value of a pinned key, and may
  /// therefore be stored outside its group. Returns an unpinned key unchanged.
  public static byte[] withoutValues(byte[] stored) {
    if (group(stored) == PlacementGroups.UNPINNED) {
      return stored;
    }
    return ByteBuffer.allocate(HASH_KEY_BYTES)
        .put(stored, 0, 1 + Integer.BYTES)
        .putShort(HASH_INDEX)
        .putLong(PlacementGroups.hash(token(stored)))
        .array();
  }

  /// Returns the number of a SQL key's index.
  public static int indexNumber(byte[] stored) {
    return (short) KeyEncoder.SHORT.get(stored, 1 + Integer.BYTES) & 0xFFFF;
  }

  /// Returns the token of the SQL keys that have a distribution part and the storage id of
  /// `prefix`.
  public static long partToken(byte[] prefix, byte[] part) {
    int colocation = colocationGroup(prefix);
    return colocation != ColocationGroups.NONE
        ? ColocationGroups.token(colocation)
        : PlacementGroups.token(group(prefix), Tokens.of(part, 0, part.length));
  }

  /// Returns the stored form of a user's KV key.
  public static byte[] kv(byte[] userKey) {
    return prefixed(KV, userKey);
  }

  /// Returns the stored form of a system key.
  public static byte[] system(byte[] name) {
    return prefixed(SYSTEM, name);
  }

  /// Returns whether a slice is a stored KV key whose user part has an allowed length. Untrusted
  /// keys must pass this check before any other method here is applied to them.
  public static boolean isKv(byte[] buffer, int offset, int length) {
    return length >= 2 && length <= KEY_BYTES_MAX + 1 && buffer[offset] == KV;
  }

  /// Returns whether a slice is the key of user data, either a key-value pair or a row.
  public static boolean isUser(byte[] buffer, int offset, int length) {
    return isKv(buffer, offset, length)
        || (length >= SQL_PREFIX_BYTES && length <= KEY_BYTES_MAX + 1 && buffer[offset] == SQL);
  }

  /// Returns the user's part of a stored key.
  public static byte[] userKey(byte[] stored) {
    byte[] key = new byte[stored.length - 1];
    System.arraycopy(stored, 1, key, 0, key.length);
    return key;
  }

  /// Returns the token of a stored key. A SQL key whose trailer points outside its columns is
  /// malformed, and the whole key is hashed instead.
  public static long token(byte[] buffer, int offset, int length) {
    if (length == 0 || buffer[offset] != SQL) {
      return Tokens.ofKey(buffer, offset + 1, length - 1);
    }
    int group = group(buffer, offset, length);
    if (group == PlacementGroups.UNPINNED) {
      int colocation = colocationGroup(buffer, offset, length);
      return colocation != ColocationGroups.NONE
          ? ColocationGroups.token(colocation)
          : partHash(buffer, offset, length);
    }
    boolean hashed =
        length == HASH_KEY_BYTES
            && (short) KeyEncoder.SHORT.get(buffer, offset + 1 + Integer.BYTES) == HASH_INDEX;
    return PlacementGroups.token(
        group,
        hashed
            ? (long) KeyEncoder.LONG.get(buffer, offset + SQL_PREFIX_BYTES)
            : partHash(buffer, offset, length));
  }

  private static long partHash(byte[] buffer, int offset, int length) {
    int columns = length - SQL_PREFIX_BYTES - SQL_TRAILER_BYTES;
    if (columns >= 0) {
      int trailer = offset + length - SQL_TRAILER_BYTES;
      int partOffset = (short) KeyEncoder.SHORT.get(buffer, trailer) & 0xFFFF;
      int partLength = (short) KeyEncoder.SHORT.get(buffer, trailer + 2) & 0xFFFF;
      if (partOffset + partLength <= columns) {
        return Tokens.of(buffer, offset + SQL_PREFIX_BYTES + partOffset, partLength);
      }
    }
    return Tokens.of(buffer, offset, length);
  }

  /// Returns the part of a well-formed SQL key.
  public static byte[] part(byte[] stored) {
    int trailer = stored.length - SQL_TRAILER_BYTES;
    int from = SQL_PREFIX_BYTES + ((short) KeyEncoder.SHORT.get(stored, trailer) & 0xFFFF);
    int length = (short) KeyEncoder.SHORT.get(stored, trailer + 2) & 0xFFFF;
    return Arrays.copyOfRange(stored, from, from + length);
  }

  /// Returns the part that gives a spread key of the same placement group the token of a
  /// well-formed SQL key.
  public static byte[] routingPart(byte[] stored) {
    int colocation = colocationGroup(stored);
    return colocation == ColocationGroups.NONE ? part(stored) : ColocationGroups.part(colocation);
  }

  /// Returns the token of a stored key.
  public static long token(byte[] stored) {
    return token(stored, 0, stored.length);
  }

  /// Returns the smallest key above every key that starts with `prefix`; null when there is none
  /// (all bytes are 0xFF), which means "to the end".
  public static byte @Nullable [] prefixEnd(byte[] prefix) {
    int last = prefix.length - 1;
    while (last >= 0 && prefix[last] == (byte) 0xFF) {
      last--;
    }
    if (last < 0) {
      return null;
    }
    byte[] end = Arrays.copyOf(prefix, last + 1);
    end[last]++;
    return end;
  }

  private static byte[] prefixed(byte keyspace, byte[] rest) {
    byte[] stored = new byte[rest.length + 1];
    stored[0] = keyspace;
    System.arraycopy(rest, 0, stored, 1, rest.length);
    return stored;
  }
}
