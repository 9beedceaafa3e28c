package io.halcyon.router.txn.shard;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.wire.OpBodyCodec;
import io.halcyon.core.wire.OpKind;
import io.halcyon.router.dispatch.Completion;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.dispatch.Operation;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txnwire.LoadClass;
import io.halcyon.txnwire.TxnCodec;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends requests of the transaction protocol to shard leaders. The dispatcher finds the leader;
/// the caller decides what to do if that times out. Thread-safe; never blocks.
public final class TxnShardClient {
  /// The callback for a request's result. Called once, on an event loop or synchronously.
  public interface Reply {
    /// Returns the span of the request.
    default TraceSpan span() {
      return TraceSpan.NONE;
    }

    /// Returns the tenant for which the request is sent.
    default Tenant tenant() {
      return Tenant.SYSTEM;
    }

    void onResponse(Response response);

    /// Called just before {@link #onResponse}, with the time that the request spent in lock queues.
    default void onLockWait(long millis) {}

    /// Returns whether the caller would send the request again if it timed out now. The request
    /// then stays with a leader that is merely slow.
    default boolean isStillAwaited() {
      return false;
    }

    /// See {@link Completion#isWanted}. Callable from any thread.
    default boolean isWanted() {
      return true;
    }

    /// The request may have been evaluated, unless the kind of failure rules that out.
    void onFailure(Failure failure);
  }

  private final Dispatcher dispatcher;
  private final ScheduledExecutorService timers;
  private final long timeoutNanos;
  private final ClosedTimestampRequester closedTimestampRequester;
  private volatile RequestObserver observer = RequestObserver.NONE;

  /// @param timers the event loop
  /// @param timeout of one request, and of the wait for a ring
  public TxnShardClient(Dispatcher dispatcher, ScheduledExecutorService timers, Duration timeout) {
    this.timers = timers;
    this.dispatcher = dispatcher;
    this.closedTimestampRequester = new ClosedTimestampRequester(dispatcher);
    this.timeoutNanos = timeout.toNanos();
  }

  /// Runs `then` as soon as the router has a ring, or calls `failed` on timeout.
  public void whenRingAvailable(Runnable then, Consumer<Failure> failed) {
    dispatcher.withMap(0, dispatcher.deadlineAfter(timeoutNanos), _ -> then.run(), failed);
  }

  /// Returns a new routing on the newest shard map. The router must have a ring.
  public RingRouting newRouting() {
    return new RingRouting(dispatcher.view());
  }

  /// Returns whether several tenants send requests through this router at present.
  public boolean isShared() {
    return dispatcher.tenants().isShared();
  }

  public boolean isInRing(ShardId shard) {
    return dispatcher.view().current().ringShards().contains(shard.value());
  }

  /// Returns the time of the monotonic clock that deadlines refer to.
  public long nowNanos() {
    return dispatcher.nowNanos();
  }

  /// Replaces the observer of SQL sessions' requests.
  public void observe(RequestObserver requests) {
    observer = requests;
  }

  /// @param session the number of an SQL session; 0 for other work, which is not observed
  public RequestObserver observer(int session) {
    return session == 0 ? RequestObserver.NONE : observer;
  }

  /// Sends an idempotent request to the shard that owns an anchor, and retries it after a
  /// [transient][#isTransient] failure until the deadline.
  public void sendToAnchor(Key anchor, Request request, long deadlineNanos, Reply reply) {
    new AnchorCall(this, timers, anchor, request, deadlineNanos, reply).send();
  }

  /// Returns whether a later attempt of a failed request may succeed.
  public static boolean isTransient(Failure failure) {
    return switch (failure) {
      case Failure.NotLeader _,
          Failure.NotOwner _,
          Failure.Unavailable _,
          Failure.Blocked _,
          Failure.Overloaded _,
          Failure.DeadlineExceeded _,
          Failure.Ambiguous _,
          Failure.ClockSkew _,
          Failure.Corrupted _ ->
          true;
      case Failure.RetryWindowPassed _,
          Failure.Invalid _,
          Failure.Denied _,
          Failure.Unsupported _,
          Failure.WrongValue _,
          Failure.OutOfRange _,
          Failure.Internal _,
          Failure.OfTransaction _ ->
          false;
    };
  }

  void send(ShardId shard, long epoch, Request request, Reply reply) {
    send(shard, epoch, request, LoadClass.KEYED, reply, null, 0);
  }

  /// @param reservation the memory reservation for returned rows
  /// @param staleMillis the initial age of the snapshot; if positive, a read goes to the nearest
  ///   replica first
  public void send(
      ShardId shard,
      long epoch,
      Request request,
      LoadClass loadClass,
      Reply reply,
      @Nullable MessageReservation reservation,
      int staleMillis) {
    byte[] body;
    try {
      body = dispatcher.tenants().tag(TxnCodec.encode(request, loadClass), reply.tenant());
    } catch (HalcyonException e) {
      reply.onFailure(e.failure());
      return;
    }
    long deadline = dispatcher.deadlineAfter(timeoutNanos);
    boolean reads = request instanceof Request.Read || request instanceof Request.Lock;
    Decoding decoding = new Decoding(shard, reply, reads ? reservation : null);
    Operation operation;
    if (staleMillis > 0 && request instanceof Request.Read) {
      closedTimestampRequester.onFollowerRead(shard, epoch, staleMillis);
      byte[] read = OpBodyCodec.followerRead(staleMillis, body);
      operation =
          new Operation(OpKind.FOLLOWER_READ, read, 0, read.length, deadline, decoding)
              .extendDeadlineForMemory()
              .fromAnyReplica();
    } else {
      operation =
          new Operation(OpKind.TXN_CALL, body, 0, body.length, deadline, decoding)
              .extendDeadlineForMemory();
    }
    var _ =
        operation
            .renewDeadlineBy(timeoutNanos)
            .tracedIn(reply.span(), request.getClass().getSimpleName());
    dispatcher.sendToShard(reads ? operation.bypassWriteWindow() : operation, shard.value(), epoch);
  }

  private record Decoding(ShardId shard, Reply reply, @Nullable MessageReservation reservation)
      implements Completion {
    @Override
    public void ok(byte[] body) {
      TxnCodec.Timed timed;
      try {
        timed = TxnCodec.decodeTimed(body);
      } catch (HalcyonException e) {
        reply.onFailure(
            new Failure.Internal("malformed answer of s" + shard + ": " + e.failure().message()));
        return;
      }
      reply.onLockWait(timed.lockWaitMillis());
      reply.onResponse(timed.response());
    }

    @Override
    public boolean isWanted() {
      return reply.isWanted();
    }

    @Override
    public boolean isStillAwaited() {
      return reply.isStillAwaited();
    }

    @Override
    public void failed(Failure failure) {
      reply.onFailure(failure);
    }
  }
}
