package io.halcyon.router.txn.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.core.idempotency.StoredResponse;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.proto.v1.OneShotRequest;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.router.dispatch.BlockingShardClient;
import io.halcyon.router.kv.Admission;
import io.halcyon.router.txn.BlockingTxnClient;
import io.halcyon.router.txn.Strand;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.router.txn.TransactionMetadata;
import io.halcyon.router.txn.Transactions;
import io.halcyon.router.txn.TxnFailures;
import io.halcyon.router.txn.shard.TxnShardClient;
import io.halcyon.sql.auth.privilege.KeyAccess;
import io.halcyon.sql.statement.CurrentTenant;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.CoordinatorConfig;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Value;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs requests that the router implements itself as serializable transactions, and retries them
/// after serialization failures. Thread-safe. Blocks; call it from virtual threads.
public final class KvTransactions {
  private static final byte DONE = 0;
  private static final byte INVALID = 1;
  private static final byte WRONG_VALUE = 2;
  private static final long DEFAULT_MILLIS = 30_000;

  /// The role and timeout of a request.
  ///
  /// @param role the role in the form that request ids are bound to
  /// @param millis the transaction's timeout; 0 if the client set none
  public record Requester(long role, long millis) {}

  /// A request's id, fingerprint and timeout.
  public record IdentifiedRequest(RequestId id, RequestFingerprint fingerprint, long millis) {}

  /// The commit timestamp and response of the attempt that took effect.
  public record Outcome(long timestamp, ByteString answer) {}

  private final Transactions transactions;
  private final TxnShardClient shards;
  private final Admission admission;
  private final RestartBackoff backoff = new RestartBackoff();

  public KvTransactions(Transactions transactions, TxnShardClient shards, Admission admission) {
    this.transactions = transactions;
    this.shards = shards;
    this.admission = admission;
  }

  /// Serves a request under the router's admission control, for the calling thread's tenant.
  public <R> R admitted(int bytes, Supplier<R> work) {
    Tenant tenant = CurrentTenant.get();
    Failure refused = admission.admit(tenant, bytes);
    if (refused != null) {
      throw new HalcyonException(refused);
    }
    try {
      return work.get();
    } finally {
      admission.release(tenant, bytes);
    }
  }

  /// Returns the time of the monotonic clock.
  public long nowNanos() {
    return shards.nowNanos();
  }

  /// Binds a request to its id, or to a new one if it has none.
  public IdentifiedRequest identify(
      Requester requester, io.halcyon.proto.v1.RequestId id, Message request) {
    RequestId own =
        id.getSerializedSize() == 0 ? transactions.nextRequestId() : BeginParameters.requestId(id);
    byte[] content =
        ByteString.copyFromUtf8(request.getDescriptorForType().getFullName())
            .concat(TxnResponses.request(own).toByteString())
            .concat(request.toByteString())
            .toByteArray();
    return new IdentifiedRequest(
        own,
        RequestFingerprint.of(requester.role(), RequestFingerprint.Kind.CALL, content),
        requester.millis());
  }

  /// Checks a client's program against the limits, and returns its anchor.
  public static Key anchor(OneShotRequest program) {
    return TxnCommands.key(ProgramCheck.of(program).anchor());
  }

  /// Returns the key accesses of all branches of a client's program.
  public static List<KeyAccess> uses(OneShotRequest program) {
    return TxnKeyAccesses.of(program.getStepsList());
  }

  /// Returns the response of a program that [KvTransaction#run] has run, with its timestamps.
  public static OneShotResponse committed(OneShotResponse response, long timestamp) {
    return switch (StoredProgramOutcome.outcome(StoredProgramOutcome.of(response), timestamp)) {
      case StoredProgramOutcome.Outcome.Responded responded -> responded.response();
      case StoredProgramOutcome.Outcome.Failed failed ->
          throw new HalcyonException(failed.failure());
    };
  }

  /// Reads in one snapshot.
  ///
  /// @param timestamp of the snapshot; 0 for now
  public <R> R read(long timestamp, long millis, Function<KvTransaction, R> body) {
    return runWithRetries(
        start(transactions.nextRequestId(), null, Isolation.SNAPSHOT, timestamp),
        millis,
        body,
        null);
  }

  /// As {@link #read}, at a timestamp that a client has given; 0 for the present.
  public <R> R readAsAsked(long timestamp, long millis, Function<KvTransaction, R> body) {
    return read(timestamp == 0 ? 0 : transactions.checkReadTimestamp(timestamp), millis, body);
  }

  /// Runs an idempotent transaction, whose outcome is not stored.
  public <R> R update(long millis, Function<KvTransaction, R> body) {
    return runWithRetries(
        start(transactions.nextRequestId(), null, Isolation.SERIALIZABLE, 0),
        millis,
        txn -> {
          R result = body.apply(txn);
          var _ = txn.commit(Value.EMPTY, false);
          return result;
        },
        null);
  }

  /// Runs a request at most once. Its response is stored under its id. So is an `Invalid` or
  /// `WrongValue` failure, which discards the writes.
  ///
  /// @param anchor must be the same for each retry of the request
  public Outcome runOnce(
      IdentifiedRequest request, Key anchor, Function<KvTransaction, MessageLite> body) {
    TxnResult.Committed committed =
        runWithRetries(
            start(request.id(), anchor, Isolation.SERIALIZABLE, 0),
            request.millis(),
            txn -> {
              Value answer = answer(txn, body);
              return txn.commit(TxnFingerprints.attach(request.fingerprint(), answer), true);
            },
            other -> other);
    Failure mismatch = StoredResponse.refusal(committed.answer().bytes(), request.fingerprint());
    if (mismatch != null) {
      throw new HalcyonException(mismatch);
    }
    ByteString stored = ByteString.copyFrom(TxnFingerprints.strip(committed.answer()).bytes());
    if (stored.isEmpty()) {
      throw new HalcyonException(RequestFingerprint.usedForAnotherRequest());
    }
    ByteString answer = stored.substring(1);
    return switch (stored.byteAt(0)) {
      case DONE -> new Outcome(committed.at(), answer);
      case INVALID -> throw new HalcyonException(new Failure.Invalid(answer.toStringUtf8()));
      case WRONG_VALUE -> throw new HalcyonException(new Failure.WrongValue(answer.toStringUtf8()));
      default -> throw new HalcyonException(RequestFingerprint.usedForAnotherRequest());
    };
  }

  private static Value answer(KvTransaction txn, Function<KvTransaction, MessageLite> body) {
    try {
      return tagged(DONE, TxnCommands.answer(body.apply(txn).toByteString()).bytes());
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

  /// @param superseded builds the result if another attempt has committed; null if that cannot
  ///   happen
  private <R> R runWithRetries(
      Coordinator.Start start,
      long millis,
      Function<KvTransaction, R> attempt,
      @Nullable Function<TxnResult.Committed, R> superseded) {
    BlockingTxnClient.awaitRing(shards);
    CoordinatorConfig settings =
        transactions.config().coordinator(0, 0, millis == 0 ? DEFAULT_MILLIS : millis);
    TransactionMetadata metadata =
        new TransactionMetadata(
            "", "kv", start.isolation(), start.isolation() == Isolation.SNAPSHOT);
    TransactionDriver driver = transactions.begin(new Strand(), settings, start, metadata);
    BlockingTxnClient txnClient = new BlockingTxnClient(driver, () -> null);
    try {
      for (int restarts = 0; ; restarts++) {
        KvTransaction txn = new KvTransaction(driver, txnClient, true);
        try {
          if (restarts > 0) {
            txn.restart();
          }
          return attempt.apply(txn);
        } catch (KvTransaction.Interrupted e) {
          if (e.result instanceof TxnResult.Committed committed) {
            return Objects.requireNonNull(superseded).apply(committed);
          }
          long pause = backoff.nanos(restarts);
          if (pause > 0) {
            BlockingShardClient.pause(Duration.ofNanos(pause));
          }
        }
      }
    } finally {
      driver.strand().execute(() -> driver.abandon(TxnFailures.rolledBack()));
    }
  }
}
