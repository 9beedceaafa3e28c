package io.halcyon.router.txn.sql;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.activity.Phase;
import io.halcyon.router.activity.RunningStatement;
import io.halcyon.router.bulk.BulkAccess;
import io.halcyon.router.txn.BlockingTxnClient;
import io.halcyon.router.txn.Strand;
import io.halcyon.router.txn.TransactionDriver;
import io.halcyon.router.txn.TransactionEvents;
import io.halcyon.router.txn.TransactionMetadata;
import io.halcyon.router.txn.Transactions;
import io.halcyon.router.txn.TxnFailures;
import io.halcyon.router.txn.UncoordinatedQuery;
import io.halcyon.router.txn.shard.RingRouting;
import io.halcyon.router.txn.shard.TxnShardClient;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.rpc.trace.CurrentSpan;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.monitor.FanOut;
import io.halcyon.sql.statement.CurrentTenant;
import io.halcyon.sql.storage.ReadObserver;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.StorageSnapshot;
import io.halcyon.sql.storage.Traffic;
import io.halcyon.sql.storage.WritePage.Write;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.Effect;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.SnapshotReader;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The transaction of an autocommit query (docs/internals/read-write-path.md#autocommit-queries).
/// The session's thread sends the requests of a {@link SnapshotReader} itself. When a read needs
/// more than that, or the query is a second old, a coordinator starts at the same snapshot and does
/// the rest.
///
/// Owned by the session's thread; any thread may call {@link #cancel} and {@link #tick}.
final class QuerySnapshot implements StorageSnapshot, UncoordinatedQuery {
  private static final long UNCOORDINATED_MILLIS_MAX = 1_000;

  private final Transactions transactions;
  private final TxnShardClient shards;
  private final BulkAccess bulk;
  private final RingRouting routing;
  private final SnapshotReader reader;
  private final int session;
  private final @Nullable FanOut fanOut = OpenSession.fanOutOfThread();
  private final Tenant owner = CurrentTenant.get();
  private final long startMillis;
  private final int staleMillis;
  private boolean registered;
  // Whether a read keeps the snapshot from advancing.
  private boolean pinned;
  private volatile boolean cancelled;
  private volatile @Nullable CompletableFuture<?> awaited;
  // Both are set under this object's lock.
  private volatile boolean over;
  private volatile @Nullable DistributedTransaction coordinated;

  /// @param staleMillis the age of its snapshot; 0 for the present
  QuerySnapshot(
      Transactions transactions, TxnShardClient shards, BulkAccess bulk, int staleMillis) {
    this.session = OpenSession.ownerOfTransaction(transactions::sessionClosed);
    this.staleMillis = staleMillis;
    this.transactions = transactions;
    this.shards = shards;
    this.bulk = bulk;
    this.routing = shards.newRouting();
    this.routing.markKeysAsSql();
    this.reader = new SnapshotReader(routing, transactions.staleTimestamp(staleMillis));
    this.startMillis = transactions.millis();
  }

  @Override
  public int session() {
    return session;
  }

  @Override
  public List<byte @Nullable []> get(List<byte[]> keys) {
    pinned = true;
    return peek(keys);
  }

  @Override
  public byte @Nullable [] getValidated(byte[] key) {
    return get(List.of(key)).getFirst();
  }

  @Override
  public List<byte @Nullable []> peek(List<byte[]> keys) {
    List<byte @Nullable []> values = values(keys, null);
    return values == null ? coordinated().peek(keys) : values;
  }

  @Override
  public List<byte @Nullable []> getEntries(List<byte[]> keys, RowHint rows) {
    pinned = true;
    List<byte @Nullable []> values = values(keys, rows);
    return values == null ? coordinated().getEntries(keys, rows) : values;
  }

  private @Nullable List<byte @Nullable []> values(List<byte[]> keys, @Nullable RowHint hint) {
    TxnResult.Rows rows = read(SqlReads.get(keys, TxnCommand.Validation.NEVER, hint));
    return rows == null ? null : SqlReads.values(rows);
  }

  @Override
  public ScanPage scan(ScanRequest request) {
    pinned = true;
    TxnCommand.Scan scan = SqlReads.scan(request, false);
    colocated(scan.span(), request.range());
    TxnResult.Rows rows = read(scan);
    return rows == null ? coordinated().scan(request) : SqlReads.page(request, rows);
  }

  @Override
  public List<RangePart> scanAll(RangesRequest request) {
    pinned = true;
    TxnCommand.Ranges ranges = SqlReads.ranges(request, false);
    for (int i = 0; i < ranges.spans().size(); i++) {
      colocated(ranges.spans().get(i), request.ranges().get(i));
    }
    TxnResult.Rows rows = read(ranges);
    return rows == null
        ? coordinated().scanAll(request)
        : SqlReads.parts(request.ranges(), ranges.spans(), rows);
  }

  private void colocated(Span span, KeyRange range) {
    long[] tokens = range.tokens();
    if (tokens != null) {
      routing.colocated(span, tokens);
    }
  }

  @Override
  public boolean canScanAtShards(KeyRange range) {
    return true;
  }

  @Override
  public ShardScan scanAtShards(List<KeyRange> ranges, byte[] fragment, List<Write> writes) {
    return coordinated().scanAtShards(ranges, fragment, writes);
  }

  /// Returns null if the coordinator must perform the read.
  private TxnResult.@Nullable Rows read(TxnCommand command) {
    if (coordinated != null || over) {
      return null;
    }
    requireNotCancelled();
    if (!registered) {
      registered = true;
      transactions.register(this);
    }
    routing.beginCommand();
    SnapshotReader.Round round = reader.start(command);
    if (round == null) {
      return null;
    }
    return round.finish(round.sends().isEmpty() ? List.of() : exchange(round.sends()));
  }

  private List<@Nullable Response> exchange(List<Effect.Send> sends) {
    MessageReservation reservation = OpenSession.reservationOfThread();
    if (reservation != null) {
      // Rows that a statement retains beyond its next read are charged to the statement's own
      // budget.
      reservation.markUnused();
    }
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    AtomicInteger open = new AtomicInteger(sends.size());
    List<Pending> calls = new ArrayList<>(sends.size());
    // A concurrent cancel either sees this future, or its flag is seen by the check below.
    awaited = done;
    requireNotCancelled();
    for (Effect.Send send : sends) {
      Pending call = new Pending(open, done, shards.observer(session).sent(send.request()));
      calls.add(call);
      if (fanOut != null) {
        fanOut.sent(send.shard().value());
      }
      shards.send(
          send.shard(),
          routing.epoch(send.request()),
          send.request(),
          routing.loadClass(send.request()),
          call,
          reservation,
          staleMillis);
    }
    var _ =
        OpenSession.awaitCancellable(
            () -> RunningStatement.during(Phase.READ, () -> BlockingTxnClient.await(done)),
            this::stopWaiting);
    List<@Nullable Response> responses = new ArrayList<>(calls.size());
    calls.forEach(call -> responses.add(call.take()));
    return responses;
  }

  /// One request of a round. The round ends with its last response or its first failure.
  private static final class Pending implements TxnShardClient.Reply {
    private final AtomicInteger open;
    private final CompletableFuture<Boolean> done;
    private final Consumer<Response> observer;
    private volatile @Nullable Response response;

    Pending(AtomicInteger open, CompletableFuture<Boolean> done, Consumer<Response> observer) {
      this.open = open;
      this.done = done;
      this.observer = observer;
    }

    /// Called on the session's thread, when the request is sent.
    @Override
    public Tenant tenant() {
      return CurrentTenant.get();
    }

    /// Called on the session's thread, when the request is sent.
    @Override
    public TraceSpan span() {
      return CurrentSpan.get();
    }

    @Override
    public void onResponse(Response answer) {
      response = answer;
      if (open.decrementAndGet() == 0) {
        done.complete(true);
      }
    }

    /// The coordinator retries or reports a failure, but it must not wait for memory once more.
    @Override
    public void onFailure(Failure failure) {
      if (failure instanceof Failure.Overloaded full && full.answerBytes() > 0) {
        done.completeExceptionally(new HalcyonException(failure));
      } else {
        done.complete(false);
      }
    }

    @Nullable Response take() {
      Response answer = response;
      if (answer != null) {
        observer.accept(answer);
      }
      return answer;
    }
  }

  /// Gives a long query a coordinator, which protects its snapshot from garbage collection, bounds
  /// its lifetime and shows it to operators.
  @Override
  public synchronized void tick() {
    if (!over
        && reader.readAt() != 0
        && transactions.millis() - startMillis > UNCOORDINATED_MILLIS_MAX) {
      var _ = coordinated();
    }
  }

  /// Returns a full read-only transaction at the same snapshot.
  synchronized DistributedTransaction coordinated() {
    if (over) {
      throw new HalcyonException(TxnFailures.rolledBack());
    }
    DistributedTransaction known = coordinated;
    if (known != null) {
      return known;
    }
    Isolation isolation = Isolation.SNAPSHOT;
    TransactionDriver driver =
        transactions.beginAdmitted(
            new Strand(),
            transactions.config().ofSession(0),
            new Coordinator.Start(
                transactions.nextRequestId(),
                Transactions.nextCoordinator(),
                null,
                isolation,
                reader.readAt()),
            new TransactionMetadata("", "sql", isolation, true, session, staleMillis));
    driver.requests().setTenant(owner);
    var begun =
        new DistributedTransaction(
            transactions, driver, bulk, () -> 0, fanOut, OpenSession::reservationOfThread, null);
    begun.setInitialSnapshot(reader.readAt());
    coordinated = begun;
    transactions.unregister(this);
    if (cancelled) {
      begun.cancel();
    }
    return begun;
  }

  @Override
  public void advance(long timestamp) {
    if (!pinned) {
      coordinated().advance(timestamp);
    }
  }

  /// The query has one snapshot, whatever the isolation level of its session.
  @Override
  public void newSnapshot() {}

  @Override
  public long swapSnapshot(long to) {
    return to != 0 && readTimestamp() == 0 ? coordinated().swapSnapshot(to) : readTimestamp();
  }

  @Override
  public void endSnapshot() {}

  /// Reads of one snapshot need no validation if nothing is written.
  @Override
  public boolean validateReads(boolean always) {
    return false;
  }

  @Override
  public void checkReads(long upTo) {}

  /// A snapshot that never moves sees no later commit, so there is nothing to report.
  @Override
  public void observeReads(ReadObserver observer) {}

  /// Only writers and jobs do bulk work, and neither runs as a query.
  @Override
  public void markBulk() {}

  @Override
  public long readTimestamp() {
    DistributedTransaction known = coordinated;
    return Math.max(reader.readAt(), known == null ? 0 : known.readTimestamp());
  }

  @Override
  public long commit(long notAfter) {
    DistributedTransaction known =
        end(cancelled ? TransactionEvents.End.ROLLED_BACK : TransactionEvents.End.COMMITTED);
    requireNotCancelled();
    return known == null ? 0 : known.commit(notAfter);
  }

  @Override
  public void rollback() {
    DistributedTransaction known = end(TransactionEvents.End.ROLLED_BACK);
    if (known != null) {
      known.rollback();
    }
  }

  /// Returns the coordinated transaction, which is still to be ended; null if there is none.
  private synchronized @Nullable DistributedTransaction end(TransactionEvents.End how) {
    if (!over && coordinated == null && registered) {
      transactions.onQueryEnded(this, how);
    }
    over = true;
    return coordinated;
  }

  @Override
  public void cancel() {
    cancelled = true;
    stopWaiting();
    DistributedTransaction known = coordinated;
    if (known != null) {
      known.cancel();
    }
  }

  @Override
  public synchronized void resume() {
    cancelled = false;
    DistributedTransaction known = coordinated;
    if (known != null) {
      known.resume();
    }
  }

  /// A query waits for no lock, and one without a coordinator has no idle timeout.
  @Override
  public void keepAlive() {}

  private void stopWaiting() {
    CompletableFuture<?> round = awaited;
    if (round != null) {
      round.completeExceptionally(new HalcyonException(TxnFailures.cancellation()));
    }
  }

  private void requireNotCancelled() {
    if (cancelled) {
      throw new HalcyonException(TxnFailures.cancellation());
    }
  }

  @Override
  public Supplier<Traffic> meter() {
    return coordinated().meter();
  }
}
