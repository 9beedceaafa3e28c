package io.halcyon.node.replica;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.rpc.release.Levels;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txnwire.TxnCodec;
import java.util.List;
import java.util.function.Consumer;

/// Delivers the participant's responses to their callers, once the floor has passed the timestamps
/// that they expose (C2). A call that began under the liveness lease, as it does below cluster
/// version 12, fails if that lease has lapsed meanwhile (C3).
///
/// Used by the shard's executor. A response that waits for the floor is sent by the thread that
/// advances the floor.
final class HostedAnswers {
  private final Replica replica;
  private final Serving serving;
  private final Consumer<HostedCall.Write> retry;

  /// @param retry retries a write whose attempt was aborted by another transaction
  HostedAnswers(Replica replica, Serving serving, Consumer<HostedCall.Write> retry) {
    this.replica = replica;
    this.serving = serving;
    this.retry = retry;
  }

  /// @param shown the greatest timestamp that the response depends on
  void answer(HostedCall call, Response response, long shown, long lockWaitMillis) {
    switch (call) {
      case HostedCall.Remote remote -> {
        if (remote.reply().reserve(response.rowBytes())) {
          whenShown(call, shown, () -> send(remote, response, lockWaitMillis));
        }
      }
      case HostedCall.Read read -> {
        switch (response) {
          case Response.Rows rows -> {
            if (read.reply().reserve(rows.rowBytes())) {
              whenShown(call, shown, () -> read.reply().rows(rows));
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
      case HostedCall.Write write -> written(write, response);
    }
  }

  private void written(HostedCall.Write write, Response response) {
    switch (response) {
      case Response.Ended(var _, TxnOutcome.Committed committed, var answer)
          when answer != null -> {
        PendingWrite pending = write.write();
        pending.evaluated(committed.at(), SingleWrite.result(pending, answer, committed.at()));
        replica.answerWhenPassed(committed.at(), write.session(), List.of(pending));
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
      case Response.TooOld _ -> write.write().fail(replica.admittance().tooOld());
      default -> throw unexpected(response);
    }
  }

  private static Failure blocked(Response response, String detail) {
    return new Failure.Blocked(detail, TxnCodec.encode(response));
  }

  private static IllegalStateException unexpected(Response response) {
    return new IllegalStateException("not an answer to a single operation: " + response);
  }

  private void whenShown(HostedCall call, long shown, Runnable answer) {
    if (shown == 0 || serving.floor().passed(shown)) {
      answerOrFail(call, answer);
    } else {
      serving.floor().whenPassed(shown, () -> answerOrFail(call, answer));
    }
  }

  private void answerOrFail(HostedCall call, Runnable answer) {
    if (serving.mayAnswer(call.session())) {
      answer.run();
    } else {
      fail(
          call, new Failure.Unavailable("the node lost its liveness lease before it could answer"));
    }
  }

  private void send(HostedCall.Remote call, Response response, long lockWaitMillis) {
    boolean timed = lockWaitMillis > 0 && Levels.of(replica.cluster()) >= Levels.PLACEMENT;
    byte[] body;
    try {
      body =
          timed
              ? TxnCodec.encode(new TxnCodec.Timed(response, lockWaitMillis))
              : TxnCodec.encode(response);
    } catch (HalcyonException e) {
      call.reply().fail(e.failure());
      return;
    }
    call.reply().ok(body);
  }

  static void fail(HostedCall call, Failure failure) {
    switch (call) {
      case HostedCall.Remote remote -> remote.reply().fail(failure);
      case HostedCall.Read read -> read.reply().fail(failure);
      case HostedCall.Write write -> write.write().fail(failure);
    }
  }
}
