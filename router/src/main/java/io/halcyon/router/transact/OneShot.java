package io.halcyon.router.transact;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.BoundAnswer;
import io.halcyon.core.id.RequestBinding;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.router.dispatch.LoopTimer;
import io.halcyon.rpc.room.Share;
import io.halcyon.txn.coordinator.Answer;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.CoordinatorConfig;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.Statement;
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
final class OneShot {
  private static final int WRITE_BYTES = 64;
  private static final Failure CANCELLED = new Failure.Unavailable("the call was cancelled");

  /// A program to execute.
  ///
  /// @param results whether the results of the steps are returned
  /// @param effects whether it may write or refuse
  /// @param named whether the request may be retried, so that its outcome must be stored
  record Program(
      List<OneShotStep> steps,
      Key anchor,
      boolean results,
      boolean effects,
      boolean named,
      RequestBinding binding) {
    /// Returns whether its response will be stored on a shard.
    boolean remembered() {
      return effects || named;
    }
  }

  /// Releases the memory of the rows read once the reply is delivered.
  private record Leaving(OneShots.Reply reply, Share share) implements OneShots.Reply {
    @Override
    public void answered(OneShotResponse response) {
      try (share) {
        reply.answered(response);
      }
    }

    @Override
    public void failed(Failure failure) {
      share.close();
      reply.failed(failure);
    }
  }

  private final Transactions transactions;
  private final Share share;
  private final Program program;
  private final OneShots.Reply reply;
  private final Strand strand = new Strand();
  private final TransactionDriver driver;
  private ProgramRun run;
  private int restarts;
  private boolean cancelled;

  /// @throws HalcyonException if the transaction is not admitted
  OneShot(
      Transactions transactions,
      Program program,
      Coordinator.Start start,
      CoordinatorConfig settings,
      Origin origin,
      OneShots.Reply reply) {
    this.transactions = transactions;
    this.program = program;
    this.share = transactions.dispatcher().room().share();
    this.reply = new Leaving(reply, share);
    this.driver = transactions.begin(strand, settings, start, origin);
    driver.readInto(share);
    driver.traceIn(reply.span());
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
      var _ = driver.end(CANCELLED);
    });
  }

  private void read() {
    List<ByteString> users = List.copyOf(run.missing());
    if (users.isEmpty()) {
      advance();
      return;
    }
    List<Key> keys = users.stream().map(Statements::key).toList();
    say(
        new Statement.Get(keys, Statements.READ_BYTES_MAX),
        answer -> {
          if (answer instanceof Answer.Rows rows) {
            for (int i = 0; i < users.size(); i++) {
              run.read(users.get(i), cell(rows.rows().get(i)));
            }
            advance();
          }
        });
  }

  static @Nullable Cell cell(Row row) {
    Value value = row.version().value();
    return value == null
        ? null
        : new Cell(
            UnsafeByteOperations.unsafeWrap(value.bytes()),
            row.version().timestamp(),
            value.expiresAtMillis());
  }

  private void advance() {
    boolean ended;
    try {
      ended = run.advance();
    } catch (HalcyonException refused) {
      commit(Remembered.of(refused.failure()));
      return;
    }
    if (ended) {
      conclude();
    } else {
      read();
    }
  }

  private void conclude() {
    Value answer = Remembered.of(run.response());
    if (program.remembered() && answer.bytes().length > Statements.ANSWER_BYTES_MAX) {
      commit(
          Remembered.of(
              new Failure.Invalid(
                  "the results of "
                      + answer.bytes().length
                      + " bytes exceed the "
                      + Statements.ANSWER_BYTES_MAX
                      + " that are stored for retries of a program; read the keys separately")));
      return;
    }
    for (Map.Entry<ByteString, @Nullable Cell> write : run.writes().entrySet()) {
      if (!put(Statements.key(write.getKey()), write.getValue())) {
        return;
      }
    }
    commit(answer);
  }

  /// @return false if the write failed, which ends the transaction
  private boolean put(Key key, @Nullable Cell cell) {
    byte[] value = cell == null ? null : cell.value().toByteArray();
    Failure full =
        driver.reserve(WRITE_BYTES + key.bytes().length + (value == null ? 0L : value.length));
    if (full != null) {
      var _ = driver.end(full);
      reply.failed(full);
      return false;
    }
    boolean[] buffered = {false};
    say(
        new Statement.Put(
            key, value == null || cell == null ? null : new Value(value, cell.expiresAtMillis())),
        answer -> buffered[0] = answer instanceof Answer.Done);
    return buffered[0];
  }

  private void commit(Value answer) {
    Value sealed = Bindings.seal(transactions, program.binding(), answer);
    say(new Statement.Commit(sealed, program.named()), _ -> {});
  }

  /// The callback for a command that succeeds.
  private interface Success {
    void answered(Answer answer);
  }

  private void say(Statement statement, Success success) {
    driver.say(
        statement,
        new TransactionDriver.Hearer() {
          @Override
          public void answered(Answer answer) {
            switch (answer) {
              case Answer.Rows _, Answer.Locked _, Answer.Done _ -> success.answered(answer);
              case Answer.Committed committed -> committed(committed);
              case Answer.MustRestart _ -> restart();
              case Answer.Failed failed -> failed(failed);
              case Answer.Ambiguous ambiguous ->
                  reply.failed(new Failure.Ambiguous(Answers.lost(ambiguous.txn())));
              case Answer.Refused refused -> reply.failed(Answers.failure(refused));
              case Answer.RolledBack _ ->
                  reply.failed(new Failure.Internal("the program was rolled back"));
            }
          }

          @Override
          public void refused(Failure failure) {
            reply.failed(failure);
          }
        });
  }

  private void committed(Answer.Committed committed) {
    Failure mismatch = BoundAnswer.refusal(committed.answer().bytes(), program.binding());
    if (mismatch != null) {
      reply.failed(mismatch);
      return;
    }
    switch (Remembered.outcome(Bindings.open(committed.answer()), committed.at())) {
      case Remembered.Outcome.Responded responded -> reply.answered(responded.response());
      case Remembered.Outcome.Failed failed -> reply.failed(failed.failure());
    }
  }

  private void failed(Answer.Failed failed) {
    boolean over = driver.coordinator().over();
    Failure failure = Answers.failure(failed, over);
    if (!over) {
      // Here a rejected command fails the whole program.
      var _ = driver.end(failure);
    }
    boolean late =
        failure instanceof Failure.TxnEnded ended && ended.cause() == Failure.EndCause.TIMEOUT;
    reply.failed(
        late ? new Failure.DeadlineExceeded("the program was not committed in time") : failure);
  }

  private void restart() {
    if (cancelled) {
      var _ = driver.end(CANCELLED);
      reply.failed(CANCELLED);
      return;
    }
    // The second attempt starts at once: it locks the keys on which the first conflicted, and may
    // hold those locks already.
    long pause = restarts == 0 ? 0 : transactions.backoff().nanos(restarts - 1);
    restarts++;
    if (!LoopTimer.after(transactions.timers(), pause, () -> strand.execute(this::again))) {
      Failure stopping = new Failure.Unavailable("the router is shutting down");
      var _ = driver.end(stopping);
      reply.failed(stopping);
    }
  }

  private void again() {
    Failure ended = driver.ended();
    if (ended != null) {
      reply.failed(ended);
      return;
    }
    run = newRun();
    share.reuse();
    say(new Statement.Restart(), _ -> read());
  }
}
