package io.halcyon.simulation;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.coordinator.Routing;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.List;
import java.util.function.Supplier;

/// One transaction's view of key ownership. It follows the same rule as the production router: all
/// reads of a statement use one version of the ring.
final class TxnRouting implements Routing {
  private final TxnSimulationContext context;
  private final Supplier<TxnRing.Version> view;
  private TxnRing.Version ofStatement;
  private TxnRing.Version ofStep;

  TxnRouting(TxnSimulationContext context, Supplier<TxnRing.Version> view) {
    this.context = context;
    this.view = view;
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

  /// Refreshes the view after a shard has refused a request for keys that it does not own, or has
  /// not responded.
  void refused(Request request) {
    if (ranges(request) || request instanceof Request.CommitOnePhase) {
      ofStatement = view.get();
    }
  }

  private static boolean ranges(Request request) {
    return request instanceof Request.Read || request instanceof Request.Refresh;
  }

  /// Returns the epoch of the shard's last ownership change, according to this view.
  long epoch(Request request, ShardId shard) {
    return (ranges(request) || request instanceof Request.CommitOnePhase ? ofStatement : ofStep)
        .ownedEpoch(shard);
  }

  @Override
  public boolean hasSqlKeys() {
    return context.oneRoundReads();
  }

  @Override
  public ShardId shardOf(Key key) {
    return ofStep.shardOf(key);
  }

  @Override
  public List<ShardId> shardsOf(Span span) {
    if (span.isPoint()) {
      return List.of(shardOf(span.start()));
    }
    TxnColocation colocation = context.colocation();
    return colocation.encloses(span) || context.hasMutation(TxnMutation.RANGE_ROUTED_BY_ITS_START)
        ? colocation.ownerAtStart(span, ofStatement).map(List::of).orElse(ofStatement.shards())
        : ofStatement.shards();
  }

  @Override
  public List<ShardId> shards() {
    return ofStep.shards();
  }

  @Override
  public long ringEpoch() {
    return context.hasMutation(TxnMutation.RESOLVE_ALL_IGNORES_RING) ? 0 : ofStep.epoch();
  }

  @Override
  public long version() {
    return context.hasMutation(TxnMutation.READ_ACROSS_MOVES) ? 0 : ofStatement.epoch();
  }
}
