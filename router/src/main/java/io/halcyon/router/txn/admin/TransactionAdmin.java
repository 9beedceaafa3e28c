package io.halcyon.router.txn.admin;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.core.idempotency.StoredResponse;
import io.halcyon.proto.internal.v1.TxnLocks;
import io.halcyon.proto.v1.AbortTransactionResponse;
import io.halcyon.proto.v1.GetTransactionResponse;
import io.halcyon.proto.v1.TxnEnd;
import io.halcyon.proto.v1.TxnInfo;
import io.halcyon.proto.v1.TxnStatusRequest;
import io.halcyon.proto.v1.TxnStatusResponse;
import io.halcyon.proto.v1.TxnUndecided;
import io.halcyon.router.access.KeyGuard;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.router.txn.TransactionNames;
import io.halcyon.router.txn.Transactions;
import io.halcyon.router.txn.kv.BeginParameters;
import io.halcyon.router.txn.kv.TxnCommands;
import io.halcyon.router.txn.kv.TxnResponses;
import io.halcyon.router.txn.shard.TxnShardClient;
import io.halcyon.sql.auth.privilege.KeyAccess;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves requests about transactions from outside them: a request's outcome, the list of open
/// transactions, one transaction's state, and aborts. For a transaction of another router, the
/// request goes to its anchor.
///
/// Thread-safe; never blocks. Callbacks run on an event loop or synchronously.
public final class TransactionAdmin {
  private final Transactions transactions;
  private final TxnShardClient shards;
  private final PhysicalClock clock;
  private final Supplier<String> routerAddress;
  private final Function<byte[], String> keys;

  /// @param routerAddress `host:port` of this router
  /// @param keys renders an SQL key; must not block
  public TransactionAdmin(
      Transactions transactions,
      TxnShardClient shards,
      PhysicalClock clock,
      Supplier<String> routerAddress,
      Function<byte[], String> keys) {
    this.keys = keys;
    this.transactions = transactions;
    this.shards = shards;
    this.clock = clock;
    this.routerAddress = routerAddress;
  }

  /// The callback for a result.
  public interface Reply<R> {
    void onResponse(R response);

    void onFailure(Failure failure);
  }

  /// Looks up the outcome of a request.
  ///
  /// @param millis the timeout; 0 if the client set none
  /// @param guard checks that the client may write the anchor, as the original request must have,
  ///   because the stored response is returned
  public void status(
      TxnStatusRequest request, long millis, KeyGuard guard, Reply<TxnStatusResponse> reply) {
    RequestId id;
    Key anchor;
    try {
      id = BeginParameters.requestId(request.getRequestId());
      anchor = TxnCommands.key(request.getAnchor());
    } catch (HalcyonException invalid) {
      reply.onFailure(invalid.failure());
      return;
    }
    guard.authorize(
        () -> List.of(KeyAccess.of(KeyRight.WRITE, anchor.bytes())),
        () -> lookUpStatus(new TxnRef(new TxnId(id, 0, 0), anchor), guard.role(), millis, reply),
        reply::onFailure);
  }

  private void lookUpStatus(TxnRef txn, long role, long millis, Reply<TxnStatusResponse> reply) {
    sendToAnchor(
        txn.anchor(),
        new Request.Status(txn),
        millis,
        reply,
        response -> {
          switch (response) {
            case Response.Ended ended
                when ended.outcome() instanceof TxnOutcome.Committed committed ->
                replyCommitted(committed.at(), ended.answer(), role, reply);
            case Response.NotDecided _ ->
                reply.onResponse(
                    TxnStatusResponse.newBuilder()
                        .setUndecided(TxnUndecided.getDefaultInstance())
                        .build());
            case Response.TooOld _ ->
                reply.onFailure(
                    new Failure.RetryWindowPassed("the request is older than the retry window"));
            default -> reply.onFailure(unexpected(response));
          }
        });
  }

  private static void replyCommitted(
      long at, @Nullable Value answer, long role, Reply<TxnStatusResponse> reply) {
    RequestFingerprint fingerprint =
        answer == null ? null : StoredResponse.fingerprint(answer.bytes());
    Failure mismatch = fingerprint == null ? null : fingerprint.refusalOfRole(role);
    if (mismatch == null) {
      reply.onResponse(
          TxnStatusResponse.newBuilder().setCommitted(TxnResponses.committed(at, answer)).build());
    } else {
      reply.onFailure(mismatch);
    }
  }

  /// Describes all transactions of this router.
  public CompletableFuture<List<TxnInfo>> listAll() {
    return TransactionViews.of(transactions.all(), routerAddress.get(), keys);
  }

  /// Reports the row locks of this router's transactions.
  public CompletableFuture<List<TxnLocks>> rowLocks() {
    return RowLockReport.of(transactions.all(), clock);
  }

  /// Describes the named transaction if this router coordinates it; otherwise the list is empty.
  public CompletableFuture<List<TxnInfo>> describeLocal(String name) {
    TransactionDriver driver = find(name);
    return TransactionViews.of(
        driver == null ? List.of() : List.of(driver), routerAddress.get(), keys);
  }

  /// Returns whether this router coordinates the named transaction.
  public boolean coordinates(String name) {
    return find(name) != null;
  }

  private @Nullable TransactionDriver find(String name) {
    LongPredicate brief = TransactionNames.parseBrief(name);
    if (brief != null) {
      return transactions.ofCoordinator(brief);
    }
    Owner owner = TransactionNames.owner(name);
    return owner == null ? null : transactions.find(owner);
  }

  /// Looks up a transaction's state at its anchor.
  public void get(String name, long millis, Reply<GetTransactionResponse> reply) {
    TransactionNames.Named named = parseOrFail(name, reply);
    if (named == null) {
      return;
    }
    Key anchor = named.anchor();
    if (anchor == null) {
      reply.onFailure(unknown());
      return;
    }
    TxnRef txn = new TxnRef(named.id(), anchor);
    sendToAnchor(
        anchor,
        new Request.Push(txn, 0, 0),
        millis,
        reply,
        response -> {
          switch (response) {
            case Response.Ended ended ->
                reply.onResponse(
                    GetTransactionResponse.newBuilder().setEnd(end(ended.outcome())).build());
            case Response.Pending pending ->
                reply.onResponse(
                    GetTransactionResponse.newBuilder().setInfo(remoteInfo(txn, pending)).build());
            default -> reply.onFailure(unexpected(response));
          }
        });
  }

  private static TxnInfo remoteInfo(TxnRef txn, Response.Pending pending) {
    TxnInfo.Builder info =
        TxnInfo.newBuilder()
            .setTransaction(TransactionNames.of(txn))
            .setRequestId(TxnResponses.request(txn.id().request()))
            .setAnchor(TxnResponses.user(txn.anchor()))
            .setState(pending.waitsFor().isEmpty() ? TxnInfo.State.RUNNING : TxnInfo.State.WAITING)
            .setRestarts(txn.id().attempt());
    pending.waitsFor().forEach(other -> info.addWaitsFor(TransactionNames.of(other)));
    return info.build();
  }

  /// Aborts a transaction.
  public void abort(String name, long millis, Reply<AbortTransactionResponse> reply) {
    TransactionDriver driver = find(name);
    if (driver != null) {
      driver.strand().execute(() -> abortLocal(driver, millis, reply));
      return;
    }
    TransactionNames.Named named = parseOrFail(name, reply);
    if (named == null) {
      return;
    }
    Key anchor = named.anchor();
    if (anchor == null) {
      reply.onFailure(unknown());
    } else {
      abortAt(new TxnRef(named.id(), anchor), millis, reply, _ -> {});
    }
  }

  private void abortLocal(
      TransactionDriver driver, long millis, Reply<AbortTransactionResponse> reply) {
    TxnRef txn = driver.coordinator().ref();
    Failure why =
        new Failure.TxnEnded(Failure.EndCause.OPERATOR, "the transaction was ended by an operator");
    if (txn != null) {
      // Record the abort at the anchor first, because a commit request may be in flight.
      abortAt(
          txn,
          millis,
          reply,
          outcome -> {
            if (outcome instanceof TxnOutcome.Aborted) {
              driver
                  .strand()
                  .execute(() -> {
                    var _ = driver.tryAbort(why);
                  });
            }
          });
    } else if (driver.tryAbort(why)) {
      reply.onResponse(answer(new TxnOutcome.Aborted(TxnOutcome.Cause.OPERATOR)));
    } else {
      reply.onFailure(unknown());
    }
  }

  private void abortAt(
      TxnRef txn,
      long millis,
      Reply<AbortTransactionResponse> reply,
      Consumer<TxnOutcome> decided) {
    sendToAnchor(
        txn.anchor(),
        new Request.Abort(txn, TxnOutcome.Cause.OPERATOR),
        millis,
        reply,
        response -> {
          if (response instanceof Response.Ended ended) {
            decided.accept(ended.outcome());
            reply.onResponse(answer(ended.outcome()));
          } else {
            reply.onFailure(unexpected(response));
          }
        });
  }

  private static AbortTransactionResponse answer(TxnOutcome outcome) {
    return AbortTransactionResponse.newBuilder().setEnd(end(outcome)).build();
  }

  private static TxnEnd end(TxnOutcome outcome) {
    return switch (outcome) {
      case TxnOutcome.Committed committed ->
          TxnEnd.newBuilder().setCommitted(true).setTimestamp(committed.at()).build();
      case TxnOutcome.Aborted(TxnOutcome.Cause cause) ->
          TxnEnd.newBuilder()
              .setAbortedBy(
                  switch (cause) {
                    case COORDINATOR -> TxnEnd.Cause.ROLLED_BACK;
                    case COORDINATOR_SILENT -> TxnEnd.Cause.ROUTER_SILENT;
                    case OPERATOR -> TxnEnd.Cause.OPERATOR;
                    case SUPERSEDED -> TxnEnd.Cause.SUPERSEDED;
                    case FORGOTTEN -> TxnEnd.Cause.FORGOTTEN;
                  })
              .build();
    };
  }

  private static TransactionNames.@Nullable Named parseOrFail(String name, Reply<?> reply) {
    TransactionNames.Named named = TransactionNames.parse(name);
    if (named == null) {
      reply.onFailure(
          TransactionNames.parseBrief(name) != null
              ? unknown()
              : new Failure.Invalid("not the name of a transaction"));
    }
    return named;
  }

  private void sendToAnchor(
      Key anchor, Request request, long millis, Reply<?> reply, Consumer<Response> onResponse) {
    long most = transactions.config().callTimeout().toMillis();
    long timeoutMillis = millis <= 0 ? most : millis;
    shards.sendToAnchor(
        anchor,
        request,
        shards.nowNanos() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis),
        new TxnShardClient.Reply() {
          @Override
          public void onResponse(Response response) {
            onResponse.accept(response);
          }

          @Override
          public void onFailure(Failure failure) {
            reply.onFailure(failure);
          }
        });
  }

  private static Failure unknown() {
    return new Failure.TxnEnded(
        Failure.EndCause.UNKNOWN, "no transaction has this ID, or it has expired");
  }

  private static Failure unexpected(Response response) {
    return new Failure.Internal(
        "a shard answered with " + response.getClass().getSimpleName() + ", which was not asked");
  }
}
