package io.halcyon.node.replica.write;

import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.wire.OpKind;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.replica.command.Command;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.node.replica.state.ShardExecutor;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.rpc.Failures;
import io.halcyon.txn.bound.LogBound;
import io.halcyon.txn.movement.MoveSession;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// The writes that a node itself issues to a shard that it leads. Thread-safe; only {@link
/// #callAndWait} blocks.
public final class InternalWrites {
  private static final int COMMAND_BYTES = 64;
  private static final int TIMEOUT_MILLIS = 10_000;

  private final HlcClock clock;
  private final ShardExecutor executor;
  private final WriteQueue writeQueue;
  private final Object renewalLock = new Object();
  // Guarded by renewalLock.
  private @Nullable CompletableFuture<Boolean> renewal;

  public InternalWrites(HlcClock clock, ShardExecutor executor, WriteQueue writeQueue) {
    this.clock = clock;
    this.executor = executor;
    this.writeQueue = writeQueue;
  }

  /// Commits a no-op entry, which proves that this replica was the leader meanwhile.
  ///
  /// @return whether it was committed in a term of this replica
  public CompletableFuture<Boolean> confirmLeadership() {
    return submitCommand(new Command.Confirm());
  }

  /// Writes a record of the shard's replicated metadata.
  public CompletableFuture<Boolean> putMeta(byte[] name, byte[] value) {
    return submitCommand(new Command.Meta(name, value));
  }

  /// Writes or removes records of moving tokens.
  ///
  /// @param session the session in which they are imported; null to remove the leftovers of moved
  ///   tokens
  /// @return whether they were written
  public CompletableFuture<Boolean> writeRecords(
      @Nullable MoveSession session, TokenSet tokens, byte[] effects) {
    return submitCommand(new Command.Records(session, tokens, effects, false), effects.length);
  }

  /// Removes records of any token, whether or not the shard owns it.
  public CompletableFuture<Boolean> purge(byte[] effects) {
    return submitCommand(new Command.Records(null, TokenSet.EMPTY, effects, true), effects.length);
  }

  /// Deletes versions whose TTL has passed. Must be called on the leader.
  public CompletableFuture<Boolean> expire(List<byte[]> storedKeys, List<Long> timestamps) {
    int bytes = storedKeys.stream().mapToInt(key -> COMMAND_BYTES + key.length).sum();
    return submitCommand(new Command.Expire(storedKeys, timestamps), bytes);
  }

  /// Commits an entry whose bound covers all timestamps up to now. Concurrent callers share one
  /// entry.
  ///
  /// @return whether it was committed; the caller must check {@link LogBound#covers} again
  public CompletableFuture<Boolean> renewBound() {
    synchronized (renewalLock) {
      if (renewal == null || renewal.isDone()) {
        renewal = confirmLeadership();
      }
      return renewal;
    }
  }

  /// Runs a write call and waits for its result.
  ///
  /// @param term the only term in which it may be evaluated; 0 for any
  /// @throws HalcyonException if it fails; `Ambiguous` if it may have been applied
  public CallResult callAndWait(Call call, int timeoutMillis, long term) {
    CompletableFuture<byte[]> done = new CompletableFuture<>();
    byte[] body = call.toByteArray();
    Command command =
        Command.parse(
            new OpRequest(0, OpKind.WRITE_CALL, 0, 0, timeoutMillis, body, 0, body.length));
    Reply reply =
        new Reply() {
          @Override
          public void ok(byte[] result) {
            done.complete(result);
          }

          @Override
          public void fail(Failure failure) {
            done.completeExceptionally(new HalcyonException(failure));
          }
        };
    PendingWrite write = new PendingWrite(command, body.length, reply, deadline(timeoutMillis));
    write.restrictToTerm(term);
    submit(write);
    try {
      return CallResult.parseFrom(done.get(timeoutMillis, TimeUnit.MILLISECONDS));
    } catch (ExecutionException e) {
      throw new HalcyonException(Failures.fromException(e));
    } catch (TimeoutException | InvalidProtocolBufferException e) {
      throw new HalcyonException(new Failure.Ambiguous("no answer from the log in time"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Ambiguous("interrupted while the log was written"));
    }
  }

  private CompletableFuture<Boolean> submitCommand(Command command) {
    return submitCommand(command, COMMAND_BYTES);
  }

  private CompletableFuture<Boolean> submitCommand(Command command, int bytes) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    submit(newWrite(command, bytes, done));
    return done;
  }

  /// Returns an internal write for the caller to queue.
  ///
  /// @param done completes with whether the write was committed
  public PendingWrite newWrite(Command command, CompletableFuture<Boolean> done) {
    return newWrite(command, COMMAND_BYTES, done);
  }

  private PendingWrite newWrite(Command command, int bytes, CompletableFuture<Boolean> done) {
    Reply reply =
        new Reply() {
          @Override
          public void ok(byte[] body) {
            done.complete(true);
          }

          @Override
          public void fail(Failure failure) {
            done.complete(false);
          }
        };
    return new PendingWrite(command, bytes, reply, deadline(TIMEOUT_MILLIS));
  }

  private void submit(PendingWrite write) {
    writeQueue.submit(write);
    executor.schedule();
  }

  private long deadline(int millis) {
    return clock.physical().monotonicNanos() + millis * 1_000_000L;
  }
}
