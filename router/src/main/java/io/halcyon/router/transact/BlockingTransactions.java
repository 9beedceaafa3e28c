package io.halcyon.router.transact;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.BoundAnswer;
import io.halcyon.core.id.RequestBinding;
import io.halcyon.core.id.RequestId;
import io.halcyon.proto.v1.OneShotRequest;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.rpc.release.Levels;
import io.halcyon.sql.privilege.KeyUse;
import io.halcyon.txn.coordinator.Answer;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.CoordinatorConfig;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.Statement;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs requests whose logic is the router's own as serializable transactions, again whenever they
/// lose. Thread-safe. Blocks: for virtual threads.
public final class BlockingTransactions {
  private static final byte DONE = 0;
  private static final byte INVALID = 1;
  private static final byte WRONG_VALUE = 2;
  private static final long DEFAULT_MILLIS = 30_000;

  /// Who asks, and for how long.
  ///
  /// @param role as request ids are bound to it
  /// @param millis how long a transaction may take; 0 if the client has not said
  public record Requester(long role, long millis) {}

  /// A request with its id.
  public record Named(RequestId id, RequestBinding binding, long millis) {}

  /// What a request came to, in the attempt that took effect.
  public record Outcome(long timestamp, ByteString answer) {}

  private final Transactions transactions;

  public BlockingTransactions(Transactions transactions) {
    this.transactions = transactions;
  }

  /// Returns the level of compatibility that the cluster works at.
  public int level() {
    awaitRouting();
    return Levels.of(transactions.view().current().state());
  }

  /// Serves a request within the router's bound on requests under way.
  public <R> R admitted(int bytes, Supplier<R> work) {
    Failure refused = transactions.admission().admit(bytes);
    if (refused != null) {
      throw new HalcyonException(refused);
    }
    try {
      return work.get();
    } finally {
      transactions.admission().release(bytes);
    }
  }

  /// Binds a request to its id, or to a new one if it has none.
  public Named name(Requester requester, io.halcyon.proto.v1.RequestId id, Message request) {
    RequestId own =
        id.getSerializedSize() == 0 ? transactions.nextRequest() : Beginning.request(id);
    byte[] content =
        ByteString.copyFromUtf8(request.getDescriptorForType().getFullName())
            .concat(Answers.request(own).toByteString())
            .concat(request.toByteString())
            .toByteArray();
    return new Named(
        own,
        RequestBinding.of(requester.role(), RequestBinding.Kind.CALL, content),
        requester.millis());
  }

  /// Checks a client's program against the limits, and returns the key at which it is decided.
  public static Key anchor(OneShotRequest program) {
    return Statements.key(ProgramCheck.of(program).anchor());
  }

  /// Returns what a client's program does with keys, whichever branches it takes.
  public static List<KeyUse> uses(OneShotRequest program) {
    return StatementUses.of(program.getStepsList());
  }

  /// Returns the response of a program that [BlockingTransaction#run] has run, with its timestamps.
  public static OneShotResponse committed(OneShotResponse response, long timestamp) {
    return switch (Remembered.outcome(Remembered.of(response), timestamp)) {
      case Remembered.Outcome.Responded responded -> responded.response();
      case Remembered.Outcome.Failed failed -> throw new HalcyonException(failed.failure());
    };
  }

  /// Reads in one snapshot.
  ///
  /// @param timestamp of the snapshot; 0 for now
  public <R> R read(long timestamp, long millis, Function<BlockingTransaction, R> body) {
    return attempts(
        start(transactions.nextRequest(), null, Isolation.SNAPSHOT, timestamp), millis, body, null);
  }

  /// Runs a transaction that may be repeated without harm, so that its outcome is not remembered.
  public <R> R update(long millis, Function<BlockingTransaction, R> body) {
    return attempts(
        start(transactions.nextRequest(), null, Isolation.SERIALIZABLE, 0),
        millis,
        txn -> {
          R result = body.apply(txn);
          var _ = txn.commit(Value.EMPTY, false);
          return result;
        },
        null);
  }

  /// Runs a request at most once. Its answer is remembered under its id, and so is a failure of the
  /// kinds `Invalid` and `WrongValue`, which discards its writes.
  ///
  /// @param anchor the same for each repetition of the request
  public Outcome once(Named request, Key anchor, Function<BlockingTransaction, MessageLite> body) {
    Answer.Committed committed =
        attempts(
            start(request.id(), anchor, Isolation.SERIALIZABLE, 0),
            request.millis(),
            txn ->
                txn.commit(Bindings.seal(transactions, request.binding(), answer(txn, body)), true),
            other -> other);
    Failure mismatch = BoundAnswer.refusal(committed.answer().bytes(), request.binding());
    if (mismatch != null) {
      throw new HalcyonException(mismatch);
    }
    ByteString stored = ByteString.copyFrom(Bindings.open(committed.answer()).bytes());
    if (stored.isEmpty()) {
      throw new HalcyonException(RequestBinding.usedForAnotherRequest());
    }
    ByteString answer = stored.substring(1);
    return switch (stored.byteAt(0)) {
      case DONE -> new Outcome(committed.at(), answer);
      case INVALID -> throw new HalcyonException(new Failure.Invalid(answer.toStringUtf8()));
      case WRONG_VALUE -> throw new HalcyonException(new Failure.WrongValue(answer.toStringUtf8()));
      default -> throw new HalcyonException(RequestBinding.usedForAnotherRequest());
    };
  }

  private static Value answer(
      BlockingTransaction txn, Function<BlockingTransaction, MessageLite> body) {
    try {
      return tagged(DONE, Statements.answer(body.apply(txn).toByteString()).bytes());
    } catch (HalcyonException e) {
      txn.discardWrites();
      return switch (e.failure()) {
        case Failure.Invalid f -> tagged(INVALID, f.detail().getBytes(StandardCharsets.UTF_8));
        case Failure.WrongValue f ->
            tagged(WRONG_VALUE, f.detail().getBytes(StandardCharsets.UTF_8));
        default -> throw e;
      };
    }
  }

  private static Value tagged(byte tag, byte[] content) {
    return new Value(ByteBuffer.allocate(1 + content.length).put(tag).put(content).array(), 0);
  }

  private static Coordinator.Start start(
      RequestId id, @Nullable Key anchor, Isolation isolation, long readAt) {
    return new Coordinator.Start(id, Transactions.nextCoordinator(), anchor, isolation, readAt);
  }

  /// @param superseded makes the result if another attempt has committed; null if there is no other
  private <R> R attempts(
      Coordinator.Start start,
      long millis,
      Function<BlockingTransaction, R> attempt,
      @Nullable Function<Answer.Committed, R> superseded) {
    awaitRouting();
    CoordinatorConfig settings =
        transactions.config().coordinator(0, 0, millis == 0 ? DEFAULT_MILLIS : millis);
    Origin origin =
        new Origin("", "kv", start.isolation(), start.isolation() == Isolation.SNAPSHOT);
    TransactionDriver driver = transactions.begin(new Strand(), settings, start, origin);
    Asker asker = new Asker(driver, () -> null);
    try {
      for (int restarts = 0; ; restarts++) {
        BlockingTransaction txn =
            new BlockingTransaction(driver, asker, transactions.clock(), true);
        try {
          if (restarts > 0) {
            var _ = txn.ask(new Statement.Restart());
          }
          return attempt.apply(txn);
        } catch (BlockingTransaction.Interrupted e) {
          if (e.answer instanceof Answer.Committed committed) {
            return Objects.requireNonNull(superseded).apply(committed);
          }
          if (restarts > 0) {
            io.halcyon.router.dispatch.ShardCalls.pause(
                Duration.ofNanos(transactions.backoff().nanos(restarts - 1)));
          }
        }
      }
    } finally {
      driver.strand().execute(() -> driver.abandon(Asker.rolledBack()));
    }
  }

  private void awaitRouting() {
    CompletableFuture<Boolean> routed = new CompletableFuture<>();
    transactions.whenRouting(
        () -> routed.complete(true),
        failure -> routed.completeExceptionally(new HalcyonException(failure)));
    var _ = Asker.await(routed);
  }
}
