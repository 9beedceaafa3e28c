package io.halcyon.client;

import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.wire.OpKind;

/// An encoded operation and the decoder of its response. A write's body includes its request ID, so
/// resending the body is idempotent.
///
/// @param decoder decodes the response body
record Request<T>(OpKind kind, byte[] body, Decoder<T> decoder) {
  @FunctionalInterface
  interface Decoder<T> {
    /// Runs on the event loop: must not block.
    T decode(byte[] body) throws InvalidProtocolBufferException;
  }
}
