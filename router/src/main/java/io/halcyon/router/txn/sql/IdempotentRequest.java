package io.halcyon.router.txn.sql;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.core.idempotency.StoredResponse;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.txn.BlockingTxnClient;
import io.halcyon.router.txn.Strand;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.router.txn.TransactionMetadata;
import io.halcyon.router.txn.Transactions;
import io.halcyon.router.txn.shard.TxnShardClient;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.statement.StackDepth;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.CoordinatorConfig;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// An SQL request whose client has chosen its id, so that it commits at most once on any router
/// (docs/internals/two-phase-commit.md#request-ids).
///
/// Until it is closed, each transaction of the calling thread that can write gets its id and its
/// anchor. Such a transaction can commit only once the response is {@linkplain #setResponse set}.
/// Owned by the session's thread.
public final class IdempotentRequest implements AutoCloseable {
  private static final ThreadLocal<@Nullable IdempotentRequest> OF_THREAD =
      StackDepth.sessionLocal(new ThreadLocal<>());

  private final Storage storage;
  private final Transactions transactions;
  private final TxnShardClient shards;
  private final RequestId id;
  private final RequestFingerprint fingerprint;
  private final Key anchor;
  private @Nullable Value answer;
  private int openTransactions;

  IdempotentRequest(
      Storage storage,
      Transactions transactions,
      TxnShardClient shards,
      RequestId id,
      RequestFingerprint fingerprint) {
    this.transactions = transactions;
    this.storage = storage;
    this.shards = shards;
    this.id = id;
    this.fingerprint = fingerprint;
    this.anchor = anchorOf(id);
    OF_THREAD.set(this);
  }

  /// Routers of all releases must derive the same key. It is never written.
  private static Key anchorOf(RequestId id) {
    return new Key(
        CatalogIndex.SCRATCH
            .key()
            .appendInt8(id.session(), KeyOrder.ASC_NULLS_LAST)
            .appendInt8(id.sequence(), KeyOrder.ASC_NULLS_LAST)
            .distributedBy(0, 2 * Long.BYTES)
            .toBytes());
  }

  static @Nullable IdempotentRequest ofThread() {
    return OF_THREAD.get();
  }

  /// Returns the response that a commit of this request has stored; null if none has committed.
  /// Blocks.
  ///
  /// @throws SqlError 22023 if the id belongs to another request, 55000 if it has expired
  public byte @Nullable [] storedResponse() {
    Response response;
    try {
      response = status();
    } catch (HalcyonException e) {
      throw new SqlError(
              SqlState.CANNOT_CONNECT_NOW,
              "the request id cannot be looked up: " + e.failure().message())
          .withHint("Retry with the same request id.");
    }
    return switch (response) {
      case Response.Ended ended when ended.outcome() instanceof TxnOutcome.Committed ->
          ownResponse(ended.answer());
      case Response.NotDecided _ -> null;
      case Response.TooOld _ -> throw expired();
      default -> throw new InvariantViolation("a status request was answered with " + response);
    };
  }

  private Response status() {
    transactions.gate().admitInProgress();
    BlockingTxnClient.awaitRing(shards);
    CompletableFuture<Response> status = new CompletableFuture<>();
    shards.sendToAnchor(
        anchor,
        new Request.Status(new TxnRef(new TxnId(id, 0, 0), anchor)),
        shards.nowNanos() + transactions.config().callTimeout().toNanos(),
        new TxnShardClient.Reply() {
          @Override
          public void onResponse(Response response) {
            status.complete(response);
          }

          @Override
          public void onFailure(Failure failure) {
            status.completeExceptionally(new HalcyonException(failure));
          }
        });
    return OpenSession.awaitCancellable(
        () -> BlockingTxnClient.await(status),
        () -> status.completeExceptionally(SqlError.cancelled()));
  }

  /// An outcome without a fingerprint is that of a key-value request of an earlier release.
  private byte[] ownResponse(@Nullable Value stored) {
    if (stored == null || !StoredResponse.hasFingerprint(stored.bytes())) {
      throw invalid(RequestFingerprint.usedForAnotherRequest());
    }
    Failure refusal = StoredResponse.refusal(stored.bytes(), fingerprint);
    if (refusal != null) {
      throw invalid(refusal);
    }
    return StoredResponse.response(stored.bytes());
  }

  private static SqlError invalid(Failure failure) {
    return new SqlError(SqlState.INVALID_PARAMETER_VALUE, failure.message());
  }

  private static SqlError expired() {
    return new SqlError(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "the request id has expired")
        .withDetail(
            "It is older than the retry window or the last erasure, so it is no longer known"
                + " whether an earlier call has committed.")
        .withHint("Check the data before you repeat the request with a new id.");
  }

  /// Begins a transaction with this request's id and anchor.
  TransactionDriver begin(
      CoordinatorConfig settings, Isolation isolation, TransactionMetadata metadata) {
    var start = new Coordinator.Start(id, Transactions.nextCoordinator(), anchor, isolation, 0);
    try {
      TransactionDriver driver = transactions.begin(new Strand(), settings, start, metadata);
      openTransactions++;
      return driver;
    } catch (HalcyonException e) {
      throw switch (e.failure()) {
        case Failure.RetryWindowPassed _ -> expired();
        case Failure.Invalid future -> invalid(future);
        default -> e;
      };
    }
  }

  void onTransactionEnd() {
    openTransactions--;
  }

  /// Sets the response that the session's open transaction will store with its commit.
  ///
  /// @throws SqlError 25006 if that transaction is read-only
  public void setResponse(byte[] response) {
    if (openTransactions == 0) {
      throw new SqlError(
              SqlState.READ_ONLY_SQL_TRANSACTION,
              "cannot store the response to a request id in a read-only transaction")
          .withHint("Send it without a request id; a read can be repeated.");
    }
    answer = new Value(StoredResponse.encode(fingerprint, response), 0);
  }

  /// Stores a response without any change of data. Blocks.
  ///
  /// @throws HalcyonException if that fails, or another response is stored already
  public void commitAlone(byte[] response) {
    StorageTransaction empty = storage.beginForClient(TransactionMode.DEFAULT);
    try {
      setResponse(response);
      var _ = empty.commit();
    } finally {
      empty.rollback();
    }
  }

  /// Forgets the response of an attempt that has failed.
  public void clearResponse() {
    answer = null;
  }

  /// Returns what a commit must store.
  ///
  /// @throws SqlError 25001 if a statement commits by itself
  Value answerOfCommit() {
    if (answer == null) {
      throw new SqlError(
          SqlState.ACTIVE_SQL_TRANSACTION,
          "a statement that commits by itself cannot run with a request id");
    }
    return answer;
  }

  @Override
  public void close() {
    OF_THREAD.remove();
  }
}
