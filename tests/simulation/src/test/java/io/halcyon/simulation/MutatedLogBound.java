package io.halcyon.simulation;

import io.halcyon.txn.bound.LogBound;

/// Wraps the production log bound (C1) for a simulated replica, and applies its mutations.
final class MutatedLogBound {
  private final SimulatedCluster cluster;
  private final LogBound rule;
  private long greatest;
  private long greatestAtElection;

  MutatedLogBound(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.rule = new LogBound(cluster.settings().boundLeadMillis());
  }

  long next(long commitTs, long physicalMillis) {
    return rule.next(commitTs, physicalMillis);
  }

  void applied(long entryTerm, long bound) {
    greatest = Math.max(greatest, bound);
    rule.applied(entryTerm, bound);
  }

  void elected(long term) {
    greatestAtElection = greatest;
    rule.elected(term);
  }

  void lostLeadership() {
    rule.lostLeadership();
  }

  boolean readyIn(long term) {
    return term != 0 && rule.lowWater(term) != Long.MAX_VALUE;
  }

  boolean mayServe(long term) {
    return cluster.hasMutation(ProtocolMutation.LOW_WATER_WITHOUT_FIRST_ENTRY)
        ? term != 0 && rule.term() == term
        : readyIn(term);
  }

  long lowWater(long term) {
    if (cluster.hasMutation(ProtocolMutation.LOW_WATER_WITHOUT_FIRST_ENTRY)
        && rule.term() == term) {
      return greatestAtElection;
    }
    return rule.lowWater(term);
  }

  boolean covers(long term, long readAt) {
    if (cluster.hasMutation(ProtocolMutation.READ_WITHOUT_BOUND)) {
      return true;
    }
    if (cluster.hasMutation(ProtocolMutation.BOUND_OF_LATER_TERM) && readyIn(term)) {
      return greatest >= readAt;
    }
    return rule.covers(term, readAt);
  }

  long term() {
    return rule.term();
  }
}
