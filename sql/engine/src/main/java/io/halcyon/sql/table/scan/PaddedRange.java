package io.halcyon.sql.table.scan;

import io.halcyon.sql.encoding.LossyKeys;
import io.halcyon.sql.value.Order;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The keys of the `char(n)` values between two bounds. A value is its {@linkplain LossyKeys key}
/// followed by white space, so its key may be a prefix of the lower bound.
///
/// @param firstKey the key from which on all keys have to be read; null without a lower bound
/// @param includesFirstKey whether a value with that key may exceed the lower bound
/// @param keysBelow the further keys, before that one, that values in the range may have
/// @param upper the upper bound; null for none
record PaddedRange(
    @Nullable String firstKey,
    boolean includesFirstKey,
    List<String> keysBelow,
    @Nullable String upper) {
  private static final int MODIFIER_HEADER = 4;
  private static final int KEYS_BELOW_MAX = 256;
  private static final int[] WHITE_SPACE =
      IntStream.rangeClosed(0, Character.MAX_VALUE).filter(Character::isWhitespace).toArray();

  /// @param lower without padding; null for none
  /// @param upper likewise
  /// @param modifier that of the column's type; negative if the length is not limited
  static PaddedRange of(@Nullable String lower, @Nullable String upper, int modifier) {
    if (lower == null) {
      return new PaddedRange(null, false, List.of(), upper);
    }
    List<String> keys = prefixes(lower, upper, modifier);
    boolean tooMany = keys.size() > KEYS_BELOW_MAX;
    String first = tooMany ? keys.getFirst() : lower;
    return new PaddedRange(first, hasRoomAfter(first, modifier), tooMany ? List.of() : keys, upper);
  }

  private static List<String> prefixes(String lower, @Nullable String upper, int modifier) {
    List<String> keys = new ArrayList<>();
    if (upper != null && Order.strings(lower, upper) > 0) {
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
          && hasRoomAfter(lower.substring(0, end), modifier)) {
        keys.add(lower.substring(0, end));
      }
    }
    return keys;
  }

  private static boolean hasRoomAfter(String key, int modifier) {
    return modifier < 0 || key.codePointCount(0, key.length()) < modifier - MODIFIER_HEADER;
  }
}
