package io.halcyon.raftstorage.transport;

import org.jspecify.annotations.Nullable;

/// The kinds of message in a frame. The code is the value on the wire, and equals the ordinal plus
/// one.
enum MessageKind {
  HELLO(1),
  WELCOME(2),
  REFUSAL(3),
  REQUEST(4),
  REPLY(5),
  FAILURE(6),
  ONE_WAY(7),
  /// See {@link PeerListener#clockReport}; its id is the frame's clock reading.
  CLOCK_REPORT(8);

  private static final MessageKind[] VALUES = values();
  final byte code;

  MessageKind(int code) {
    this.code = (byte) code;
  }

  static @Nullable MessageKind of(byte code) {
    return code >= 1 && code <= VALUES.length ? VALUES[code - 1] : null;
  }
}
