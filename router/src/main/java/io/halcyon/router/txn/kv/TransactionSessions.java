package io.halcyon.router.txn.kv;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.tenant.FairSlots;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.proto.v1.TxnBegin;
import io.halcyon.router.access.KeyGuard;
import io.halcyon.router.dispatch.Dispatcher;
import io.halcyon.router.kv.Admission;
import io.halcyon.router.txn.Strand;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.router.txn.Transactions;
import io.halcyon.router.txn.TxnFailures;
import io.halcyon.router.txn.shard.TxnShardClient;
import io.halcyon.rpc.trace.Tracing;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The router's key-value transaction sessions. It limits their number, admits their requests and
/// begins their transactions. Thread-safe; never blocks.
public final class TransactionSessions {
  private static final Duration RETRY_AFTER = Duration.ofMillis(50);

  private final Transactions transactions;
  private final TxnShardClient shards;
  private final Dispatcher dispatcher;
  private final Admission admission;
  private final Tracing tracing;
  private final FairSlots slots;
  private final Map<TransactionSession, FairSlots.Slot> open = new ConcurrentHashMap<>();

  public TransactionSessions(
      Transactions transactions,
      TxnShardClient shards,
      Dispatcher dispatcher,
      Admission admission,
      Tracing tracing) {
    this.transactions = transactions;
    this.shards = shards;
    this.dispatcher = dispatcher;
    this.admission = admission;
    this.tracing = tracing;
    this.slots =
        new FairSlots(
            transactions.config().sessionsMax(),
            "sessions",
            "router.transactions.sessions-max",
            RETRY_AFTER);
  }

  /// Opens a session.
  ///
  /// @param client `host:port` of the client, for operators
  /// @param guard authorizes the client's key accesses
  /// @throws HalcyonException if there are too many sessions, or the router is shutting down
  public TransactionSession open(
      SessionSink sink, String client, KeyGuard guard, LeaseStatements leases) {
    if (draining()) {
      throw new HalcyonException(TxnFailures.shuttingDown());
    }
    TransactionSession session = new TransactionSession(this, shards, sink, client, guard, leases);
    open.put(session, slots.take(transactions.accountOf(guard.tenant())));
    return session;
  }

  void onClosed(TransactionSession session) {
    FairSlots.Slot slot = open.remove(session);
    if (slot != null) {
      slot.close();
    }
  }

  /// Returns how many sessions are open.
  public int count() {
    return open.size();
  }

  /// Returns how many requests a session may send before the first is answered.
  public int pipelinedMax() {
    return transactions.config().pipelinedMax();
  }

  /// Admits a request, which must be [released][#release] with its response.
  ///
  /// @param checkWriteBacklog whether to reject it while the shards are behind with writes
  /// @return null on success, otherwise the failure
  @Nullable Failure admit(Tenant tenant, int bytes, boolean checkWriteBacklog) {
    Failure cutOff = transactions.gate().checkInProgress();
    if (cutOff != null) {
      return cutOff;
    }
    Failure backlog = checkWriteBacklog ? dispatcher.checkWriteBacklog(bytes) : null;
    return backlog == null ? admission.admitInProgress(tenant, bytes) : backlog;
  }

  void release(Tenant tenant, int bytes) {
    admission.release(tenant, bytes);
  }

  /// Begins a session's next transaction. The router must have a ring.
  ///
  /// @param role the role that its request id is bound to
  /// @throws HalcyonException if the request is invalid or not admitted
  KvSessionTransaction begin(Strand strand, TxnBegin begin, String client, long role) {
    BeginParameters parameters = BeginParameters.of(begin, transactions, client);
    TransactionDriver driver =
        transactions.begin(
            strand, parameters.settings(), parameters.start(), parameters.metadata());
    driver.requests().setOwnedSpan(tracing.request("kv transaction", begin.getTraceparent()));
    return new KvSessionTransaction(driver, dispatcher.pool(), role);
  }

  /// Makes the router reject new work of every API, and ends each session with its current
  /// transaction.
  public void drain() {
    transactions.gate().drain();
    open.keySet().forEach(TransactionSession::drain);
  }

  boolean draining() {
    return transactions.gate().isDraining();
  }
}
