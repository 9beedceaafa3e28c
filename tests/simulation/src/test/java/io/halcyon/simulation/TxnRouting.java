package io.halcyon.simulation;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.coordinator.Routing;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.List;
import java.util.function.Supplier;

/// Where one transaction's router believes keys to be; the same rules as those of the router's own
/// class: what is read in a statement is read by one version of the ring.
final class TxnRouting implements Routing {
  private final TxnSimulationContext context;
  private final Supplier<TxnRing.Version> view;
  private final boolean writesWithDecision;
  private TxnRing.Version ofStatement;
  private TxnRing.Version ofStep;

  /// @param writesWithDecision whether all nodes are of a release that takes them
  TxnRouting(
      TxnSimulationContext context, Supplier<TxnRing.Version> view, boolean writesWithDecision) {
    this.context = context;
    this.view = view;
    this.writesWithDecision = writesWithDecision;
    this.ofStatement = view.get();
    this.ofStep = ofStatement;
  }

  void step() {
    ofStep = view.get();
  }

  void statement() {
    ofStatement = view.get();
    ofStep = ofStatement;
  }

  /// A shard does not own what it was asked for, or did not answer.
  void refused(Request request) {
    if (ranges(request) || request instanceof Request.CommitOnePhase) {
      ofStatement = view.get();
    }
  }

  private static boolean ranges(Request request) {
    return request instanceof Request.Read || request instanceof Request.Refresh;
  }

  /// Returns the epoch with which the shard's part is taken to have changed last.
  long epoch(Request request, ShardId shard) {
    return (ranges(request) || request instanceof Request.CommitOnePhase ? ofStatement : ofStep)
        .ownedEpoch(shard);
  }

  @Override
  public boolean readsInOneRound() {
    return context.oneRoundReads();
  }

  @Override
  public boolean writesWithDecision() {
    return writesWithDecision;
  }

  @Override
  public boolean hasLockModes() {
    return context.locking();
  }

  @Override
  public boolean cachesRows() {
    return context.holding();
  }

  @Override
  public ShardId shardOf(Key key) {
    return ofStep.shardOf(key);
  }

  @Override
  public List<ShardId> shardsOf(Span span) {
    return span.isPoint() ? List.of(shardOf(span.start())) : ofStatement.shards();
  }

  @Override
  public boolean fencesByEpoch() {
    return context.split() != null;
  }

  @Override
  public long ringEpoch() {
    return ofStep.epoch();
  }

  @Override
  public long version() {
    return context.hasMutation(TxnMutation.READ_ACROSS_MOVES) ? 0 : ofStatement.epoch();
  }
}
