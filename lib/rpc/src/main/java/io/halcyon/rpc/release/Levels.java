package io.halcyon.rpc.release;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import java.util.Optional;

/// The levels of compatibility that a build can work at, the first and the last included.
///
/// A level counts a change of what is written to disk or sent between processes that an earlier
/// build could not read. The whole cluster works at one level, which its state names: a build that
/// knows a newer one writes as before until {@link #possible} has been made the cluster's level by
/// an operator. So a release can be taken back while an upgrade is not finished.
///
/// To change a format: raise `newest`, write the new one only if {@link #of(ClusterState)} allows
/// it, and go on reading the old one for as long as `oldest` has it.
///
/// @param oldest at least 1
public record Levels(int oldest, int newest) {
  /// From this level on a shard lays the writes that come with a decision about a transaction; a
  /// node of the first level would lose them.
  public static final int WRITES_WITH_DECISION = 2;

  /// From this level on what a shard answers about several ranges fits into a message, however much
  /// there is in each.
  public static final int BOUNDED_RANGES = 2;

  /// From this level on a shard refuses a load that comes later than its sender wants.
  public static final int BOUNDED_LOADS = 2;

  /// From this level on the catalog may have databases, functions, triggers, and settings of roles.
  public static final int DATABASES = 3;

  /// From this level on the catalog may have inverted indexes, procedures, and functions that run
  /// as their owners or that not everybody may call.
  public static final int INVERTED_INDEXES = 4;

  /// From this level on a shard knows of writes that insert or patch; an earlier one would take
  /// them for plain ones.
  public static final int UNREAD_KEYS = 5;

  /// From this level on rows may have values apart, tables policies, and columns the types of
  /// full-text search and `citext`.
  public static final int VALUES_APART = 6;

  /// From this level on the catalog may have unique constraints and triggers that wait for the
  /// commit, triggers of `TRUNCATE`, transition tables, and calls of functions in checks, indexes
  /// and generated columns.
  public static final int DEFERRALS = 7;

  /// From this level on the catalog may have triggers of views, polymorphic functions, and keys of
  /// `jsonb`.
  public static final int VIEW_TRIGGERS = 8;

  /// From this level on columns may have ranges, and tables exclusion constraints.
  public static final int RANGES = 9;

  /// From this level on owners may lack privileges, and a primary key keeps its declared order.
  public static final int OWNERS_PRIVILEGES = 10;

  /// From this level on shards know the four modes of row locks.
  public static final int ROW_LOCK_MODES = 11;

  /// From this level on a remembered outcome names the role and the request that it belongs to.
  public static final int BOUND_REQUEST_IDS = 11;

  /// From this level on the catalog may have arrays of domains, composite types with fields of
  /// domains or of rows, functions with rows among their results, and schemas that list extensions.
  public static final int NESTED_TYPES = 11;

  /// From this level on there may be leases and locks; an earlier router would neither expire
  /// leases nor check fencing tokens.
  public static final int LEASES = 11;

  /// From this level on only nodes that may lead are in the floor, large transactions are paged,
  /// and planned leader changes transfer row locks.
  public static final int FAULT_ISOLATION = 12;

  /// From this level on shards split by checkpoint, ingest files, and evaluate updates, index
  /// lookups and sequences.
  public static final int SPLITS = 13;

  /// From this level on tables have partitions, collations and vectors, and shards run joins.
  public static final int PARTITIONS = 14;

  /// From this level on data has placement rules, history can be protected or erased, and routers
  /// share statistics, settings and traces.
  public static final int PLACEMENT = 15;

  /// What this build can.
  public static final Levels BUILD = new Levels(1, PLACEMENT);

  public Levels {
    if (oldest < 1 || newest < oldest) {
      throw new IllegalArgumentException("no levels: " + oldest + " to " + newest);
    }
  }

  /// Returns the levels that a node has told of; a node that tells none can only the first.
  public static Levels told(int oldest, int newest) {
    return new Levels(Math.max(1, oldest), Math.max(1, newest));
  }

  /// Returns the level that a cluster works at.
  public static int of(ClusterState state) {
    return Math.max(1, state.getLevel());
  }

  /// Returns the newest level that all nodes of a cluster can work at, those that are down included
  /// unless they are given up.
  public static int possible(ClusterState state) {
    return state.getNodesList().stream()
        .filter(Levels::mayRun)
        .mapToInt(node -> told(node.getOldestLevel(), node.getNewestLevel()).newest())
        .min()
        .orElse(of(state));
  }

  /// Returns whether a node runs, or is expected to run again.
  static boolean mayRun(NodeRecord node) {
    return !node.getDecommissioning() || node.getLiveness() != NodeRecord.Liveness.DOWN;
  }

  public boolean supports(int level) {
    return oldest <= level && level <= newest;
  }

  /// Returns why a build with these levels cannot be part of a cluster, with what to do; empty if
  /// it can.
  ///
  /// @param who begins the sentence, for instance "this router"
  public Optional<String> refusal(String who, int level) {
    if (level > newest) {
      return Optional.of(
          ("%s is too old for cluster version %d: it supports up to %d. Install a newer "
                  + "release")
              .formatted(who, level, newest));
    }
    if (level < oldest) {
      return Optional.of(
          ("%s is too new for cluster version %d: it needs %d. Start the previous release, "
                  + "finalize that upgrade (halcyon admin upgrade finalize), then install this one")
              .formatted(who, level, oldest));
    }
    return Optional.empty();
  }

  @Override
  public String toString() {
    return oldest == newest ? Integer.toString(newest) : oldest + " to " + newest;
  }
}
