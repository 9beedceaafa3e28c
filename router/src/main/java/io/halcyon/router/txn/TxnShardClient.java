package io.halcyon.router.txn;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.wire.OpBodyCodec;
import io.halcyon.core.wire.OpKind;
import io.halcyon.router.dispatch.Completion;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.dispatch.Operation;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txnwire.TxnCodec;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Sends requests of the transaction protocol to shard leaders. The dispatcher finds the leader;
/// the caller decides what to do if that times out. Thread-safe; never blocks.
final class TxnShardClient {
  /// The callback for a request's result. Called once, on an event loop or synchronously.
  interface Reply {
    /// Returns the span of the request.
    default TraceSpan span() {
      return TraceSpan.NONE;
    }

    void onResponse(Response response);

    /// Called just before {@link #onResponse}, with the time that the request spent in lock queues.
    default void onLockWait(long millis) {}

    /// The request may have been evaluated, unless the kind of failure rules that out.
    void onFailure(Failure failure);
  }

  private final Dispatcher dispatcher;
  private final long timeoutNanos;
  private final ClosedTimestampRequester closedTimestampRequester;

  TxnShardClient(Dispatcher dispatcher, Duration timeout) {
    this.dispatcher = dispatcher;
    this.closedTimestampRequester = new ClosedTimestampRequester(dispatcher);
    this.timeoutNanos = timeout.toNanos();
  }

  void send(ShardId shard, long epoch, Request request, Reply reply) {
    send(shard, epoch, request, reply, null, 0);
  }

  /// @param reservation the memory reservation for returned rows
  /// @param staleMillis see {@link TransactionMetadata}; if positive, a read goes to the nearest
  ///   replica first
  void send(
      ShardId shard,
      long epoch,
      Request request,
      Reply reply,
      @Nullable MessageReservation reservation,
      int staleMillis) {
    byte[] body;
    try {
      body = TxnCodec.encode(request);
    } catch (HalcyonException e) {
      reply.onFailure(e.failure());
      return;
    }
    long deadline = dispatcher.nowNanos() + timeoutNanos;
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
    var _ = operation.tracedIn(reply.span(), request.getClass().getSimpleName());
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
    public void failed(Failure failure) {
      reply.onFailure(failure);
    }
  }
}
