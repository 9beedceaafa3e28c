package io.halcyon.router.txn.kv;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.core.idempotency.StoredResponse;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.router.txn.Strand;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.router.txn.TxnFailures;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import java.util.List;
import java.util.function.Consumer;

/// Executes one program: it reads the keys that the program needs, evaluates it, and commits the
/// result. After a serialization failure it backs off and starts again.
///
/// | an attempt ends with | then |
/// |---|---|
/// | committed, by any attempt of the request | the stored response is returned |
/// | a value that is invalid for a step | the failure is stored like a success |
/// | must restart | a backoff, then a new attempt with the locks of the last |
/// | anything else | that failure is returned |
///
/// Owned by its strand; any thread may call {@link #cancel}.
final class ProgramExecution {
  private static final Failure CANCELLED = new Failure.Unavailable("the call was cancelled");

  /// A program to execute.
  ///
  /// @param results whether the results of the steps are returned
  /// @param hasEffects whether it may write or refuse
  /// @param hasRequestId whether the request may be retried, so that its outcome must be stored
  record Program(
      List<OneShotStep> steps,
      Key anchor,
      boolean results,
      boolean hasEffects,
      boolean hasRequestId,
      RequestFingerprint fingerprint) {
    /// Returns whether its response will be stored on a shard.
    boolean storesOutcome() {
      return hasEffects || hasRequestId;
    }
  }

  /// Releases the memory of the rows read once the reply is delivered.
  private record ReleasingReply(ProgramExecutor.Reply reply, MessageReservation reservation)
      implements ProgramExecutor.Reply {
    @Override
    public void onResponse(OneShotResponse response) {
      try (reservation) {
        reply.onResponse(response);
      }
    }

    @Override
    public void onFailure(Failure failure) {
      reservation.close();
      reply.onFailure(failure);
    }
  }

  private final ProgramExecutor executor;
  private final MessageReservation reservation;
  private final Program program;
  private final ProgramExecutor.Reply reply;
  private final Strand strand;
  private final TransactionDriver driver;
  private ProgramRun run;
  private int restarts;
  private boolean cancelled;

  /// @param driver of a transaction that has had no command yet
  /// @param reservation for the rows that the program reads; closed with the reply
  ProgramExecution(
      ProgramExecutor executor,
      Program program,
      TransactionDriver driver,
      MessageReservation reservation,
      ProgramExecutor.Reply reply) {
    this.executor = executor;
    this.program = program;
    this.driver = driver;
    this.strand = driver.strand();
    this.reservation = reservation;
    this.reply = new ReleasingReply(reply, reservation);
    driver.requests().setReservation(reservation);
    driver.requests().setParentSpan(reply.span());
    this.run = newRun();
  }

  /// Returns the isolation of programs.
  static Isolation isolation() {
    return Isolation.SERIALIZABLE;
  }

  private ProgramRun newRun() {
    return new ProgramRun(program.steps(), program.results(), driver.nowMillis());
  }

  void start() {
    strand.execute(this::advance);
  }

  /// Cancels the program because the client has left. It is rolled back unless it may already have
  /// committed.
  void cancel() {
    strand.execute(() -> {
      cancelled = true;
      var _ = driver.tryAbort(CANCELLED);
    });
  }

  private void advance() {
    TxnCommand.Get read;
    try {
      read = run.advance();
    } catch (HalcyonException refused) {
      commit(StoredProgramOutcome.of(refused.failure()));
      return;
    }
    if (read == null) {
      writeAndCommit();
      return;
    }
    submit(
        read,
        result -> {
          if (result instanceof TxnResult.Rows rows) {
            run.supply(rows.rows());
            advance();
          }
        });
  }

  private void writeAndCommit() {
    Value answer = StoredProgramOutcome.of(run.response());
    if (program.storesOutcome() && answer.bytes().length > TxnCommands.ANSWER_BYTES_MAX) {
      commit(
          StoredProgramOutcome.of(
              new Failure.Invalid(
                  "the results of "
                      + answer.bytes().length
                      + " bytes exceed the "
                      + TxnCommands.ANSWER_BYTES_MAX
                      + " that are stored for retries of a program; read the keys separately")));
      return;
    }
    for (TxnCommand.Put write : run.writes()) {
      if (!put(write)) {
        return;
      }
    }
    commit(answer);
  }

  /// @return false if the write failed, which ends the transaction
  private boolean put(TxnCommand.Put put) {
    Failure full = driver.reserve(TransactionDriver.writeBytes(put.key(), put.value()));
    if (full != null) {
      abort(full);
      return false;
    }
    boolean[] buffered = {false};
    submit(put, result -> buffered[0] = result instanceof TxnResult.Done);
    return buffered[0];
  }

  private void commit(Value answer) {
    Value sealed = TxnFingerprints.attach(program.fingerprint(), answer);
    submit(new TxnCommand.Commit(sealed, program.hasRequestId()), _ -> {});
  }

  private void submit(TxnCommand command, Consumer<TxnResult> onSuccess) {
    driver.submit(
        command,
        new TransactionDriver.ResultCallback() {
          @Override
          public void onResult(TxnResult result) {
            switch (result) {
              case TxnResult.Rows _, TxnResult.Locked _, TxnResult.Done _ ->
                  onSuccess.accept(result);
              case TxnResult.Committed committed -> committed(committed);
              case TxnResult.MustRestart _ -> restart();
              case TxnResult.Failed failed -> failed(failed);
              case TxnResult.Ambiguous _, TxnResult.Refused _ ->
                  reply.onFailure(TxnFailures.of(result, driver.coordinator().hasEnded()));
              case TxnResult.RolledBack _ ->
                  reply.onFailure(new Failure.Internal("the program was rolled back"));
            }
          }

          @Override
          public void onAborted(Failure failure) {
            reply.onFailure(failure);
          }
        });
  }

  private void committed(TxnResult.Committed committed) {
    Failure mismatch = StoredResponse.refusal(committed.answer().bytes(), program.fingerprint());
    if (mismatch != null) {
      reply.onFailure(mismatch);
      return;
    }
    switch (StoredProgramOutcome.outcome(
        TxnFingerprints.strip(committed.answer()), committed.at())) {
      case StoredProgramOutcome.Outcome.Responded responded ->
          reply.onResponse(responded.response());
      case StoredProgramOutcome.Outcome.Failed failed -> reply.onFailure(failed.failure());
    }
  }

  private void failed(TxnResult.Failed failed) {
    Failure failure = TxnFailures.of(failed, driver.coordinator().hasEnded());
    // A rejected command leaves the transaction open, but fails the whole program.
    var _ = driver.tryAbort(failure);
    reply.onFailure(
        TxnFailures.timeoutAsDeadline(failure, "the program was not committed in time"));
  }

  private void abort(Failure why) {
    var _ = driver.tryAbort(why);
    reply.onFailure(why);
  }

  private void restart() {
    if (cancelled) {
      abort(CANCELLED);
    } else if (!executor.scheduleRestart(
        restarts++, () -> strand.execute(this::startNextAttempt))) {
      abort(TxnFailures.shuttingDown());
    }
  }

  private void startNextAttempt() {
    Failure ended = driver.abortReason();
    if (ended != null) {
      reply.onFailure(ended);
      return;
    }
    run = newRun();
    reservation.markUnused();
    submit(new TxnCommand.Restart(), _ -> advance());
  }
}
