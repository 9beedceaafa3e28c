package io.halcyon.router.dispatch;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.wire.OpKind;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.proto.internal.v1.ShardMultiGetRequest;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.rpc.trace.CurrentSpan;
import io.halcyon.sql.statement.CpuYield;
import io.halcyon.sql.statement.CurrentTenant;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends calls to shards on behalf of blocking callers. Thread-safe.
public final class BlockingShardClient {
  private final Dispatcher dispatcher;
  private final Duration timeout;

  /// @param timeout the timeout of one call, including its retries
  public BlockingShardClient(Dispatcher dispatcher, Duration timeout) {
    this.dispatcher = dispatcher;
    this.timeout = timeout;
  }

  /// Returns the current shard map, waiting for one if necessary.
  public ShardMap map() {
    return mapAfter(0);
  }

  /// Returns a possibly newer shard map, after a backoff that grows with the round.
  public ShardMap mapAfter(int round) {
    CompletableFuture<ShardMap> found = new CompletableFuture<>();
    dispatcher.withMap(
        round,
        deadline(),
        found::complete,
        failure -> found.completeExceptionally(new HalcyonException(failure)));
    return await(found);
  }

  /// Runs idempotent calls, and retries them with a newer map if a shard's ownership has changed.
  public <T> T retryOnRingChange(Function<ShardMap, T> work) {
    long deadline = deadline();
    for (int round = 0; ; round++) {
      try {
        return work.apply(mapAfter(round));
      } catch (HalcyonException e) {
        if (!(e.failure() instanceof Failure.NotOwner) || dispatcher.nowNanos() - deadline > 0) {
          throw e;
        }
      }
    }
  }

  private long deadline() {
    return dispatcher.deadlineAfter(timeout.toNanos());
  }

  /// Sends a call to a shard under a fixed epoch. Cancelling the future stops the retries.
  public CompletableFuture<CallResult> send(OpKind kind, Call call, int shard, long epoch) {
    return send(kind, call, shard, epoch, null);
  }

  /// Sends a read whose response is charged to a memory reservation.
  public CompletableFuture<CallResult> send(
      OpKind kind, Call call, int shard, long epoch, @Nullable MessageReservation reservation) {
    byte[] body =
        kind == OpKind.READ_CALL
            ? dispatcher.tenants().tag(call.toByteArray(), CurrentTenant.get())
            : call.toByteArray();
    CompletableFuture<CallResult> answered = new CompletableFuture<>();
    Completion whenDone =
        new Completion() {
          @Override
          public void ok(byte[] answer) {
            try {
              answered.complete(CallResult.parseFrom(answer));
            } catch (InvalidProtocolBufferException e) {
              failed(new Failure.Internal("malformed answer of s" + shard + ": " + e.getMessage()));
            }
          }

          @Override
          public void failed(Failure failure) {
            answered.completeExceptionally(new HalcyonException(failure));
          }

          @Override
          public boolean isWanted() {
            return !answered.isCancelled();
          }

          @Override
          public @Nullable MessageReservation reservation() {
            return reservation;
          }
        };
    Operation operation =
        new Operation(kind, body, 0, body.length, deadline(), whenDone)
            .extendDeadlineForMemory()
            .bypassWriteWindow()
            .tracedIn(CurrentSpan.get(), call.getKindCase().name());
    operation.pageSnapshot = call.getShardFragment().getReadTimestamp();
    // The leader gets at least half of the time, in case the follower is stuck.
    dispatcher.sendToShard(
        call.getShardFragment().getFollowerRead()
            ? operation.fromAnyReplicaUntil(dispatcher.deadlineAfter(timeout.toNanos() / 2))
            : operation,
        shard,
        epoch);
    return answered;
  }

  /// Reads keys that have intents, which waits for their transactions or forces a decision.
  public void pushIntents(List<ByteString> keys, long readAt, int shard, long epoch) {
    Call read =
        Call.newBuilder()
            .setShardMultiGet(
                ShardMultiGetRequest.newBuilder().addAllKeys(keys).setReadTimestamp(readAt))
            .build();
    var _ = await(send(OpKind.READ_CALL, read, shard, epoch));
  }

  /// Blocks the calling thread for the given time.
  public static void pause(Duration time) {
    CpuYield.beforeWait();
    try {
      new CompletableFuture<Void>()
          .completeOnTimeout(null, time.toMillis(), TimeUnit.MILLISECONDS)
          .get();
    } catch (InterruptedException e) {
      throw interrupted();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Waits for a response.
  ///
  /// @throws HalcyonException if the call failed
  public static <T> T await(CompletableFuture<T> future) {
    CpuYield.beforeWait();
    try {
      return future.get();
    } catch (InterruptedException e) {
      throw interrupted();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof HalcyonException failed) {
        throw failed;
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  private static HalcyonException interrupted() {
    Thread.currentThread().interrupt();
    return new HalcyonException(new Failure.Unavailable("the router is shutting down"));
  }
}
