package io.halcyon.sql.engine.services;

import io.halcyon.sql.context.ClusterActivity;
import io.halcyon.sql.context.ClusterLocks;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.value.Lsn;
import java.util.List;

/// The SQL session's view of the cluster, which a transaction that reads the past may not use.
record DistributedActivity(AttachedStatement statement) implements ClusterActivity {
  @Override
  public Sessions sessions() {
    statement.requirePresent("access to sessions");
    return statement.session().activity().sessions();
  }

  @Override
  public List<Integer> blockers(int processId) {
    return statement.session().activity().blockers(processId);
  }

  @Override
  public ClusterLocks clusterLocks() {
    statement.requirePresent("access to sessions");
    return statement.session().activity().clusterLocks();
  }

  /// It needs no privilege, so a transaction that reads the past may ask too.
  @Override
  public Lsn currentLsn() {
    return statement.session().activity().currentLsn();
  }
}
