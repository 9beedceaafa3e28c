package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.core.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Detects nodes whose appends have stopped although their connections stay open.
///
/// It counts checks instead of measuring time, so a pause of this process is not mistaken for a
/// peer's silence. Thread-safe.
final class SilentLeaders {
  /// Checks per minimum election timeout.
  static final int CHECKS_PER_TIMEOUT = 8;

  /// A little more than that timeout, after which voters grant pre-votes.
  private static final long SILENT_CHECKS = CHECKS_PER_TIMEOUT + 2;

  /// A voter that received a later append rejects the first pre-vote, so a silence is reported
  /// several times. After the last report, Ratis's own timer is due.
  private static final Set<Long> REPORTED_AT =
      Set.of(SILENT_CHECKS, SILENT_CHECKS + 3, SILENT_CHECKS + 6, SILENT_CHECKS + 9);

  private final Map<NodeId, AtomicLong> checksSinceAppend = new ConcurrentHashMap<>();

  /// Records that an append or a heartbeat has arrived.
  void onAppend(NodeId leader) {
    checksSinceAppend.computeIfAbsent(leader, _ -> new AtomicLong()).set(0);
  }

  /// Returns the nodes whose followers should ask for pre-votes now.
  List<NodeId> check() {
    List<NodeId> silent = new ArrayList<>();
    checksSinceAppend.forEach((node, checks) -> {
      if (REPORTED_AT.contains(checks.incrementAndGet())) {
        silent.add(node);
      }
    });
    return silent;
  }
}
