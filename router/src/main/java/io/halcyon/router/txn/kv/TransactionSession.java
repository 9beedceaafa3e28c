package io.halcyon.router.txn.kv;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.TxnFailed;
import io.halcyon.proto.v1.TxnRequest;
import io.halcyon.proto.v1.TxnResponse;
import io.halcyon.router.access.KeyGuard;
import io.halcyon.router.txn.Strand;
import io.halcyon.router.txn.TxnFailures;
import io.halcyon.router.txn.shard.TxnShardClient;
import io.halcyon.rpc.MessageElements;
import io.halcyon.sql.auth.privilege.KeyAccess;
import io.halcyon.sql.monitor.TenantUsage;
import io.halcyon.sql.statement.CurrentTenant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A client's transaction session. It executes requests sequentially and responds in order.
///
/// | the session | its transaction |
/// |---|---|
/// | is half-closed by the client | is rolled back once all requests have a response |
/// | breaks | is rolled back at once; if it is committing, only when it has to wait for a lock |
/// | is drained | continues; the session ends with it |
///
/// A rollback overtakes earlier requests. At most `pipelinedMax` requests are buffered, because
/// each response lets the sink accept one more.
///
/// The public methods are thread-safe; everything else is owned by the strand.
public final class TransactionSession {
  private static final int REQUEST_BYTES = 64;

  /// A queued request.
  ///
  /// @param admittedBytes its size in admission control; 0 if it was not admitted
  /// @param refusal why it was not admitted
  private record Received(TxnRequest request, int admittedBytes, @Nullable Failure refusal) {}

  private final TransactionSessions sessions;
  private final TxnShardClient shards;
  private final SessionSink sink;
  private final String client;
  private final KeyGuard guard;
  private final LeaseStatements leases;
  private final Strand strand = new Strand();
  private final Deque<Received> queue = new ArrayDeque<>();
  private @Nullable Received current;
  private long currentSinceNanos;
  private @Nullable KvSessionTransaction transaction;
  // The attempt's first failure of a request that the client may have pipelined without awaiting
  // it.
  private @Nullable TxnFailed failedWrite;
  // The bytes that the client has sent since its transaction began. Owned by the receiving thread.
  private long sentBytes;
  private boolean processing;
  private boolean halfClosed;
  private boolean over;

  TransactionSession(
      TransactionSessions sessions,
      TxnShardClient shards,
      SessionSink sink,
      String client,
      KeyGuard guard,
      LeaseStatements leases) {
    this.leases = leases;
    this.sessions = sessions;
    this.shards = shards;
    this.sink = sink;
    this.client = client;
    this.guard = guard;
  }

  /// Queues a client request.
  public void onRequest(TxnRequest request) {
    int bytes = REQUEST_BYTES + request.getSerializedSize() + MessageElements.currentBytes();
    // A rollback is always admitted.
    boolean isRollback = request.hasRollback();
    // A commit is exempt from the rate limit, so that the transaction's work is not lost at its
    // end.
    Failure early = isRollback || request.hasCommit() ? null : guard.checkRateLimit();
    sentBytes = request.hasBegin() ? 0 : sentBytes;
    // Reject a large write only while little of the transaction's work would be lost.
    boolean checkWriteBacklog = request.hasPut() && sentBytes < bytes;
    sentBytes += bytes;
    Failure refusal =
        isRollback || early != null
            ? early
            : sessions.admit(guard.tenant(), bytes, checkWriteBacklog);
    Received received = new Received(request, isRollback || refusal != null ? 0 : bytes, refusal);
    strand.execute(() -> enqueue(received));
  }

  /// Signals that the client will send no more requests.
  public void onHalfClose() {
    strand.execute(() -> {
      halfClosed = true;
      processQueue();
    });
  }

  /// Signals that the stream has broken, so no more responses can be sent.
  public void onDisconnect() {
    strand.execute(this::abandon);
  }

  void drain() {
    strand.execute(this::processQueue);
  }

  private void enqueue(Received received) {
    if (over) {
      release(received);
      return;
    }
    if (received.request.hasRollback()) {
      overtake();
    }
    queue.add(received);
    processQueue();
  }

  /// Applies a rollback ahead of the queue. The command in progress is abandoned, and queued
  /// requests find the transaction ended.
  private void overtake() {
    KvSessionTransaction txn = transaction;
    boolean another = queue.stream().anyMatch(queued -> queued.request.hasBegin());
    if (txn != null && current != null && !another) {
      txn.abort();
    }
  }

  private void processQueue() {
    if (processing) {
      return;
    }
    processing = true;
    while (current == null && !over) {
      Received next = queue.poll();
      if (next == null) {
        break;
      }
      current = next;
      currentSinceNanos = shards.nowNanos();
      serve(next);
    }
    processing = false;
    endIfDone();
  }

  private void endIfDone() {
    if (over || current != null || !queue.isEmpty()) {
      return;
    }
    KvSessionTransaction txn = transaction;
    if (halfClosed) {
      close();
      sink.complete();
    } else if (sessions.draining() && (txn == null || txn.finished())) {
      close();
      sink.end(TxnFailures.shuttingDown());
    }
  }

  private boolean hasOpenTransaction() {
    return transaction != null && !transaction.finished();
  }

  private void serve(Received received) {
    if (received.refusal != null) {
      respond(TxnResponses.failed(received.refusal, hasOpenTransaction()));
      return;
    }
    TxnRequest request = received.request;
    try {
      List<KeyAccess> refused = guard.findDenied(() -> TxnKeyAccesses.of(request));
      if (refused.isEmpty()) {
        run(request);
      } else {
        guard.recheck(refused, denied -> strand.execute(() -> onAuthorized(request, denied)));
      }
    } catch (HalcyonException invalid) {
      respond(TxnResponses.failed(invalid.failure(), hasOpenTransaction()));
    }
  }

  private void onAuthorized(TxnRequest request, @Nullable Failure denied) {
    if (denied == null) {
      run(request);
    } else {
      respond(TxnResponses.failed(denied, hasOpenTransaction()));
    }
  }

  private void run(TxnRequest request) {
    KvSessionTransaction txn = transaction;
    boolean open = hasOpenTransaction();
    try {
      if (request.hasBegin()) {
        begin(request, open);
      } else if (txn == null) {
        respond(TxnResponses.failed(new Failure.Invalid("no transaction is in progress"), false));
      } else if (open && refusesCommit(request)) {
        txn.abort();
        respond(TxnResponse.newBuilder().setFailed(failedWrite));
      } else {
        txn.serve(request, leases, this::respond);
      }
    } catch (HalcyonException refused) {
      respond(TxnResponses.failed(refused.failure(), txn != null && !txn.finished()));
    }
  }

  private boolean refusesCommit(TxnRequest request) {
    return failedWrite != null && request.hasCommit() && request.getCommit().getUnlessFailed();
  }

  /// Records a failure that may make a later commit fail.
  private void noteFailure(TxnRequest request, TxnResponse.Builder response) {
    switch (request.getKindCase()) {
      case BEGIN, RESTART -> failedWrite = null;
      case PUT, DELETE, FENCE, ATTACH, SAVEPOINT, ROLLBACK_TO, RELEASE -> {
        if (failedWrite == null && response.hasFailed()) {
          failedWrite = response.getFailed().toBuilder().setGoesOn(false).build();
        }
      }
      case GET, SCAN, LOCK, COMMIT, ROLLBACK, KIND_NOT_SET -> {
        // Clients always await the responses to these.
      }
    }
  }

  private void begin(TxnRequest request, boolean open) {
    if (open) {
      respond(
          TxnResponses.failed(new Failure.Invalid("a transaction is already in progress"), true));
      return;
    }
    shards.whenRingAvailable(
        () -> strand.execute(() -> beginRouted(request)),
        failure -> strand.execute(() -> respond(TxnResponses.failed(failure, false))));
  }

  private void beginRouted(TxnRequest request) {
    TxnResponse.Builder response;
    try (var _ = CurrentTenant.enter(guard.tenant())) {
      KvSessionTransaction begun = sessions.begin(strand, request.getBegin(), client, guard.role());
      transaction = begun;
      response = begun.begun();
    } catch (HalcyonException refused) {
      response = TxnResponses.failed(refused.failure(), false);
    }
    respond(response);
  }

  private void respond(TxnResponse.Builder response) {
    Received answered = current;
    if (answered == null) {
      throw new IllegalStateException("answered what was not asked");
    }
    current = null;
    noteFailure(answered.request, response);
    charge(answered.request, response);
    if (transaction != null && response.getFailed().getGoesOn()) {
      response.getFailedBuilder().setAnchor(transaction.anchor());
    }
    release(answered);
    if (over) {
      // A commit that was in flight when the client left may need a restart, which no client will
      // request.
      abortTransaction();
    } else {
      sink.send(response.setId(answered.request.getId()).build());
      sink.requestNext();
    }
    processQueue();
  }

  private void charge(TxnRequest request, TxnResponse.Builder response) {
    TenantUsage usage = guard.usage();
    boolean succeeded =
        !(response.hasFailed() || response.hasAmbiguous() || response.hasMustRestart());
    usage.called(shards.nowNanos() - currentSinceNanos, succeeded);
    if (succeeded) {
      KeyCounts.charge(usage, request, response);
    }
  }

  private void release(Received received) {
    if (received.admittedBytes > 0) {
      sessions.release(guard.tenant(), received.admittedBytes);
    }
  }

  private void abandon() {
    if (over) {
      return;
    }
    queue.forEach(this::release);
    queue.clear();
    close();
  }

  private void close() {
    over = true;
    sessions.onClosed(this);
    abortTransaction();
  }

  private void abortTransaction() {
    KvSessionTransaction txn = transaction;
    if (txn != null) {
      txn.abort();
    }
  }
}
