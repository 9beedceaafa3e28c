package io.halcyon.sql.auth.privilege;

import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.sql.text.scalar.BytesText;
import io.halcyon.sql.value.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// An access to a range of stored keys of the key-value interface, with the privilege that it
/// needs.
///
/// @param start inclusive
/// @param end exclusive
/// @param storedBytes the size of the key and the value that it stores; 0 if it stores none
public record KeyAccess(KeyRight privilege, byte[] start, byte[] end, int storedBytes) {
  private static final int AREA_BYTES_MAX = 64;

  public KeyAccess(KeyRight privilege, byte[] start, byte[] end) {
    this(privilege, start, end, 0);
  }

  /// Returns the access that stores a value under one stored key.
  public static KeyAccess ofPut(byte[] key, int valueBytes) {
    return new KeyAccess(
        KeyRight.WRITE, key, Arrays.copyOf(key, key.length + 1), key.length + valueBytes);
  }

  /// Returns the bytes that some accesses store under a prefix of stored keys.
  public static long bytesStoredUnder(byte[] prefix, List<KeyAccess> accesses) {
    long bytes = 0;
    for (KeyAccess access : accesses) {
      if (access.start.length >= prefix.length
          && Arrays.equals(access.start, 0, prefix.length, prefix, 0, prefix.length)) {
        bytes += access.storedBytes;
      }
    }
    return bytes;
  }

  /// Returns the access to one stored key.
  public static KeyAccess of(KeyRight privilege, byte[] key) {
    return new KeyAccess(privilege, key, Arrays.copyOf(key, key.length + 1));
  }

  /// Returns the access to all stored keys with a prefix.
  public static KeyAccess ofPrefix(KeyRight privilege, byte[] prefix) {
    return new KeyAccess(privilege, prefix, Objects.requireNonNull(StoredKey.prefixEnd(prefix)));
  }

  /// Returns the longest common prefix of the keys, without the keyspace byte.
  byte[] prefix() {
    int common = Arrays.mismatch(start, end);
    // The range from `a/` to `a0` has the prefix `a/`, although its bounds share only `a`.
    boolean whole =
        common >= 0
            && common < start.length
            && end.length == common + 1
            && (end[common] & 0xFF) == (start[common] & 0xFF) + 1;
    int length = whole ? common + 1 : common;
    return Arrays.copyOfRange(start, Math.min(1, length), length);
  }

  /// Returns the common prefix up to the last `/` or `:`, such as `keys 'orders/'`. This suffices
  /// for the audit log, which should not reveal keys.
  public String auditPrefix() {
    byte[] common = prefix();
    int length = Math.min(common.length, AREA_BYTES_MAX);
    while (length > 0 && common[length - 1] != '/' && common[length - 1] != ':') {
      length--;
    }
    return "keys '%s'".formatted(BytesText.writeEscaped(new Bytes(Arrays.copyOf(common, length))));
  }
}
