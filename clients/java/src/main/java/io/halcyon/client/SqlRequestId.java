package io.halcyon.client;

import io.halcyon.core.id.RequestId;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Identifies one SQL call across its retries, so that it takes effect at most once. Get it from
/// [SqlClient#newRequestId]. Its text can be stored, to repeat the call from another client or
/// process. Immutable.
public final class SqlRequestId {
  private static final int DIGITS = 16;
  private static final HexFormat HEX = HexFormat.of();

  private final RequestId id;

  SqlRequestId(RequestId id) {
    this.id = id;
  }

  /// Reads the text of [#toString].
  ///
  /// @throws IllegalArgumentException for any other text
  public static SqlRequestId parse(String text) {
    if (text.length() != 3 * DIGITS || !text.chars().allMatch(HexFormat::isHexDigit)) {
      throw new IllegalArgumentException(
          "a request id has %d hexadecimal digits: \"%s\"".formatted(3 * DIGITS, text));
    }
    return new SqlRequestId(new RequestId(part(text, 0), part(text, 1), part(text, 2)));
  }

  private static long part(String text, int index) {
    return HexFormat.fromHexDigitsToLong(text, index * DIGITS, (index + 1) * DIGITS);
  }

  RequestId id() {
    return id;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SqlRequestId that && id.equals(that.id);
  }

  @Override
  public int hashCode() {
    return id.hashCode();
  }

  @Override
  public String toString() {
    return HEX.toHexDigits(id.session())
        + HEX.toHexDigits(id.sequence())
        + HEX.toHexDigits(id.createdMillis());
  }
}
