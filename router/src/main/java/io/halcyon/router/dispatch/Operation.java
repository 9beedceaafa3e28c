package io.halcyon.router.dispatch;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.RequestBinding;
import io.halcyon.core.wire.Bodies;
import io.halcyon.core.wire.OpKind;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.router.shardmap.ShardRoute;
import io.halcyon.rpc.FrameConnection;
import io.halcyon.rpc.release.Levels;
import io.halcyon.rpc.room.Room;
import io.halcyon.rpc.trace.TraceSpan;
import org.jspecify.annotations.Nullable;

/// One operation on its way: what to send, and where its tries stand. Made by whoever asks, then
/// given to a {@link Dispatcher} once.
///
/// The body is a slice that must not change while the operation is under way. Tries follow one
/// another, so the mutable fields pass from thread to thread with the sends and need no lock.
public final class Operation implements FrameConnection.ReplyHandler {
  OpKind kind;
  byte[] body;
  int offset;
  int length;
  final Completion completion;
  long deadlineNanos;

  /// Whether it waits for room beside its deadline, rather than within it.
  boolean patient;

  /// Whether it waits for its turn among large writes.
  boolean large;

  /// What it uses of its completion's share.
  int roomBytes;

  /// Whether the shard follows from the token and the current ring, or is fixed with its epoch.
  boolean byToken;

  long token;
  int shard;
  long epoch;

  /// Whether the first try may go to any replica.
  boolean anyReplica;

  /// The parent of the spans of its tries, and what they are called after.
  TraceSpan span;

  String name;

  int attempts;
  int pauses;
  int redirects;
  int timeouts;
  long asked;

  /// Whether an earlier try of a write may have been applied.
  boolean uncertain;

  @Nullable ShardRoute route;
  @Nullable Failure last;
  private @Nullable Dispatcher dispatcher;
  private @Nullable RequestBinding unsentBinding;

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
    this.large = kind.writes() && length > Room.SMALL_BYTES;
  }

  /// Lets the first try go to the nearest replica: for reads that may be stale.
  public Operation fromAnyReplica() {
    anyReplica = true;
    return this;
  }

  /// Lets it wait a minute for room for its answer, without that time counting: for an operation
  /// whose deadline is not a client's.
  public Operation patient() {
    patient = true;
    return this;
  }

  /// Lets it pass its node's window, whatever its kind and its length: for one that stores nothing,
  /// or whose sender has a window of its own.
  public Operation outOfTurn() {
    large = false;
    return this;
  }

  /// Has the outcome of a client's write stored with a binding, if the cluster's level allows it.
  public Operation boundTo(RequestBinding binding) {
    unsentBinding = binding;
    return this;
  }

  /// Becomes a BOUND_WRITE if it has a binding and `state` allows that. The level is not known
  /// before the first try: the router may have no state yet.
  void bindAt(ClusterState state) {
    RequestBinding binding = unsentBinding;
    if (binding != null && Levels.of(state) >= Levels.BOUND_REQUEST_IDS) {
      unsentBinding = null;
      body = Bodies.bound(binding, kind, body, offset, length);
      kind = OpKind.BOUND_WRITE;
      offset = 0;
      length = body.length;
    }
  }

  boolean askedAnyReplica() {
    return anyReplica && attempts == 1;
  }

  /// Traces its tries under another span than its completion's.
  public Operation tracedIn(TraceSpan parent, String request) {
    span = parent;
    name = request;
    return this;
  }

  void begin(Dispatcher owner) {
    dispatcher = owner;
  }

  @Override
  public void reply(byte[] answer) {
    ShardRoute asking = route;
    if (asking != null && !askedAnyReplica()) {
      asking.confirmed(asked);
    }
    if (answer.length <= Room.SMALL_BYTES || owner().hasRoom(this, answer.length)) {
      completion.ok(answer);
    }
  }

  @Override
  public void failed(Failure failure, boolean sent) {
    owner().failed(this, failure, sent);
  }

  private Dispatcher owner() {
    Dispatcher owner = dispatcher;
    if (owner == null) {
      throw new IllegalStateException("operation ended before it was sent");
    }
    return owner;
  }
}
