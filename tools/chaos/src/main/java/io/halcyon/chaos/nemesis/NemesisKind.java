package io.halcyon.chaos.nemesis;

import io.halcyon.chaos.progress.Explains;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A kind of fault, with the name by which users select it. The kinds of a family can be selected
/// together.
public enum NemesisKind {
  KILL_NODE("kill-node", "kill", 1, "kill -9 of a node, started again after up to 2.5 s"),
  KILL_ROUTER("kill-router", "kill", 1, "kill -9 of a router, started again after up to 2.5 s"),
  KILL_LEADER("kill-leader", "kill", 3, "kill -9 of a shard's leader, which stays down for 5 s"),
  KILL_FOLLOWER("kill-follower", "kill", 3, "kill -9 of the node that leads the fewest shards"),
  KILL_MAJORITY("kill-majority", "kill", 3, "kill -9 of a majority of the nodes, for 3 s"),
  KILL_ALL("kill-all", "kill", 1, "kill -9 of every process at once"),
  WIPE("wipe", "wipe", 3, "kill -9 of a node, its data is deleted, and it is replaced"),
  PAUSE_NODE("pause-node", "pause", 1, "SIGSTOP of a node for 2 to 4 s, then SIGCONT"),
  PAUSE_ROUTER("pause-router", "pause", 1, "SIGSTOP of a router for 2 to 4 s, then SIGCONT"),
  PAUSE_FOLLOWER("pause-follower", "pause", 3, "SIGSTOP of the node that leads the fewest shards"),
  PAUSE_SYSTEM_LEADER("pause-system-leader", "pause", 3, "SIGSTOP of the system shard's leader"),
  PAUSE_AND_KILL("pause-and-kill", "pause", 2, "a node is frozen, another killed meanwhile"),
  LATE_ENTRY(
      "late-entry",
      "pause",
      2,
      "a leader's write reaches its log after routers died, and another one has led"),
  RESTART("restart", "restart", 1, "a node or router ends gracefully and starts again"),
  ROLL("roll", "restart", 1, "the nodes are killed one after the other, without waiting for them"),
  POWER_NODE(
      "power-node", "power", 1, "kill -9 of a node, which loses what it had not synced to disk"),
  POWER_ALL("power-all", "power", 1, "the same for all nodes at once"),
  TORN_TAIL("torn-tail", "power", 1, "all nodes lose power in the middle of a write to each log"),
  CLOCK_SKEW("clock-skew", "clock", 2, "a node's clock is up to 0.4 s wrong, which is tolerated"),
  CLOCK_JUMP("clock-jump", "clock", 2, "a node's clock jumps by up to 20 s, and back"),
  CLOCK_LEAP(
      "clock-leap",
      "clock",
      1,
      "a node's or router's clock is hours or days wrong; it may restart meanwhile"),
  CLOCK_STROBE("clock-strobe", "clock", 2, "a node's clock jumps to and fro, many times a second"),
  CLOCK_DRIFT("clock-drift", "clock", 2, "a node's clock goes up to 20 % too fast or too slow"),
  SLOW_DISK("slow-disk", "disk", 2, "a node needs 20 to 200 ms longer to force its log to disk"),
  LIMP("limp", "disk", 3, "a node needs 50 ms longer to force its log to disk, for half a minute"),
  STALL("stall", "disk", 3, "a node's log is not forced to disk at all, for 15 s"),
  FULL_DISK("full-disk", "disk", 3, "a node's disk has no space left"),
  DAMAGE("damage", "disk", 3, "a byte flips in a table or log file of a node that was killed"),
  OLDER_DISK("older-disk", "disk", 3, "a node restarts on a copy of its disk from seconds earlier"),
  READ_ERROR("read-error", "disk", 3, "reads of the tables of a shard's leader fail with EIO"),
  LOG_READ_ERROR(
      "log-read-error", "disk", 3, "reads of a log file of a node that was killed fail with EIO"),
  DRAIN("drain", "operation", 2, "a node is drained, ends gracefully, and starts again"),
  TRANSFER("transfer-leader", "operation", 2, "one node becomes the leader of all shards"),
  BACKUP(
      "backup", "operation", 1, "a backup is taken, verified, and compared with a continuous one"),
  RESHARD(
      "reshard", "operation", 3, "a shard is added, or ended again, and a node killed meanwhile"),
  SPLIT("split", "operation", 3, "a shard is split, and nodes are killed during the split"),
  SPREAD(
      "spread",
      "operation",
      3,
      "tables are spread and colocated by ALTER TABLE, during a kill or a split"),
  AUTO_SPREAD(
      "auto-spread", "operation", 3, "tables spread by themselves, during a kill or a split"),
  REPLICATION(
      "replication",
      "operation",
      3,
      "the replication factor changes and is restored, and a node is killed meanwhile"),
  ERASE("erase", "operation", 3, "deleted data is erased, and a node killed meanwhile"),
  ISOLATE("isolate", "partition", 2, "one node is cut off from all other servers, routers too"),
  MAJORITY(
      "majority", "partition", 3, "nodes and routers are split into a majority and a minority"),
  SHATTER("shatter", "partition", 3, "no node sees another, so that no shard has a majority"),
  BRIDGE("bridge", "partition", 3, "two halves that see each other only through one node"),
  RING("ring", "partition", 4, "each node sees only the next nodes of a ring"),
  ONE_WAY("one-way", "partition", 2, "all traffic to one node, or from it, is blocked"),
  ISOLATE_LEADER(
      "isolate-leader", "partition", 2, "a shard's leader is cut off from the other nodes"),
  ISOLATE_FOLLOWER(
      "isolate-follower", "partition", 3, "the node that leads the fewest shards is cut off"),
  ISOLATE_SYSTEM_LEADER(
      "isolate-system-leader", "partition", 3, "the system shard's leader is cut off"),
  CUT_AHEAD(
      "cut-ahead",
      "partition",
      3,
      "a leader and a router are cut off from the others, one of whose clocks is 0.4 s ahead"),
  CUT_ROUTER("cut-router", "partition", 2, "a router cannot reach some of the nodes"),
  FLAP("flap", "partition", 2, "one node is cut off and joined again, several times a few seconds"),
  NODE_LINK("node-link", "link", 3, "a shard's leader cannot reach one other node"),
  ROUTER_LINK("router-link", "link", 3, "a router cannot reach one shard's leader"),
  CLIENT_LINK("client-link", "link", 1, "the clients cannot reach one router"),
  LOSS("loss", "loss", 1, "servers lose 5 to 30 % of the packets from other servers"),
  DELAY("delay", "delay", 2, "what one node receives, or all, arrives 5 to 100 ms later"),
  LAG("lag", "delay", 3, "what one node receives arrives 50 ms later, for half a minute"),
  MEMORY("memory", "memory", 3, "a node's heap is full but for a few megabytes"),
  SLOW_LINKS("slow-links", "delay", 1, "a round trip between any two servers takes up to 300 ms"),
  SLOW_ROUTER("slow-router", "delay", 1, "a round trip from one router takes up to 300 ms"),
  STARVE_NODE("starve-node", "cpu", 1, "a node runs only 5 to 20 % of the time"),
  STARVE_ROUTER("starve-router", "cpu", 1, "a router runs only 5 to 20 % of the time"),
  KILL_BOOTSTRAP(
      "kill-bootstrap",
      "bootstrap",
      3,
      "kill -9 of servers at each step of the cluster's bootstrap"),
  KILL_JOINING(
      "kill-joining", "bootstrap", 3, "a node is replaced, and killed twice while it joins"),
  ISOLATE_ROUTER("isolate-router", "outage", 1, "a router reaches no other server for a minute"),
  FREEZE_ROUTER("freeze-router", "outage", 1, "SIGSTOP of a router for a minute, then SIGCONT");

  /// The faults that production sees most, and that an application must therefore survive. One
  /// round of them takes less than two minutes.
  public static final List<NemesisKind> EVERYDAY =
      List.of(
          KILL_LEADER,
          KILL_ROUTER,
          PAUSE_NODE,
          PAUSE_ROUTER,
          RESTART,
          ISOLATE_LEADER,
          MAJORITY,
          SHATTER,
          DELAY);

  private final String title;
  private final String family;
  private final int nodesMin;
  private final String description;

  NemesisKind(String title, String family, int nodesMin, String description) {
    this.title = title;
    this.family = family;
    this.nodesMin = nodesMin;
    this.description = description;
  }

  public String title() {
    return title;
  }

  public String family() {
    return family;
  }

  /// Returns a description of the fault.
  public String description() {
    return description;
  }

  /// Returns whether it needs a backend that can lose packets.
  public boolean needsPacketLoss() {
    return this == LOSS || this == CLIENT_LINK;
  }

  /// Returns whether it cuts links, so that commits are checked for pauses during and after it.
  public boolean cutsLinks() {
    return family.equals("partition") || family.equals("link") || this == ISOLATE_ROUTER;
  }

  /// Returns whether it comes after the other kinds in each round. An outage is so long that it
  /// would take up most of a short run.
  public boolean endsRound() {
    return family.equals("outage");
  }

  /// Returns whether it occurs in every round, rather than once at the start.
  public boolean recurs() {
    return this != KILL_BOOTSTRAP;
  }

  /// Returns which failures of uncontended transactions it can explain.
  public Explains explains() {
    return switch (this) {
      case DELAY, LAG, SLOW_LINKS, SLOW_ROUTER, BACKUP -> Explains.NOTHING;
      case STARVE_NODE, STARVE_ROUTER, SLOW_DISK, LIMP -> Explains.TIMEOUTS;
      default -> Explains.EVERYTHING;
    };
  }

  /// Returns whether throughput is checked right after it. These faults build up queues and
  /// retries, which the next restart would remove unnoticed.
  public boolean buildsBacklog() {
    return this == SLOW_LINKS || this == SLOW_ROUTER || family.equals("cpu");
  }

  /// Returns whether each node must have a disk of its own.
  public boolean needsDisks() {
    return this == FULL_DISK;
  }

  /// Returns whether it relies on Linux's `/proc`.
  public boolean needsProc() {
    return this == READ_ERROR || this == LOG_READ_ERROR;
  }

  /// Returns the flags that routers need for it.
  public List<String> routerFlags() {
    return this == AUTO_SPREAD ? TableMoves.EAGER_POLICY : List.of();
  }

  /// Returns the minimum number of nodes at which this kind differs from the others.
  public int nodesMin() {
    return nodesMin;
  }

  /// Returns the kinds of a title or a family, or all of them for `all`; empty if there are none of
  /// that name.
  public static Optional<Set<NemesisKind>> named(String name) {
    Set<NemesisKind> found = new LinkedHashSet<>();
    for (NemesisKind kind : values()) {
      if (name.equals("all") || kind.title.equals(name) || kind.family.equals(name)) {
        found.add(kind);
      }
    }
    return found.isEmpty() ? Optional.empty() : Optional.of(found);
  }

  /// Returns the names of all families and kinds.
  public static List<String> names() {
    Set<String> names = new LinkedHashSet<>();
    Arrays.stream(values()).forEach(kind -> names.add(kind.family));
    Arrays.stream(values()).forEach(kind -> names.add(kind.title));
    return List.copyOf(names);
  }
}
