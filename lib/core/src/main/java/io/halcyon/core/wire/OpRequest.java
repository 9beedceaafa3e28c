package io.halcyon.core.wire;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.idempotency.RequestFingerprint;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// One operation in a received frame: the header fields, and the body as a slice of the frame's
/// buffer. The buffer is shared and never modified.
///
/// Keys in bodies are stored keys, including their keyspace byte.
///
/// @param id chosen by the sender and unique on its stream; the response echoes it
/// @param shard the target shard; 0 from clients
/// @param epoch the ring epoch used for routing; 0 from clients
/// @param deadlineMillis the sender's remaining timeout in milliseconds
/// @param traceparent the W3C header of the sender's span; empty for none
public record OpRequest(
    long id,
    OpKind kind,
    int shard,
    long epoch,
    int deadlineMillis,
    byte[] buffer,
    int bodyOffset,
    int bodyLength,
    String traceparent) {
  static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle SHORT =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);

  static final int GET_HEADER = 12;
  static final int PUT_HEADER = RequestId.BYTES + 10;
  static final int DELETE_HEADER = RequestId.BYTES;
  static final int BOUND_HEADER = RequestFingerprint.BYTES + 1;

  /// Checks that the body is long enough for its kind, so that the accessors below stay in bounds.
  public OpRequest {
    int least =
        switch (kind) {
          case GET -> GET_HEADER;
          case PUT -> PUT_HEADER;
          case DELETE -> DELETE_HEADER;
          case READ_CALL, WRITE_CALL, TXN_CALL -> 0;
          case BOUND_WRITE -> BOUND_HEADER;
          case FOLLOWER_READ -> Integer.BYTES;
        };
    if (bodyLength < least) {
      throw new MalformedFrameException(kind + " body of " + bodyLength + " bytes is too short");
    }
    if (kind == OpKind.GET && (long) LONG.get(buffer, bodyOffset) < 0) {
      throw new MalformedFrameException("GET at a negative timestamp");
    }
    if (kind == OpKind.PUT) {
      int keyLength = (short) SHORT.get(buffer, bodyOffset + PUT_HEADER - 2) & 0xFFFF;
      if (PUT_HEADER + keyLength > bodyLength) {
        throw new MalformedFrameException("PUT key of " + keyLength + " bytes exceeds its body");
      }
    }
  }

  /// Creates a request without a trace context.
  public OpRequest(
      long id,
      OpKind kind,
      int shard,
      long epoch,
      int deadlineMillis,
      byte[] buffer,
      int bodyOffset,
      int bodyLength) {
    this(id, kind, shard, epoch, deadlineMillis, buffer, bodyOffset, bodyLength, "");
  }

  /// GET: the timestamp to read at, 0 for a linearizable read now.
  public long readAt() {
    return (long) LONG.get(buffer, bodyOffset);
  }

  /// GET: the maximum staleness of the result in milliseconds; 0 allows none.
  public int maxStalenessMillis() {
    return (int) INT.get(buffer, bodyOffset + 8);
  }

  /// PUT and DELETE: the request id.
  public RequestId requestId() {
    return new RequestId(
        (long) LONG.get(buffer, bodyOffset),
        (long) LONG.get(buffer, bodyOffset + 8),
        (long) LONG.get(buffer, bodyOffset + 16));
  }

  /// PUT: the time to live in milliseconds; 0 for no expiry.
  public long ttlMillis() {
    return (long) LONG.get(buffer, bodyOffset + RequestId.BYTES);
  }

  /// GET, PUT, DELETE: where the stored key begins in `buffer`.
  public int keyOffset() {
    return bodyOffset
        + switch (kind) {
          case GET -> GET_HEADER;
          case PUT -> PUT_HEADER;
          case DELETE -> DELETE_HEADER;
          case READ_CALL, WRITE_CALL, TXN_CALL, BOUND_WRITE, FOLLOWER_READ ->
              throw new IllegalStateException("a call has no key");
        };
  }

  /// GET, PUT, DELETE: length of the stored key.
  public int keyLength() {
    return switch (kind) {
      case GET -> bodyLength - GET_HEADER;
      case PUT -> (short) SHORT.get(buffer, bodyOffset + PUT_HEADER - 2) & 0xFFFF;
      case DELETE -> bodyLength - DELETE_HEADER;
      case READ_CALL, WRITE_CALL, TXN_CALL, BOUND_WRITE, FOLLOWER_READ ->
          throw new IllegalStateException("a call has no key");
    };
  }

  /// GET, PUT, DELETE: a copy of the stored key.
  public byte[] key() {
    int offset = keyOffset();
    return Arrays.copyOfRange(buffer, offset, offset + keyLength());
  }

  /// PUT: where the value begins in `buffer`.
  public int valueOffset() {
    return keyOffset() + keyLength();
  }

  /// PUT: length of the value.
  public int valueLength() {
    return bodyLength - PUT_HEADER - keyLength();
  }

  /// Returns the binding of a BOUND_WRITE; null for other kinds.
  public @Nullable RequestFingerprint fingerprint() {
    return kind == OpKind.BOUND_WRITE
        ? RequestFingerprint.read(ByteBuffer.wrap(buffer, bodyOffset, RequestFingerprint.BYTES))
        : null;
  }

  /// Returns the write wrapped in a BOUND_WRITE, or this operation for other kinds.
  ///
  /// @throws MalformedFrameException if the wrapped write is malformed
  public OpRequest unbound() {
    if (kind != OpKind.BOUND_WRITE) {
      return this;
    }
    OpKind inner = OpKind.of(buffer[bodyOffset + RequestFingerprint.BYTES]);
    if (inner != OpKind.PUT && inner != OpKind.DELETE && inner != OpKind.WRITE_CALL) {
      throw new MalformedFrameException(inner + " cannot be bound");
    }
    return new OpRequest(
        id,
        inner,
        shard,
        epoch,
        deadlineMillis,
        buffer,
        bodyOffset + BOUND_HEADER,
        bodyLength - BOUND_HEADER);
  }

  /// FOLLOWER_READ: how far the sender's snapshots lag behind the clock.
  public int snapshotAgeMillis() {
    return (int) INT.get(buffer, bodyOffset);
  }

  /// FOLLOWER_READ: the TXN_CALL inside, whose body may be empty.
  public OpRequest txnCall() {
    return new OpRequest(
        id,
        OpKind.TXN_CALL,
        shard,
        epoch,
        deadlineMillis,
        buffer,
        bodyOffset + Integer.BYTES,
        bodyLength - Integer.BYTES);
  }

  /// Returns a copy of the body.
  public byte[] body() {
    return Arrays.copyOfRange(buffer, bodyOffset, bodyOffset + bodyLength);
  }
}
