package io.halcyon.sql.auth.privilege;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.text.scalar.BytesText;
import io.halcyon.sql.value.Bytes;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/// A user's privileges on keys of the key-value interface. Immutable.
public final class KeyPrivileges {
  /// Limits the prefix in an error message. Keys may be long, and a grant on a shorter prefix also
  /// covers them.
  private static final int REPORTED_PREFIX_BYTES_MAX = 64;

  /// The privileges of superusers.
  static final KeyPrivileges ALL = of(List.of(RoleDescriptor.KEY_VALUE));

  // For each privilege, ranges of stored keys as a map from start to end. They neither overlap nor
  // touch.
  private final Map<KeyRight, NavigableMap<byte[], byte[]>> ranges = new EnumMap<>(KeyRight.class);
  private final boolean all;

  private KeyPrivileges(List<RoleDescriptor> roles) {
    for (KeyRight privilege : KeyRight.values()) {
      ranges.put(privilege, ranges(roles, privilege));
    }
    byte[] everything = {StoredKey.KV};
    this.all =
        Arrays.stream(KeyRight.values())
            .allMatch(privilege -> allows(KeyAccess.ofPrefix(privilege, everything)));
  }

  /// Returns the union of the roles' privileges.
  static KeyPrivileges of(List<RoleDescriptor> roles) {
    return new KeyPrivileges(roles);
  }

  private static NavigableMap<byte[], byte[]> ranges(
      List<RoleDescriptor> roles, KeyRight privilege) {
    NavigableMap<byte[], byte[]> granted = new TreeMap<>(Arrays::compareUnsigned);
    for (RoleDescriptor role : roles) {
      role.keys()
          .forEach((prefix, privileges) -> {
            if (privileges.contains(privilege)) {
              KeyAccess keys =
                  KeyAccess.ofPrefix(privilege, StoredKey.kv(HexFormat.of().parseHex(prefix)));
              granted.put(keys.start(), keys.end());
            }
          });
    }
    NavigableMap<byte[], byte[]> merged = new TreeMap<>(Arrays::compareUnsigned);
    granted.forEach((start, end) -> {
      Map.Entry<byte[], byte[]> last = merged.lastEntry();
      if (last == null || Arrays.compareUnsigned(start, last.getValue()) > 0) {
        merged.put(start, end);
      } else if (Arrays.compareUnsigned(end, last.getValue()) > 0) {
        merged.put(last.getKey(), end);
      }
    });
    return merged;
  }

  /// Returns whether the user has every privilege on every key.
  public boolean allowsAll() {
    return all;
  }

  /// Returns whether the user has no privilege on any key.
  public boolean allowsNone() {
    return ranges.values().stream().allMatch(Map::isEmpty);
  }

  public boolean allows(KeyAccess access) {
    var range = Objects.requireNonNull(ranges.get(access.privilege())).floorEntry(access.start());
    return range != null && Arrays.compareUnsigned(access.end(), range.getValue()) <= 0;
  }

  /// @throws SqlError 42501 if the access is not allowed
  public void require(KeyAccess access) {
    if (!allows(access)) {
      throw denied(access);
    }
  }

  /// Returns the error for a denied access. Its message names the `GRANT` that would allow the
  /// access.
  public static SqlError denied(KeyAccess access) {
    byte[] prefix = access.prefix();
    int reportedBytes = Math.min(prefix.length, REPORTED_PREFIX_BYTES_MAX);
    return new SqlError(
        SqlState.INSUFFICIENT_PRIVILEGE,
        "permission denied for keys: GRANT %s ON KEYS %s allows it"
            .formatted(
                access.privilege(),
                QuotedLiteral.of(
                    formatPrefix(HexFormat.of().formatHex(prefix, 0, reportedBytes)))));
  }

  /// Formats a prefix for `GRANT`, without quotes.
  ///
  /// @param prefix in the hexadecimal form of {@link RoleDescriptor#keys}
  public static String formatPrefix(String prefix) {
    return BytesText.writeEscaped(new Bytes(HexFormat.of().parseHex(prefix)));
  }

  /// Parses a prefix into the form of {@link RoleDescriptor#keys}. The input is text, which stands
  /// for its UTF-8 bytes, or any other `bytea` input format.
  ///
  /// @throws SqlError if the input is malformed or longer than any key
  public static String parsePrefix(String text) {
    byte[] prefix = BytesText.read(text).array();
    if (prefix.length > StoredKey.KEY_BYTES_MAX) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "a prefix of %d bytes is longer than any key".formatted(prefix.length));
    }
    return HexFormat.of().formatHex(prefix);
  }
}
