package io.halcyon.rpc.version;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import java.util.Optional;

/// The inclusive range of cluster versions that a build supports.
///
/// Each cluster version marks a change of the disk or wire format that an earlier build could not
/// read. The whole cluster runs at one version, which is stored in the cluster state. A build that
/// supports a newer version keeps writing the old format until an operator raises the cluster
/// version to {@link #newestSupported}. An upgrade can therefore be rolled back until it is
/// finalized.
///
/// To change a format, raise `newest`, write the new format only if {@link #of(ClusterState)}
/// allows it, and keep reading the old format as long as `oldest` includes it.
///
/// Each constant is the first cluster version with the feature that it describes.
///
/// @param oldest at least 1
public record ClusterVersions(int oldest, int newest) {
  /// Shards apply the writes that are sent with a commit request. A node of version 1 would lose
  /// them.
  public static final int WRITES_WITH_DECISION = 2;

  /// A shard's response to a multi-range read fits in a message, regardless of the size of each
  /// range.
  public static final int BOUNDED_RANGES = 2;

  /// A shard rejects a bulk load that arrives after its sender's deadline.
  public static final int BOUNDED_LOADS = 2;

  /// The catalog may have databases, functions, triggers, and role settings.
  public static final int DATABASES = 3;

  /// The catalog may have inverted indexes, procedures, and functions with `SECURITY DEFINER` or
  /// restricted `EXECUTE` privileges.
  public static final int INVERTED_INDEXES = 4;

  /// Shards support blind inserts and patches. An earlier shard would treat them as plain writes.
  public static final int BLIND_WRITES = 5;

  /// Rows may have out-of-line values, tables may have policies, and columns may have the full-text
  /// search types and `citext`.
  public static final int OUT_OF_LINE_VALUES = 6;

  /// The catalog may have deferred unique constraints and triggers, `TRUNCATE` triggers, transition
  /// tables, and function calls in checks, indexes and generated columns.
  public static final int DEFERRALS = 7;

  /// The catalog may have triggers on views, polymorphic functions, and `jsonb` keys.
  public static final int VIEW_TRIGGERS = 8;

  /// Columns may have range types, and tables may have exclusion constraints.
  public static final int RANGES = 9;

  /// Owners may lack privileges, and a primary key keeps its declared order.
  public static final int OWNERS_PRIVILEGES = 10;

  /// Shards support the four row lock modes.
  public static final int ROW_LOCK_MODES = 11;

  /// A stored outcome identifies the role and the request that it belongs to.
  public static final int BOUND_REQUEST_IDS = 11;

  /// The catalog may have arrays of domains, composite types with domain or row fields, functions
  /// with rows among their results, and schemas that list extensions.
  public static final int NESTED_TYPES = 11;

  /// Key leases and locks are available. An earlier router would neither expire leases nor check
  /// fencing tokens.
  public static final int LEASES = 11;

  /// The floor includes only nodes that may lead, large transactions are paged, and planned leader
  /// changes transfer row locks.
  public static final int FAULT_ISOLATION = 12;

  /// Shards split by checkpoint, ingest files, and evaluate updates, index lookups and sequences.
  public static final int SPLITS = 13;

  /// Tables may have partitions, collations and vectors, and shards run joins.
  public static final int PARTITIONS = 14;

  /// Data has placement rules, history can be protected or erased, and routers share statistics,
  /// settings and traces.
  public static final int PLACEMENT = 15;

  /// A large prepare is one record, and every router's transactions validate their roles.
  public static final int INTENT_BATCHES = 16;

  /// Each replica purges its own files after a split, and checksums skip the discarded tokens.
  public static final int DISCARDED_TOKENS = 16;

  /// The catalog may have publications, replication slots and subscriptions, and the types,
  /// extensions and objects that came with them.
  public static final int LOGICAL_REPLICATION = 17;

  /// The catalog may have members of predefined roles, admin options, privileges on types and
  /// built-in functions, and unlogged tables.
  public static final int PREDEFINED_ROLES = 18;

  /// Transactions record their changes of published tables, which an earlier router would not
  /// decode.
  public static final int CHANGE_RECORDS = 19;

  /// Storage ids may name a colocation group, whose token an earlier process would not give to
  /// their keys, and consecutive keys may share a token.
  public static final int COLOCATION = 20;

  /// The catalog stores the references of its SQL texts, which an earlier router would not keep up
  /// to date.
  public static final int RECORDED_REFERENCES = 21;

  /// The cluster versions that this build supports.
  public static final ClusterVersions BUILD = new ClusterVersions(1, RECORDED_REFERENCES);

  public ClusterVersions {
    if (oldest < 1 || newest < oldest) {
      throw new IllegalArgumentException("no levels: " + oldest + " to " + newest);
    }
  }

  /// Returns the range that a process has reported. A process that reports none supports only
  /// version 1.
  public static ClusterVersions reported(int oldest, int newest) {
    return new ClusterVersions(Math.max(1, oldest), Math.max(1, newest));
  }

  /// Returns the current cluster version.
  public static int of(ClusterState state) {
    return Math.max(1, state.getLevel());
  }

  /// Returns the newest cluster version that all nodes support. Down nodes count unless they are
  /// being decommissioned.
  public static int newestSupported(ClusterState state) {
    return state.getNodesList().stream()
        .filter(ClusterVersions::mayRun)
        .mapToInt(node -> reported(node.getOldestLevel(), node.getNewestLevel()).newest())
        .min()
        .orElse(of(state));
  }

  /// Returns whether a node runs, or is expected to run again.
  static boolean mayRun(NodeRecord node) {
    return !node.getDecommissioning() || node.getLiveness() != NodeRecord.Liveness.DOWN;
  }

  public boolean supports(int version) {
    return oldest <= version && version <= newest;
  }

  /// Returns why a build with this range cannot join a cluster, with a remedy; empty if it can.
  ///
  /// @param subject the subject of the sentence, for instance "this router"
  public Optional<String> refusal(String subject, int version) {
    if (version > newest) {
      return Optional.of(
          ("%s is too old for cluster version %d: it supports up to %d. Install a newer "
                  + "release")
              .formatted(subject, version, newest));
    }
    if (version < oldest) {
      return Optional.of(
          ("%s is too new for cluster version %d: it needs %d. Start the previous release, "
                  + "finalize that upgrade (halcyon admin upgrade finalize), then install this one")
              .formatted(subject, version, oldest));
    }
    return Optional.empty();
  }

  @Override
  public String toString() {
    return oldest == newest ? Integer.toString(newest) : oldest + " to " + newest;
  }
}
