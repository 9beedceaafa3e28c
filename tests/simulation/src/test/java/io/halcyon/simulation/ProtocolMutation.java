package io.halcyon.simulation;

/// Mutations that each disable one rule of the protocols in the simulation's harness. The
/// simulation must detect each.
public enum ProtocolMutation {
  /// C2: responses do not wait for the floor.
  FORGET_FLOOR,
  /// C1: reads do not wait for a bound.
  READ_WITHOUT_BOUND,
  /// C1: a bound counts whatever the term of its entry.
  BOUND_OF_LATER_TERM,
  /// C1: the low-water mark is taken at the election instead of after the leader's first entry.
  LOW_WATER_WITHOUT_FIRST_ENTRY,
  /// C1: reads do not wait for writes in flight at or below them.
  READ_PASSES_WRITE_IN_FLIGHT,
  /// C3: a restarted clock begins at physical time, not at the persisted bound.
  CLOCK_FORGETS_BOUND,
  /// C3: a new leader of the system shard declares nodes down without waiting for one lease.
  NO_WAIT_AFTER_ELECTION,
  /// C3: a new leader of the system shard waits from its start, not from the last entry's arrival.
  ARRIVALS_NOT_NOTED,
  /// C3: a lease is granted without committing an entry in the leader's term after the request.
  GRANT_WITHOUT_ENTRY,
  /// C3: a lease counts from the arrival of its grant.
  LEASE_FROM_REPLY,
  /// C3: activation does not check whether the incarnation is still registered.
  UNCONDITIONAL_ACTIVATION,
  /// S2: an entry takes effect although it was evaluated in another term.
  EFFECT_OF_OTHER_TERM,
  /// S2, C3: an entry of the system shard carries the term in which it is proposed, not the one in
  /// which the leases were checked.
  EVALUATED_IN_TERM_OF_PROPOSAL,
  /// T3: a retried write is evaluated again.
  FORGET_OUTCOMES,
  /// T3: a failed comparison is returned without being stored under its request id.
  FORGET_FAILED_CONDITION,
  /// C2: one report counts as a quorum.
  FLOOR_OF_ONE_REPORT,
  /// C2: a report covers its clock whatever the clocks of its holders.
  FLOOR_IGNORES_HOLDERS,
  /// C2: a report covers timestamps above its own clock.
  FLOOR_IGNORES_GRANTOR_CLOCK,
  /// C2: a report lists the holders of an earlier moment than its clock.
  HOLDERS_READ_BEFORE_CLOCK,
  /// C2: a relay responds with its own clock.
  RELAY_OF_OWN_CLOCK,
  /// C2: an aggregator replies with its clock instead of its floor.
  AGGREGATOR_RELAYS_CLOCK(FloorMode.AGGREGATED),
  /// C2: a reply counts for every timestamp delegated by the time it arrives.
  REPLY_COVERS_LATER_TIMESTAMPS(FloorMode.AGGREGATED),
  /// C4: the liveness lease is enough to serve.
  SERVE_WITHOUT_TIMESTAMP_LEASE,
  /// C4: one grant counts as a quorum.
  LEASE_OF_ONE_GRANT,
  /// C4: a grant does not carry the grantor's clock.
  GRANT_WITHOUT_CLOCK,
  /// C4: a grant counts from its arrival.
  GRANT_TIMED_FROM_REPLY,
  /// C4: a holder ignores that the grantor has shortened the lease.
  GRANT_AS_LONG_AS_REQUESTED,
  /// C4: a grantor allows no margin for clock drift.
  GRANT_WITHOUT_MARGIN,
  /// C4: a restarted grantor assumes that it has granted nothing.
  RESTART_FORGETS_GRANTS,
  /// C4: a restarted node begins with an old configuration.
  START_BEFORE_REGISTRATION,
  /// C4: a holder counts its grants after releasing them.
  RELEASE_KEEPS_LEASE,
  /// C4: a grant that was in flight at a release counts.
  GRANT_COUNTS_AFTER_RELEASE,
  /// C4: a delayed release drops a later grant.
  RELEASE_OUT_OF_ORDER,
  /// C4: the grantors change in one step.
  NO_JOINT_CONFIGURATION,
  /// C4: during a change a lease needs only the new grantors.
  JOINT_LEASE_OF_ONE_SET,
  /// C4: during a change the floor needs only the new grantors.
  JOINT_FLOOR_OF_ONE_SET,
  /// C4: a change completes without a majority of the old grantors.
  CHANGE_NOT_ACKNOWLEDGED,
  /// C4: a grantor acknowledges a change that its holders do not know.
  ACKNOWLEDGE_BEFORE_HOLDERS,
  /// C4: a grant does not carry the configuration.
  GRANT_WITHOUT_CONFIGURATION,
  /// C4: a report does not carry the configuration.
  REPORT_WITHOUT_CONFIGURATION,
  /// C4: holders need not reach the clock of former grantors.
  NO_MIN_HLC,
  /// Liveness: a follower learns of commits only with later entries, so it lags on an idle shard.
  HEARTBEAT_WITHOUT_COMMIT_INDEX,
  /// Liveness: the quorum floor waits for a silent lease holder until it returns.
  GRANTS_NEVER_EXPIRE;

  /// The floor mode in which the mutation is tested.
  final FloorMode floorMode;

  ProtocolMutation() {
    this(FloorMode.DIRECT);
  }

  ProtocolMutation(FloorMode floorMode) {
    this.floorMode = floorMode;
  }

  /// Returns whether the mutation breaks no invariant, and only prevents progress.
  boolean ofLiveness() {
    return compareTo(HEARTBEAT_WITHOUT_COMMIT_INDEX) >= 0;
  }
}
