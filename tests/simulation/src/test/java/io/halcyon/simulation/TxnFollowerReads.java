package io.halcyon.simulation;

import io.halcyon.node.replica.state.ClosedTimestampPolicy;
import io.halcyon.txn.participant.ClosedReader;
import io.halcyon.txn.participant.Participant;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.List;

/// Closes timestamps while a replica leads, and reads at closed timestamps on leaders and followers
/// with the production {@link ClosedReader}. The oracle rejects a read that misses a commit, and
/// any later commit below a read.
final class TxnFollowerReads {
  private static final long INTERVAL_MILLIS = 40;
  private static final long WATCH_INTERVAL_MILLIS = 5;

  private final TxnSimulationContext context;
  private final NodeProcess node;
  private final TxnReplica replica;
  private long closed;

  TxnFollowerReads(TxnSimulationContext context, NodeProcess node, TxnReplica replica) {
    this.context = context;
    this.node = node;
    this.replica = replica;
    if (context.followerReads()) {
      node.every(INTERVAL_MILLIS, this::awaitFloor);
      node.every(INTERVAL_MILLIS, this::read);
    }
    if (context.watched()) {
      node.every(WATCH_INTERVAL_MILLIS, this::closeForWatch);
    }
  }

  void applied(long timestamp) {
    closed = Math.max(closed, timestamp);
  }

  private void awaitFloor() {
    if (replica.leads()) {
      long wanted = node.hlc().tick();
      node.show(wanted, () -> close(wanted));
    }
  }

  private void close(long wanted) {
    Participant participant = replica.closing(wanted);
    if (participant != null) {
      long timestamp = participant.maxClosableTimestamp(wanted);
      if (!context.hasMutation(TxnMutation.CLOSED_WITHOUT_PROMISE)) {
        participant.closeTimestamp(timestamp);
      }
      new TxnResolvedReads(context, replica.state(), participant.intents()).read(timestamp);
      replica.propose(new LogEntry.Effect.Closed(timestamp), _ -> {});
    }
  }

  /// Closes as closely behind the clock as a leader does for a watch. An entry is proposed only to
  /// renew the bound.
  private void closeForWatch() {
    long wanted = node.hlc().tick() - ClosedTimestampPolicy.PROMPT_LAG;
    Participant participant = replica.closing(wanted);
    if (participant != null) {
      participant.closeTimestamp(
          context.hasMutation(TxnMutation.CLOSING_IGNORES_RESERVATIONS)
              ? wanted
              : participant.maxClosableTimestamp(wanted));
    } else if (replica.leads() && !replica.ownership().busy() && replica.proposals() == 0) {
      replica.propose(new LogEntry.Effect.Nothing(), _ -> {});
    }
  }

  private void read() {
    TxnState state = visibleState();
    long known = context.hasMutation(TxnMutation.FOLLOWER_READS_UNCLOSED) ? Long.MAX_VALUE : closed;
    List<Span> spans = new ArrayList<>(List.of(TxnSimulationContext.ALL));
    TxnSimulationContext.KEYS.stream()
        .filter(state.owned()::contains)
        .map(Span::point)
        .forEach(spans::add);
    for (long readAt : new long[] {closed, node.hlc().peek()}) {
      for (Span span : spans) {
        var read =
            new Request.Read(
                null, readAt, List.of(span), TxnSimulationContext.KEYS.size(), false, List.of());
        Response.Rows rows = ClosedReader.read(state, known, read);
        if (rows != null) {
          context.oracle().readClosed(state.owned(), read, rows);
        }
      }
    }
  }

  private TxnState visibleState() {
    TxnState state = replica.state();
    boolean blind = context.hasMutation(TxnMutation.FOLLOWER_IGNORES_INTENTS);
    if (!blind && !context.hasMutation(TxnMutation.FOLLOWER_IGNORES_BATCHES)) {
      return state;
    }
    TxnState copy = new TxnState(context, state.owned());
    copy.take(state.withoutBatches());
    if (blind) {
      state.owned().forEach(key -> copy.apply(new Change.RemoveIntent(key)));
    }
    return copy;
  }
}
