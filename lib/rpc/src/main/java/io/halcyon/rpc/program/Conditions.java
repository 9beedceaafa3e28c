package io.halcyon.rpc.program;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.Compare;
import io.halcyon.proto.v1.TxnCondition;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Evaluates the conditions of programs. Stateless.
public final class Conditions {
  private Conditions() {}

  /// Returns the key that a condition tests.
  ///
  /// @throws HalcyonException with `Invalid` if the condition has no kind
  public static ByteString key(TxnCondition condition) {
    return switch (condition.getKindCase()) {
      case COMPARE -> condition.getCompare().getKey();
      case NUMBER_AT_LEAST -> condition.getNumberAtLeast().getKey();
      case NUMBER_AT_MOST -> condition.getNumberAtMost().getKey();
      case KIND_NOT_SET ->
          throw new HalcyonException(new Failure.Invalid("a condition must say what to compare"));
    };
  }

  /// @throws HalcyonException with `WrongValue` if a numeric condition meets a value that is not a
  ///   number
  static boolean holds(TxnCondition condition, @Nullable ProgramValue programValue) {
    return switch (condition.getKindCase()) {
      case COMPARE -> holds(condition.getCompare(), programValue);
      case NUMBER_AT_LEAST -> number(programValue) >= condition.getNumberAtLeast().getBound();
      case NUMBER_AT_MOST -> number(programValue) <= condition.getNumberAtMost().getBound();
      case KIND_NOT_SET -> false;
    };
  }

  /// Returns the decimal integer of a key; 0 if it is absent.
  ///
  /// @throws HalcyonException with `WrongValue` if it holds anything else
  static long number(@Nullable ProgramValue programValue) {
    if (programValue == null) {
      return 0;
    }
    try {
      return Long.parseLong(programValue.value().toStringUtf8());
    } catch (NumberFormatException e) {
      throw new HalcyonException(
          new Failure.WrongValue("the value is not a decimal 64-bit integer"), e);
    }
  }

  private static boolean holds(Compare compare, @Nullable ProgramValue programValue) {
    int order =
        switch (compare.getTarget()) {
          case EXISTS -> Boolean.compare(programValue != null, compare.getExists());
          case VALUE ->
              programValue == null
                  ? -1
                  : Arrays.compareUnsigned(
                      programValue.value().toByteArray(), compare.getValue().toByteArray());
          case TIMESTAMP ->
              Long.compare(
                  programValue == null ? 0 : programValue.timestamp(), compare.getTimestamp());
          case TARGET_UNSPECIFIED, UNRECOGNIZED -> 0;
        };
    return switch (compare.getOperator()) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case LESS -> order < 0;
      case GREATER -> order > 0;
      case OPERATOR_UNSPECIFIED, UNRECOGNIZED -> false;
    };
  }
}
