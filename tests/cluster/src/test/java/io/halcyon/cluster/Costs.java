package io.halcyon.cluster;

import io.halcyon.core.key.StoredKey;
import io.halcyon.router.Router;
import io.halcyon.router.txn.shard.RequestObserver;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Counts what the statements of one SQL session at a time ask of shards. The router's background
/// work, heartbeats and the cleanup after a commit are left out, and so is a [DirectSession].
public final class Costs {
  @FunctionalInterface
  public interface Work {
    void run() throws Exception;
  }

  /// @param roundTrips the longest chain of requests that were each sent after the response to the
  ///   one before
  /// @param proposals requests that need a log entry
  /// @param rows rows of tables that shards returned
  /// @param entries entries of secondary indexes that shards returned
  public record Cost(int roundTrips, int proposals, int rows, int entries, List<Request> calls) {
    public int requests() {
      return calls.size();
    }
  }

  private final Router router;
  private final TestClock clock;
  private final Runnable awaitSteadyState;

  Costs(Router router, TestClock clock, Runnable awaitSteadyState) {
    this.clock = clock;
    this.router = router;
    this.awaitSteadyState = awaitSteadyState;
  }

  /// Runs the work once, after [TestRouter#awaitCatalogLease]. The clock stands still meanwhile, so
  /// no lease expires and no timer adds a request. It runs afterwards.
  public Cost measure(Work work) throws Exception {
    clock.pause();
    try {
      awaitSteadyState.run();
      return measureNow(work);
    } finally {
      clock.resume();
    }
  }

  /// Runs the work at once, whether or not the router has a catalog lease. Use it for work that
  /// waits for time, such as DDL.
  public Cost measureNow(Work work) throws Exception {
    Counter counter = new Counter();
    router.observe(counter);
    try {
      work.run();
    } finally {
      router.observe(RequestObserver.NONE);
    }
    return counter.cost();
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
