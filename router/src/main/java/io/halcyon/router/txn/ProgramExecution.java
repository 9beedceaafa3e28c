package io.halcyon.router.txn;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.core.idempotency.StoredResponse;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.router.dispatch.LoopTimer;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.CoordinatorConfig;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Value;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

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
  private static final int WRITE_BYTES = 64;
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

  private final Transactions transactions;
  private final MessageReservation reservation;
  private final Program program;
  private final ProgramExecutor.Reply reply;
  private final Strand strand = new Strand();
  private final TransactionDriver driver;
  private ProgramRun run;
  private int restarts;
  private boolean cancelled;

  /// @throws HalcyonException if the transaction is not admitted
  ProgramExecution(
      Transactions transactions,
      Program program,
      Coordinator.Start start,
      CoordinatorConfig settings,
      TransactionMetadata metadata,
      ProgramExecutor.Reply reply) {
    this.transactions = transactions;
    this.program = program;
    this.reservation = transactions.dispatcher().pool().newReservation();
    this.reply = new ReleasingReply(reply, reservation);
    this.driver = transactions.begin(strand, settings, start, metadata);
    driver.setReservation(reservation);
    driver.setParentSpan(reply.span());
    this.run = newRun();
  }

  /// Returns the isolation of programs.
  static Isolation isolation() {
    return Isolation.SERIALIZABLE;
  }

  private ProgramRun newRun() {
    return new ProgramRun(program.steps(), program.results(), transactions.clock().millis());
  }

  void start() {
    strand.execute(this::read);
  }

  /// Cancels the program because the client has left. It is rolled back unless it may already have
  /// committed.
  void cancel() {
    strand.execute(() -> {
      cancelled = true;
      var _ = driver.tryAbort(CANCELLED);
    });
  }

  private void read() {
    List<ByteString> users = List.copyOf(run.missing());
    if (users.isEmpty()) {
      advance();
      return;
    }
    List<Key> keys = users.stream().map(TxnCommands::key).toList();
    submit(
        new TxnCommand.Get(keys, TxnCommands.READ_BYTES_MAX),
        result -> {
          if (result instanceof TxnResult.Rows rows) {
            for (int i = 0; i < users.size(); i++) {
              run.read(users.get(i), toProgramValue(rows.rows().get(i)));
            }
            advance();
          }
        });
  }

  static @Nullable ProgramValue toProgramValue(Row row) {
    Value value = row.version().value();
    return value == null
        ? null
        : new ProgramValue(
            UnsafeByteOperations.unsafeWrap(value.bytes()),
            row.version().timestamp(),
            value.expiresAtMillis());
  }

  private void advance() {
    boolean ended;
    try {
      ended = run.advance();
    } catch (HalcyonException refused) {
      commit(StoredProgramOutcome.of(refused.failure()));
      return;
    }
    if (ended) {
      writeAndCommit();
    } else {
      read();
    }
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
    for (Map.Entry<ByteString, @Nullable ProgramValue> write : run.writes().entrySet()) {
      if (!put(TxnCommands.key(write.getKey()), write.getValue())) {
        return;
      }
    }
    commit(answer);
  }

  /// @return false if the write failed, which ends the transaction
  private boolean put(Key key, @Nullable ProgramValue programValue) {
    byte[] value = programValue == null ? null : programValue.value().toByteArray();
    Failure full =
        driver.reserve(WRITE_BYTES + key.bytes().length + (value == null ? 0L : value.length));
    if (full != null) {
      var _ = driver.tryAbort(full);
      reply.onFailure(full);
      return false;
    }
    boolean[] buffered = {false};
    submit(
        new TxnCommand.Put(
            key,
            value == null || programValue == null
                ? null
                : new Value(value, programValue.expiresAtMillis())),
        result -> buffered[0] = result instanceof TxnResult.Done);
    return buffered[0];
  }

  private void commit(Value answer) {
    Value sealed = TxnFingerprints.attach(transactions, program.fingerprint(), answer);
    submit(new TxnCommand.Commit(sealed, program.hasRequestId()), _ -> {});
  }

  /// The callback for a command that succeeds.
  private interface Success {
    void answered(TxnResult result);
  }

  private void submit(TxnCommand command, Success success) {
    driver.submit(
        command,
        new TransactionDriver.ResultCallback() {
          @Override
          public void onResult(TxnResult result) {
            switch (result) {
              case TxnResult.Rows _, TxnResult.Locked _, TxnResult.Done _ ->
                  success.answered(result);
              case TxnResult.Committed committed -> committed(committed);
              case TxnResult.MustRestart _ -> restart();
              case TxnResult.Failed failed -> failed(failed);
              case TxnResult.Ambiguous ambiguous ->
                  reply.onFailure(
                      new Failure.Ambiguous(TxnResponses.ambiguousCommitMessage(ambiguous.txn())));
              case TxnResult.Refused refused -> reply.onFailure(TxnResponses.failure(refused));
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
    boolean over = driver.coordinator().hasEnded();
    Failure failure = TxnResponses.failure(failed, over);
    if (!over) {
      // Here a rejected command fails the whole program.
      var _ = driver.tryAbort(failure);
    }
    boolean late =
        failure instanceof Failure.TxnEnded ended && ended.cause() == Failure.EndCause.TIMEOUT;
    reply.onFailure(
        late ? new Failure.DeadlineExceeded("the program was not committed in time") : failure);
  }

  private void restart() {
    if (cancelled) {
      var _ = driver.tryAbort(CANCELLED);
      reply.onFailure(CANCELLED);
      return;
    }
    // The second attempt starts at once: it locks the keys on which the first conflicted, and may
    // hold those locks already.
    long pause = restarts == 0 ? 0 : transactions.backoff().nanos(restarts - 1);
    restarts++;
    if (!LoopTimer.after(
        transactions.timers(), pause, () -> strand.execute(this::startNextAttempt))) {
      Failure stopping = new Failure.Unavailable("the router is shutting down");
      var _ = driver.tryAbort(stopping);
      reply.onFailure(stopping);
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
    submit(new TxnCommand.Restart(), _ -> read());
  }
}
