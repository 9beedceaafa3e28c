package io.halcyon.sql.context;

import io.halcyon.sql.value.Lsn;
import java.util.List;

/// The cluster's sessions, their locks, and its position in the stream of changes.
public interface ClusterActivity {
  /// Returns the sessions of the cluster, without checking privileges.
  Sessions sessions();

  /// Returns the sessions that block a session, as of the statement's first call of this method.
  List<Integer> blockers(int processId);

  /// Returns the locks of all routers, as of the statement's first call of this method.
  ClusterLocks clusterLocks();

  /// Returns a position above all acknowledged commits, whatever the transaction's snapshot.
  Lsn currentLsn();

  /// Has no cluster, and therefore no sessions.
  ClusterActivity NONE =
      new ClusterActivity() {
        @Override
        public Sessions sessions() {
          return Sessions.NONE;
        }

        @Override
        public List<Integer> blockers(int processId) {
          return List.of();
        }

        @Override
        public ClusterLocks clusterLocks() {
          return sessions().locks();
        }

        @Override
        public Lsn currentLsn() {
          return sessions().replicationSlots().current();
        }
      };
}
