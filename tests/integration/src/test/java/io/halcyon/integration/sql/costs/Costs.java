package io.halcyon.integration.sql.costs;

import io.halcyon.core.key.StoredKey;
import io.halcyon.router.Router;
import io.halcyon.router.txn.shard.RequestObserver;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Counts what the statements of one SQL session at a time ask of shards. The router's background
/// work, heartbeats and the cleanup after a commit are left out.
final class Costs implements AutoCloseable {
  private static final int RUNS = 5;
  private static final int LEASE_POLLS = 600;

  interface Work {
    void run() throws Exception;
  }

  /// @param roundTrips the longest chain of requests that were each sent after the response to the
  ///   one before
  /// @param proposals requests that need a log entry
  /// @param rows rows of tables that shards returned
  /// @param entries entries of secondary indexes that shards returned
  record Cost(int roundTrips, int proposals, int rows, int entries, List<Request> calls) {
    int requests() {
      return calls.size();
    }

    private Cost min(Cost other) {
      return new Cost(
          Math.min(roundTrips, other.roundTrips),
          Math.min(proposals, other.proposals),
          Math.min(rows, other.rows),
          Math.min(entries, other.entries),
          requests() < other.requests() ? calls : other.calls);
    }
  }

  private final Router router;

  private Costs(Router router) {
    this.router = router;
  }

  static Costs of(EmbeddedCluster cluster) {
    return new Costs(cluster.router());
  }

  Cost measure(Work work) throws Exception {
    Counter counter = new Counter();
    router.observe(counter);
    work.run();
    return counter.cost();
  }

  /// Returns the minimum of each count over five runs: stalls and leader changes only add to them.
  /// After DDL or a stall the router has no catalog lease for a while, and the work is run more
  /// often.
  Cost least(Work work) throws Exception {
    Cost least = underCatalogLease(work);
    for (int i = 1; i < RUNS; i++) {
      least = least.min(underCatalogLease(work));
    }
    return least;
  }

  private Cost underCatalogLease(Work work) throws Exception {
    Span version = Span.point(new Key(CatalogStore.versionKey()));
    for (int poll = 0; poll < LEASE_POLLS; poll++) {
      Cost cost = measure(work);
      if (cost.calls().stream()
          .noneMatch(call -> call instanceof Request.Read read && read.spans().contains(version))) {
        return cost;
      }
      var _ = new CountDownLatch(1).await(100, TimeUnit.MILLISECONDS);
    }
    throw new AssertionError("the work reads the catalog's version in every run");
  }

  @Override
  public void close() {
    router.observe(RequestObserver.NONE);
  }

  private static final class Counter implements RequestObserver {
    private final List<Request> calls = new ArrayList<>();
    private int roundTrips;
    private int proposals;
    private int rows;
    private int entries;

    /// Sequence values carry the timestamp of the log entry that covers them.
    private final Set<Long> sequenceBounds = new HashSet<>();

    @Override
    public synchronized Consumer<Response> sent(Request request) {
      switch (request) {
        case Request.Heartbeat _,
            Request.Touch _,
            Request.Resolve _,
            Request.ResolveAll _,
            Request.Forget _,
            Request.Release _ -> {
          return _ -> {};
        }
        case Request.Prepare _, Request.Commit _, Request.CommitOnePhase _, Request.Abort _ ->
            proposals++;
        default -> {}
      }
      calls.add(request);
      int round = roundTrips + 1;
      return response -> answered(round, request, response);
    }

    private synchronized void answered(int round, Request request, Response response) {
      roundTrips = Math.max(roundTrips, round);
      switch (response) {
        case Response.Rows served when request instanceof Request.NextValues ->
            proposals += sequenceBounds.add(served.readAt()) ? 1 : 0;
        case Response.Rows read -> {
          read.rows().forEach(this::count);
          read.joined().forEach(this::count);
        }
        case Response.Locked locked -> locked.rows().forEach(this::count);
        default -> {}
      }
    }

    private void count(Row row) {
      int index =
          ByteBuffer.wrap(row.key().bytes()).getShort(StoredKey.SQL_PREFIX_BYTES - Short.BYTES);
      if (index == IndexDescriptor.PRIMARY) {
        rows++;
      } else {
        entries++;
      }
    }

    synchronized Cost cost() {
      return new Cost(roundTrips, proposals, rows, entries, List.copyOf(calls));
    }
  }
}
