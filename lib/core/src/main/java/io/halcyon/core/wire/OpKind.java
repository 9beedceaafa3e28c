package io.halcyon.core.wire;

/// The type of an operation in a frame. The codes are part of the protocol and must never be
/// reused.
public enum OpKind {
  /// Body: `read at (8) | max staleness millis (4) | key`. A read timestamp of 0 requests a
  /// linearizable read.
  GET(1, false),
  /// Body: `request id (24) | ttl millis (8) | key length (2) | key | value`.
  PUT(2, true),
  /// Body: `request id (24) | key`.
  DELETE(3, true),
  /// Body: a serialized `halcyon.internal.v1.Call` that only reads.
  READ_CALL(4, false),
  /// Body: a serialized `halcyon.internal.v1.Call` that may write and carries a request id.
  WRITE_CALL(5, true),
  /// Body: a serialized `halcyon.internal.v1.TxnCall`; router to node only.
  ///
  /// This kind is separate from the read and write calls for three reasons. A node passes it
  /// unparsed to the shard's participant, not to the read pool or the proposer. It may wait a long
  /// time for a lock, which would distort read and write latencies. A router can reject it from
  /// clients by its header alone.
  ///
  /// It counts as a write, because most transaction calls are writes. A coordinator handles every
  /// lost response the same way, since all its requests are idempotent.
  TXN_CALL(6, true),
  /// Body: `binding (16) | kind (1) | body` of a PUT, DELETE or WRITE_CALL, whose outcome is stored
  /// with that binding. Router to node only, from the cluster version that introduced bound request
  /// IDs.
  BOUND_WRITE(7, true),
  /// Body: `age millis (4) | TxnCall` with a read, which any replica may serve if the read
  /// timestamp is closed on that replica. A body with only the age requests that the leader keep
  /// timestamps of that age closed. Router to node only.
  FOLLOWER_READ(8, false);

  private static final OpKind[] BY_CODE = new OpKind[9];

  static {
    for (OpKind kind : values()) {
      BY_CODE[kind.code] = kind;
    }
  }

  private final byte code;
  private final boolean writes;

  OpKind(int code, boolean writes) {
    this.code = (byte) code;
    this.writes = writes;
  }

  public byte code() {
    return code;
  }

  /// Returns whether the operation may change data, so that a lost response is ambiguous.
  public boolean writes() {
    return writes;
  }

  /// Returns the kind of a code.
  ///
  /// @throws MalformedFrameException if there is none
  public static OpKind of(byte code) {
    if (code <= 0 || code >= BY_CODE.length) {
      throw new MalformedFrameException("unknown operation code " + code);
    }
    return BY_CODE[code];
  }
}
