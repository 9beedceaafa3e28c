package io.halcyon.router.txn.kv;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.core.idempotency.StoredResponse;
import io.halcyon.proto.v1.Fence;
import io.halcyon.proto.v1.TxnBegun;
import io.halcyon.proto.v1.TxnCommit;
import io.halcyon.proto.v1.TxnPut;
import io.halcyon.proto.v1.TxnRequest;
import io.halcyon.proto.v1.TxnResponse;
import io.halcyon.proto.v1.TxnRolledBack;
import io.halcyon.proto.v1.TxnScan;
import io.halcyon.router.txn.BlockingTxnClient;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.router.txn.TransactionNames;
import io.halcyon.router.txn.TxnFailures;
import io.halcyon.rpc.CallGuard;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The transaction of a key-value session. It converts requests into coordinator commands, and
/// their results into responses. Owned by the session's strand.
final class KvSessionTransaction {
  private static final int SAVEPOINTS_MAX = 10_000;
  private static final Failure ROLLED_BACK = TxnFailures.rolledBack();

  /// A buffered write with a TTL, which counts from the commit.
  private record Expiring(Value buffered, long ttlMillis) {}

  private final MessageMemoryPool pool;
  private final TransactionDriver driver;
  private final Coordinator coordinator;
  private final long role;
  private final Map<Key, Expiring> expiring = new HashMap<>();
  private final Set<Fence> fences = new HashSet<>();
  private int savepoints;
  private boolean mustRestart;
  // The failure returned for all further requests; null while the transaction is open.
  private @Nullable Failure over;

  /// @param pool provides the memory for the rows that it reads
  /// @param role the role that its request id is bound to
  KvSessionTransaction(TransactionDriver driver, MessageMemoryPool pool, long role) {
    this.driver = driver;
    this.coordinator = driver.coordinator();
    this.pool = pool;
    this.role = role;
  }

  /// Returns why the transaction has ended; null while it is open.
  @Nullable Failure over() {
    return over == null ? driver.abortReason() : over;
  }

  /// Returns whether the session may begin another transaction.
  boolean finished() {
    return over() != null || coordinator.hasEnded();
  }

  TxnResponse.Builder begun() {
    TxnBegun.Builder begun =
        TxnBegun.newBuilder()
            .setTransaction(TransactionNames.of(coordinator))
            .setRequestId(TxnResponses.request(coordinator.id().request()));
    return TxnResponse.newBuilder().setBegun(begun.setAnchor(anchor()));
  }

  /// Returns the anchor as a user key; empty until it is chosen.
  ByteString anchor() {
    TxnRef txn = coordinator.ref();
    return txn == null ? ByteString.EMPTY : TxnResponses.user(txn.anchor());
  }

  /// Rolls the transaction back, even during a command. A commit in progress is rolled back only if
  /// it has to wait for a lock.
  void abort() {
    if (coordinator.committing()) {
      driver.detachCommit(ROLLED_BACK);
    } else {
      var _ = driver.tryAbort(ROLLED_BACK);
    }
  }

  /// Serves a request other than a begin. No other request may be in progress.
  ///
  /// @throws HalcyonException if the request is invalid; it then had no effect
  void serve(TxnRequest request, LeaseStatements leases, Consumer<TxnResponse.Builder> reply) {
    Failure why = over();
    if (why != null) {
      boolean rolledBack = request.hasRollback() && why.equals(ROLLED_BACK);
      reply.accept(
          rolledBack
              ? TxnResponse.newBuilder().setRolledBack(TxnRolledBack.getDefaultInstance())
              : TxnResponses.failed(why, false));
      return;
    }
    boolean readOnly = driver.metadata().readOnly();
    boolean writes = request.hasLock() || request.hasPut() || request.hasDelete();
    if (readOnly && writes) {
      throw invalid("the transaction was begun as read-only");
    }
    switch (request.getKindCase()) {
      case GET ->
          submit(
              TxnCommands.get(request.getGet()),
              reply,
              result -> TxnResponses.rows(result, coordinator));
      case SCAN -> scan(request.getScan(), reply);
      case LOCK ->
          submit(
              TxnCommands.lock(request.getLock()),
              reply,
              result -> TxnResponses.locked(result, request.getLock(), coordinator));
      case PUT -> put(request.getPut(), reply);
      case DELETE ->
          write(new TxnCommand.Put(TxnCommands.key(request.getDelete().getKey()), null), reply);
      case FENCE -> {
        blocking(txn -> leases.fence(txn, request.getFence()), reply);
        fences.add(request.getFence());
      }
      case ATTACH -> {
        Key key = TxnCommands.key(request.getAttach().getKey());
        var written = coordinator.written(key);
        if (written == null || written.value() == null) {
          throw invalid("only a key that the transaction has put can be attached to a lease");
        }
        blocking(txn -> leases.attach(txn, request.getAttach().getLease(), role, key), reply);
      }
      case SAVEPOINT -> {
        if (++savepoints > SAVEPOINTS_MAX) {
          throw invalid("a transaction may have " + SAVEPOINTS_MAX + " savepoints");
        }
        done(new TxnCommand.Savepoint(TxnCommands.name(request.getSavepoint().getName())), reply);
      }
      case ROLLBACK_TO ->
          done(
              new TxnCommand.RollbackTo(TxnCommands.name(request.getRollbackTo().getName())),
              reply);
      case RELEASE ->
          done(
              new TxnCommand.ReleaseSavepoint(TxnCommands.name(request.getRelease().getName())),
              reply);
      case COMMIT -> commitIfHolder(request.getCommit(), leases, reply);
      case ROLLBACK ->
          submit(
              new TxnCommand.Rollback(),
              reply,
              _ -> TxnResponse.newBuilder().setRolledBack(TxnRolledBack.getDefaultInstance()));
      case RESTART -> restart(reply);
      case BEGIN, KIND_NOT_SET -> throw invalid("a request must say what to do");
    }
  }

  /// Serves a request that needs several commands, on its own thread. Its failure ends the
  /// transaction, which must not commit without it.
  private void blocking(Consumer<KvTransaction> work, Consumer<TxnResponse.Builder> reply) {
    if (driver.metadata().readOnly() || driver.metadata().isolation() != Isolation.SERIALIZABLE) {
      throw invalid("fences and leases need a serializable transaction that may write");
    }
    KvTransaction txn = new KvTransaction(driver, new BlockingTxnClient(driver, () -> null), false);
    CallGuard.startThread(
        "halcyon-kv",
        () -> {
          Supplier<TxnResponse.Builder> response = perform(work, txn);
          driver.strand().execute(() -> reply.accept(response.get()));
        });
  }

  /// Returns a supplier of the response, which must be called on the strand.
  private Supplier<TxnResponse.Builder> perform(Consumer<KvTransaction> work, KvTransaction txn) {
    try {
      work.accept(txn);
      txn.flush();
      return TxnResponses::done;
    } catch (KvTransaction.Interrupted e) {
      return () -> response(e.result, _ -> TxnResponses.done());
    } catch (HalcyonException e) {
      return () -> {
        over = e.failure();
        var _ = driver.tryAbort(e.failure());
        return TxnResponses.failed(e.failure(), false);
      };
    }
  }

  private void scan(TxnScan scan, Consumer<TxnResponse.Builder> reply) {
    int limit = TxnCommands.limit(scan);
    submit(
        TxnCommands.scan(scan, limit),
        reply,
        result -> TxnResponses.scanned(result, limit, coordinator));
  }

  private void done(TxnCommand command, Consumer<TxnResponse.Builder> reply) {
    submit(command, reply, _ -> TxnResponses.done());
  }

  private void put(TxnPut put, Consumer<TxnResponse.Builder> reply) {
    Key key = TxnCommands.key(put.getKey());
    long ttl = TxnCommands.ttl(put.getTtlMillis());
    Value value = new Value(TxnCommands.value(put.getValue()), expiry(ttl));
    write(new TxnCommand.Put(key, value), reply);
    if (ttl == 0) {
      expiring.remove(key);
    } else {
      expiring.put(key, new Expiring(value, ttl));
    }
  }

  private void write(TxnCommand.Put put, Consumer<TxnResponse.Builder> reply) {
    Failure full = driver.reserve(TransactionDriver.writeBytes(put.key(), put.value()));
    if (full != null) {
      throw new HalcyonException(full);
    }
    done(put, reply);
  }

  private long expiry(long ttlMillis) {
    return ttlMillis == 0 ? 0 : driver.nowMillis() + ttlMillis;
  }

  /// Checks the fences again before the commit. A client that has paused since its fence could
  /// otherwise commit at its old snapshot, before the lock was lost. That would be serializable,
  /// but a former holder expects to be refused.
  private void commitIfHolder(
      TxnCommit commit, LeaseStatements leases, Consumer<TxnResponse.Builder> reply) {
    if (fences.isEmpty()) {
      commit(commit, reply);
      return;
    }
    var _ =
        TxnCommands.answer(
            commit.getAnswer()); // validate now, while an exception still becomes a response
    List<Fence> held = List.copyOf(fences);
    blocking(
        _ -> held.forEach(leases::checkNow),
        checked -> {
          Failure why = over();
          if (!checked.hasDone()) {
            reply.accept(checked);
          } else if (why != null) {
            reply.accept(TxnResponses.failed(why, false));
          } else {
            commit(commit, reply);
          }
        });
  }

  private void commit(TxnCommit commit, Consumer<TxnResponse.Builder> reply) {
    Value answer = TxnCommands.answer(commit.getAnswer());
    boolean remember = commit.getRemember() && !driver.metadata().readOnly();
    renewExpiry();
    boolean unseen = coordinator.writes() == 0 && (!remember || coordinator.ref() == null);
    RequestFingerprint fingerprint = TxnFingerprints.ofSession(role, coordinator.anchorOfCommit());
    submit(
        new TxnCommand.Commit(TxnFingerprints.attach(fingerprint, answer), remember),
        reply,
        result -> committed(result, fingerprint, unseen));
  }

  /// Another request may have committed under the same request id, in which case this one has not.
  private TxnResponse.Builder committed(
      TxnResult result, RequestFingerprint fingerprint, boolean unseen) {
    Failure mismatch =
        result instanceof TxnResult.Committed committed
            ? StoredResponse.refusal(committed.answer().bytes(), fingerprint)
            : null;
    if (mismatch == null) {
      return TxnResponses.committed(result, unseen, coordinator);
    }
    over = mismatch;
    return TxnResponses.failed(mismatch, false);
  }

  /// Recomputes the expiry times, so that TTLs count from the commit and not from when the write
  /// was buffered.
  private void renewExpiry() {
    expiring.forEach((key, write) -> {
      var now = coordinator.written(key);
      if (now != null && write.buffered().equals(now.value())) {
        Value renewed = new Value(write.buffered().bytes(), expiry(write.ttlMillis()));
        driver.submit(new TxnCommand.Put(key, renewed), TransactionDriver.IGNORE_RESULT);
      }
    });
    expiring.clear();
  }

  private void restart(Consumer<TxnResponse.Builder> reply) {
    if (!mustRestart) {
      throw invalid("only a transaction that must restart can");
    }
    mustRestart = false;
    savepoints = 0;
    fences.clear();
    expiring.clear();
    submit(new TxnCommand.Restart(), reply, _ -> begun());
  }

  private void submit(
      TxnCommand command,
      Consumer<TxnResponse.Builder> reply,
      Function<TxnResult, TxnResponse.Builder> success) {
    MessageReservation reservation = pool.newReservation();
    driver.requests().setReservation(reservation);
    driver.submit(
        command,
        new TransactionDriver.ResultCallback() {
          @Override
          public void onResult(TxnResult result) {
            try (reservation) {
              reply.accept(response(result, success));
            }
          }

          @Override
          public void onAborted(Failure failure) {
            reservation.close();
            over = failure;
            reply.accept(TxnResponses.failed(failure, false));
          }
        });
  }

  private TxnResponse.Builder response(
      TxnResult result, Function<TxnResult, TxnResponse.Builder> success) {
    return switch (result) {
      case TxnResult.Rows _, TxnResult.Locked _, TxnResult.Done _ -> success.apply(result);
      case TxnResult.Committed _ -> {
        over = ended("the transaction is committed");
        yield success.apply(result);
      }
      case TxnResult.RolledBack _ -> {
        over = ROLLED_BACK;
        yield success.apply(result);
      }
      case TxnResult.Refused refused -> TxnResponses.failed(TxnFailures.of(refused, false), true);
      case TxnResult.MustRestart restart -> {
        mustRestart = true;
        yield TxnResponses.mustRestart(restart);
      }
      case TxnResult.Failed failed -> {
        Failure failure = TxnFailures.of(failed, coordinator.hasEnded());
        over = coordinator.hasEnded() ? failure : null;
        yield TxnResponses.failed(failure, over == null);
      }
      case TxnResult.Ambiguous ambiguous -> {
        over = ended("whether the transaction is committed is not known");
        yield TxnResponses.ambiguous(ambiguous);
      }
    };
  }

  private static Failure ended(String detail) {
    return new Failure.TxnEnded(Failure.EndCause.UNKNOWN, detail);
  }

  private static HalcyonException invalid(String detail) {
    return new HalcyonException(new Failure.Invalid(detail));
  }
}
