package io.halcyon.sql.table.scan;

import io.halcyon.sql.encoding.LossyKeys;
import io.halcyon.sql.value.Order;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The keys of the `char(n)` values between two bounds. A value is its {@linkplain LossyKeys key}
/// followed by white space, so its key may be a prefix of the lower bound.
///
/// @param lower without padding; null for none
/// @param upper likewise
/// @param modifier that of the column's type; negative if the length is not limited
record PaddedRange(@Nullable String lower, @Nullable String upper, int modifier) {
  private static final int MODIFIER_HEADER = 4;
  private static final int KEYS_BELOW_MAX = 256;
  private static final int[] WHITE_SPACE =
      IntStream.rangeClosed(0, Character.MAX_VALUE).filter(Character::isWhitespace).toArray();

  /// Returns the key from which on all keys have to be read.
  String firstKey() {
    List<String> keys = prefixes();
    return keys.size() > KEYS_BELOW_MAX ? keys.getFirst() : Objects.requireNonNull(lower);
  }

  /// Returns whether a value with the {@link #firstKey} may exceed the lower bound.
  boolean includesFirstKey() {
    return hasRoomAfter(firstKey());
  }

  /// Returns the further keys, before the {@link #firstKey}, that values in the range may have.
  List<String> keysBelow() {
    List<String> keys = prefixes();
    return keys.size() > KEYS_BELOW_MAX ? List.of() : keys;
  }

  private List<String> prefixes() {
    List<String> keys = new ArrayList<>();
    if (lower == null || (upper != null && Order.strings(lower, upper) > 0)) {
      return keys;
    }
    for (int end = 0;
        end < lower.length() && keys.size() <= KEYS_BELOW_MAX;
        end += Character.charCount(lower.codePointAt(end))) {
      int least = lower.codePointAt(end);
      boolean shared =
          upper != null && upper.length() > end && upper.regionMatches(0, lower, 0, end);
      int greatest = upper != null && shared ? upper.codePointAt(end) : Character.MAX_CODE_POINT;
      if ((end == 0 || !Character.isWhitespace(lower.charAt(end - 1)))
          && Arrays.stream(WHITE_SPACE).anyMatch(next -> next >= least && next <= greatest)
          && hasRoomAfter(lower.substring(0, end))) {
        keys.add(lower.substring(0, end));
      }
    }
    return keys;
  }

  private boolean hasRoomAfter(String key) {
    return modifier < 0 || key.codePointCount(0, key.length()) < modifier - MODIFIER_HEADER;
  }
}
