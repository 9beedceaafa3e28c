package io.halcyon.router.dispatch;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.core.wire.OpBodyCodec;
import io.halcyon.core.wire.OpKind;
import io.halcyon.router.shardmap.ShardRoute;
import io.halcyon.rpc.FrameConnection;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.trace.TraceSpan;
import org.jspecify.annotations.Nullable;

/// One in-flight request to a shard, with its retry state. The caller creates it and passes it to a
/// {@link Dispatcher} once.
///
/// The body is a slice that must not change while the operation is in flight. Attempts are
/// sequential, and each send hands the mutable fields to the next thread, so they need no lock.
public final class Operation implements FrameConnection.ReplyHandler {
  OpKind kind;
  byte[] body;
  int offset;
  int length;
  final Completion completion;
  long deadlineNanos;

  /// Whether time spent waiting for memory extends the deadline.
  boolean extendDeadlineForMemory;

  /// Whether it must pass through its node's write window.
  boolean large;

  /// The bytes that it has reserved in its completion's reservation.
  int reservedBytes;

  /// Whether the shard follows from the token and the current ring, or is fixed with its epoch.
  boolean byToken;

  long token;
  int shard;
  long epoch;

  /// Whether the first attempt may go to any replica.
  boolean anyReplica;

  /// Whether that replica is probed like a leader, and until when.
  boolean waitsForFollower;

  long followerUntilNanos;

  /// The timestamp of a pushed-down page; 0 for other operations.
  long pageSnapshot;

  /// The parent of the attempts' spans, and the name used for them.
  TraceSpan span;

  String name;

  int attempts;
  int backoffs;
  int redirects;
  int timeouts;
  long targetNode;

  /// The retries that a slow or overloaded node has caused.
  int loadRetries;

  /// See {@link #graceMillis()}; for the current attempt.
  int graceMillis;

  /// Null until the current attempt has used half its timeout.
  @Nullable OverdueAttempt overdue;

  /// By how much the deadline is renewed while the caller still waits; 0 if it is final.
  long renewalNanos;

  /// The time after which the deadline is not renewed.
  long renewableUntilNanos;

  /// Whether an earlier attempt of a write may have been applied.
  boolean mayHaveApplied;

  @Nullable ShardRoute route;
  @Nullable Failure lastFailure;
  private @Nullable Dispatcher dispatcher;

  /// @param deadlineNanos on the process's monotonic clock
  public Operation(
      OpKind kind, byte[] body, int offset, int length, long deadlineNanos, Completion completion) {
    this.kind = kind;
    this.body = body;
    this.offset = offset;
    this.length = length;
    this.deadlineNanos = deadlineNanos;
    this.completion = completion;
    this.span = completion.span();
    this.name = kind.name();
    this.large = kind.writes() && length > MessageMemoryPool.SMALL_BYTES;
  }

  /// Lets the first attempt go to the nearest replica, for reads that may be stale.
  public Operation fromAnyReplica() {
    anyReplica = true;
    return this;
  }

  /// Like {@link #fromAnyReplica()}, for a read that may take long on a healthy node. It stays with
  /// a replica that answers probes until the given time.
  Operation fromAnyReplicaUntil(long nanos) {
    waitsForFollower = true;
    followerUntilNanos = nanos;
    return fromAnyReplica();
  }

  /// Lets the operation wait up to a minute for response memory, and extends its deadline by the
  /// wait. For operations whose deadline is not a client's.
  public Operation extendDeadlineForMemory() {
    extendDeadlineForMemory = true;
    return this;
  }

  /// Lets a confirmed leader keep the operation beyond its deadline, while the completion {@link
  /// Completion#isStillAwaited is still awaited}. For callers that would only send it again.
  ///
  /// @param nanos the length of each renewal
  public Operation renewDeadlineBy(long nanos) {
    renewalNanos = nanos;
    renewableUntilNanos = deadlineNanos + Dispatcher.RENEWED_MAX.toNanos();
    return this;
  }

  /// Lets the operation bypass its node's write window, whatever its kind and length. For
  /// operations that store nothing, or whose sender does its own flow control.
  public Operation bypassWriteWindow() {
    large = false;
    return this;
  }

  /// Makes the shard store the outcome of a client's write with this request fingerprint.
  public Operation boundTo(RequestFingerprint fingerprint) {
    body = OpBodyCodec.bound(fingerprint, kind, body, offset, length);
    kind = OpKind.BOUND_WRITE;
    offset = 0;
    length = body.length;
    return this;
  }

  boolean wasSentToAnyReplica() {
    return anyReplica && attempts == 1;
  }

  /// Returns whether the current attempt may outlast its timeout while its node confirms probes.
  boolean isProbed(long nowNanos) {
    return !wasSentToAnyReplica() || (waitsForFollower && nowNanos - followerUntilNanos < 0);
  }

  /// Traces the attempts under `parent` instead of the completion's span.
  public Operation tracedIn(TraceSpan parent, String request) {
    span = parent;
    name = request;
    return this;
  }

  void begin(Dispatcher owner) {
    dispatcher = owner;
  }

  @Override
  public void reply(byte[] response) {
    owner().onSuccess();
    ShardRoute targetRoute = route;
    if (targetRoute != null && !wasSentToAnyReplica()) {
      targetRoute.confirmLeader(targetNode);
    }
    if (response.length <= MessageMemoryPool.SMALL_BYTES
        || owner().tryReserveResponse(this, response.length)) {
      completion.ok(response);
    }
  }

  @Override
  public long onOverdue() {
    return owner().onOverdue(this);
  }

  @Override
  public int graceMillis() {
    return graceMillis;
  }

  @Override
  public void failed(Failure failure, boolean sent) {
    owner().onAttemptFailed(this, failure, sent);
  }

  private Dispatcher owner() {
    Dispatcher owner = dispatcher;
    if (owner == null) {
      throw new IllegalStateException("operation ended before it was sent");
    }
    return owner;
  }
}
