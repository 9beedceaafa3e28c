package io.halcyon.rpc.program;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import org.jspecify.annotations.Nullable;

/// A key's value as a program sees it after its steps so far.
///
/// @param timestamp the version's timestamp; {@link #OWN_WRITE} if the program wrote it
/// @param expiresAtMillis 0 for never
public record ProgramValue(ByteString value, long timestamp, long expiresAtMillis) {
  /// The timestamp of the program's own write. It compares as the newest version, and becomes the
  /// commit timestamp in results.
  static final long OWN_WRITE = Long.MAX_VALUE;

  /// Returns the result of an increment, which keeps the time to live.
  ///
  /// @param before null if the key is absent
  /// @throws HalcyonException with `WrongValue` if the value is no number, or the sum overflows
  public static ProgramValue incremented(@Nullable ProgramValue before, long delta) {
    long number = Conditions.number(before);
    long after = number + delta;
    if (((number ^ after) & (delta ^ after)) < 0) {
      throw new HalcyonException(
          new Failure.WrongValue(number + " + " + delta + " overflows 64 bits"));
    }
    return new ProgramValue(
        ByteString.copyFromUtf8(Long.toString(after)),
        OWN_WRITE,
        before == null ? 0 : before.expiresAtMillis());
  }

  /// Returns the value as a decimal integer.
  ///
  /// @throws HalcyonException with `WrongValue` if it is anything else
  public long number() {
    return Conditions.number(this);
  }
}
