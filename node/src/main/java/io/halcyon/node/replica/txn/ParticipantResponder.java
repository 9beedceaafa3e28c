package io.halcyon.node.replica.txn;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.command.SingleWrite;
import io.halcyon.node.replica.state.InFlightEntry;
import io.halcyon.node.replica.state.LoadSampler;
import io.halcyon.node.replica.write.ReplicationSpans;
import io.halcyon.node.replica.write.WritePreconditions;
import io.halcyon.node.replica.write.WriteResponder;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.txn.participant.Effect;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txnwire.TxnCodec;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Delivers the participant's responses to their callers, once the floor has passed the timestamps
/// that they expose (C2).
///
/// Used by the shard's executor. A response that waits for the floor is sent by the thread that
/// advances the floor.
public final class ParticipantResponder {
  private final FloorKeeper floor;
  private final ReplicationSpans replicationSpans;
  private final WritePreconditions preconditions;
  private final WriteResponder writeResponder;
  private final LoadSampler load;

  public ParticipantResponder(
      FloorKeeper floor,
      ReplicationSpans replicationSpans,
      WritePreconditions preconditions,
      WriteResponder writeResponder,
      LoadSampler load) {
    this.floor = floor;
    this.replicationSpans = replicationSpans;
    this.preconditions = preconditions;
    this.writeResponder = writeResponder;
    this.load = load;
  }

  /// @param entry the entry that the call has waited for; null if there is none
  /// @param retry retries a write whose attempt was aborted by another transaction
  void respond(
      ParticipantCall call,
      Effect.Reply reply,
      @Nullable InFlightEntry entry,
      Consumer<ParticipantCall.Write> retry) {
    Response response = reply.response();
    long shown = reply.requiredFloor();
    long lockWaitMillis = reply.lockWaitMillis();
    TraceSpan span = call.span();
    span.set("halcyon.lock_wait_millis", lockWaitMillis);
    if (entry != null) {
      replicationSpans.record(span, entry);
    }
    switch (call) {
      case ParticipantCall.Remote remote -> {
        RequestLoad.recordResponse(load, remote.request(), remote.loadClass(), response);
        if (remote.reply().reserve(response.rowBytes())) {
          afterFloor(shown, () -> send(remote, response, lockWaitMillis));
        }
      }
      case ParticipantCall.Read read -> {
        switch (response) {
          case Response.Rows rows -> {
            if (read.reply().reserve(rows.rowBytes())) {
              afterFloor(shown, () -> read.reply().rows(rows));
            }
          }
          case Response.Blocked blocked ->
              read.reply()
                  .fail(
                      blocked(
                          response,
                          "a transaction is committing " + blocked.by().getFirst().key()));
          default -> throw unexpected(response);
        }
      }
      case ParticipantCall.Write write -> respondToWrite(write, response, retry);
    }
  }

  private void respondToWrite(
      ParticipantCall.Write write, Response response, Consumer<ParticipantCall.Write> retry) {
    switch (response) {
      case Response.Ended(var _, TxnOutcome.Committed committed, var answer)
          when answer != null -> {
        PendingWrite pending = write.write();
        pending.setResult(SingleWrite.result(pending, answer, committed.at()));
        writeResponder.respondAfterFloor(committed.at(), pending);
      }
      case Response.Ended _ -> retry.accept(write);
      case Response.Waiting waiting ->
          write
              .write()
              .fail(
                  blocked(
                      response,
                      "a transaction holds "
                          + waiting.key()
                          + "; waited "
                          + waiting.waitedMillis()
                          + " ms so far"));
      case Response.TooOld _ -> write.write().fail(preconditions.retryWindowPassed());
      default -> throw unexpected(response);
    }
  }

  private static Failure blocked(Response response, String detail) {
    return new Failure.Blocked(detail, TxnCodec.encode(response));
  }

  private static IllegalStateException unexpected(Response response) {
    return new IllegalStateException("not an answer to a single operation: " + response);
  }

  private void afterFloor(long shown, Runnable answer) {
    if (shown == 0 || floor.passed(shown)) {
      answer.run();
    } else {
      floor.whenPassed(shown, answer);
    }
  }

  private void send(ParticipantCall.Remote call, Response response, long lockWaitMillis) {
    byte[] body;
    try {
      body =
          lockWaitMillis > 0
              ? TxnCodec.encode(new TxnCodec.Timed(response, lockWaitMillis))
              : TxnCodec.encode(response);
    } catch (HalcyonException e) {
      call.reply().fail(e.failure());
      return;
    }
    call.reply().ok(body);
  }

  public static void fail(ParticipantCall call, Failure failure) {
    switch (call) {
      case ParticipantCall.Remote remote -> remote.reply().fail(failure);
      case ParticipantCall.Read read -> read.reply().fail(failure);
      case ParticipantCall.Write write -> write.write().fail(failure);
    }
  }
}
