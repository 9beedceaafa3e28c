package io.halcyon.router.lease;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.txn.record.Value;

/// Encodes and decodes protobuf messages as stored values, and creates this package's failures.
/// Stateless.
final class Records {
  private Records() {}

  static Value value(MessageLite message) {
    return new Value(message.toByteArray(), 0);
  }

  static <M> M parse(Parser<M> parser, Value value) {
    return parse(parser, ByteString.copyFrom(value.bytes()));
  }

  static <M> M parse(Parser<M> parser, ByteString bytes) {
    try {
      return parser.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new HalcyonException(new Failure.Internal("unreadable record: " + e.getMessage()), e);
    }
  }

  static HalcyonException invalid(String detail) {
    return new HalcyonException(new Failure.Invalid(detail));
  }

  /// Returns the failure for a lease or lock that is not in the state that a request needs.
  static HalcyonException refused(String detail) {
    return new HalcyonException(new Failure.WrongValue(detail));
  }
}
