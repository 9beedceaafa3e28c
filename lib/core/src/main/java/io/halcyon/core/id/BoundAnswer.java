package io.halcyon.core.id;

import io.halcyon.core.failure.Failure;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The answer that is remembered under a request id, with the binding of that id.
///
/// Layout: `marker (8) | binding (16) | answer`. An answer without a binding is stored as it is,
/// which is all that releases before bindings can read.
public final class BoundAnswer {
  /// Arbitrary, and long enough that no client's answer begins with it by chance.
  private static final long MARKER = 0xB0D1_7E5A_93C4_F601L;

  private static final int HEADER_BYTES = Long.BYTES + RequestBinding.BYTES;

  private BoundAnswer() {}

  /// Returns the stored form of an answer.
  public static byte[] encode(@Nullable RequestBinding binding, byte[] answer) {
    if (binding == null) {
      return answer;
    }
    ByteBuffer stored = ByteBuffer.allocate(HEADER_BYTES + answer.length).putLong(MARKER);
    return binding.write(stored).put(answer).array();
  }

  /// Returns whether bytes would be read as an answer with a binding.
  public static boolean isBound(byte[] stored) {
    return stored.length >= HEADER_BYTES && ByteBuffer.wrap(stored).getLong() == MARKER;
  }

  /// Returns the binding of a stored answer; null if it has none.
  public static @Nullable RequestBinding binding(byte[] stored) {
    return isBound(stored)
        ? RequestBinding.read(ByteBuffer.wrap(stored, Long.BYTES, RequestBinding.BYTES))
        : null;
  }

  /// Returns a stored answer without its binding.
  public static byte[] answer(byte[] stored) {
    return isBound(stored) ? Arrays.copyOfRange(stored, HEADER_BYTES, stored.length) : stored;
  }

  /// Returns why a request may not be given a stored answer; null if it is a retry, or if either
  /// has no binding.
  public static @Nullable Failure refusal(byte[] stored, @Nullable RequestBinding request) {
    RequestBinding first = binding(stored);
    return first == null || request == null ? null : first.refusal(request);
  }
}
