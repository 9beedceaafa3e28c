package io.halcyon.chaos.nemesis;

import io.halcyon.chaos.cluster.ServerId;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// A fault that is injected into servers or the network between them.
///
/// A fault ends when {@link Nemesis} heals it: the processes run again, and every packet arrives.
public sealed interface Fault {
  /// Kills one process (SIGKILL), and starts it again after a while.
  record Kill(ServerId server, Duration down) implements Fault {}

  /// Kills the leader of a shard, and restarts it after a while.
  ///
  /// @param choice selects the shard; may be arbitrarily large
  record KillLeader(int choice, Duration down) implements Fault {}

  /// Makes the node that currently has a role unresponsive.
  ///
  /// @param choice selects the node if several have the role; may be arbitrarily large
  record Silence(Role role, Means means, int choice, Duration length) implements Fault {
    /// The role of the affected node.
    public enum Role {
      /// A node that leads no shard, or else the fewest.
      FOLLOWER,
      SYSTEM_LEADER
    }

    /// How the node is made unresponsive.
    public enum Means {
      KILL,
      PAUSE,
      ISOLATE
    }
  }

  /// Kills several nodes at once, and starts them again after a while.
  record KillSome(List<ServerId> servers, Duration down) implements Fault {
    public KillSome {
      servers = List.copyOf(servers);
    }
  }

  /// Kills all processes at once, routers too, and starts them again after a while.
  record KillAll(Duration down) implements Fault {}

  /// Kills a node, deletes its data, restarts it as a new node, and declares the old node lost. The
  /// fault ends when the new node has received its replicas.
  record Wipe(ServerId server, Duration down) implements Fault {}

  /// Cuts servers' power: they are killed simultaneously, and lose all data that they had not
  /// synced.
  record PowerCut(List<ServerId> servers, Duration down) implements Fault {
    public PowerCut {
      servers = List.copyOf(servers);
    }
  }

  /// Skews a node's clock for a while.
  ///
  /// @param ahead the offset; negative for a clock that is behind
  /// @param tooFastPercent the drift; negative for a slow clock
  record Clock(ServerId server, Duration ahead, int tooFastPercent, Duration length)
      implements Fault {}

  /// Offsets a server's clock by hours or days for a while.
  ///
  /// @param restart whether the server is then killed, and runs for `length` again with the wrong
  ///   clock
  record ClockLeap(ServerId server, Duration ahead, boolean restart, Duration length)
      implements Fault {}

  /// Offsets and restores a node's clock several times.
  ///
  /// @param period the length of one cycle; the clock is wrong for half of it
  record Strobe(ServerId server, Duration ahead, int times, Duration period) implements Fault {}

  /// Slows a node's disk for a while.
  ///
  /// @param each the latency added to each fsync
  record SlowDisk(ServerId server, Duration each, Duration length) implements Fault {}

  /// Fills a node's disk for a while.
  record FullDisk(ServerId server, Duration length) implements Fault {}

  /// Fills most of a node's heap for a while.
  ///
  /// @param megabytes the heap that is left to the node
  record Memory(ServerId server, int megabytes, Duration length) implements Fault {}

  /// Flips a byte in one of a node's data files, while the node is down.
  ///
  /// @param choice selects the file and the byte; may be arbitrarily large
  record Damage(ServerId server, long choice) implements Fault {}

  /// Restarts a node on an older copy of its disk.
  ///
  /// @param age how long the node has served since the copy
  record OlderDisk(ServerId server, Duration age) implements Fault {}

  /// Makes the SST files of a shard's leader unreadable (`EIO`).
  ///
  /// @param choice selects the shard; may be arbitrarily large
  record ReadError(int choice) implements Fault {}

  /// Makes one of a node's log files unreadable (`EIO`), while the node is down.
  ///
  /// @param choice selects the file; may be arbitrarily large
  record LogReadError(ServerId server, int choice) implements Fault {}

  /// Cuts nodes' power in the middle of a write to each of their logs.
  ///
  /// @param seed determines which parts of the writes reach the disks
  record TornTail(List<ServerId> servers, long seed) implements Fault {
    public TornTail {
      servers = List.copyOf(servers);
    }
  }

  /// Freezes one process (SIGSTOP) for a while.
  record Pause(ServerId server, Duration length) implements Fault {}

  /// Delays an entry that a shard's leader has evaluated before it is appended to the log.
  /// Meanwhile the routers are killed, and leadership moves to another node and back.
  ///
  /// @param choice selects the shard; may be arbitrarily large
  /// @param away the minimum time for which the other node leads
  record LateEntry(int choice, Duration away) implements Fault {}

  /// Stops one process gracefully (SIGTERM) and restarts it.
  record Restart(ServerId server) implements Fault {}

  /// Drains and restarts a node, as an operator should. Its leaders move back afterwards.
  record DrainedRestart(ServerId server) implements Fault {}

  /// Makes one node the leader of all data shards, by command.
  record Transfer(ServerId to) implements Fault {}

  /// Takes a backup of everything, and verifies it.
  record Backup() implements Fault {}

  /// Adds a data shard, or removes the one added last, by command; a node is killed meanwhile.
  record Reshard(ServerId killed, Duration after, Duration down) implements Fault {}

  /// Changes the replication factor and then restores it; a node is killed during each change.
  ///
  /// @param up whether to raise it first, if the cluster has the nodes
  record Replication(boolean up, ServerId killed, Duration after, Duration down) implements Fault {}

  /// Erases all deleted data; a node is killed meanwhile.
  record Erase(ServerId killed, Duration after, Duration down) implements Fault {}

  /// Moves tables between colocated and spread before, during and after another fault.
  ///
  /// @param automatic whether the routers' policy spreads them, instead of `ALTER TABLE`
  /// @param choice selects the order of the tables
  /// @param after the time from the first move to the other fault
  record Spread(boolean automatic, int choice, Duration after, Fault meanwhile) implements Fault {}

  /// Splits a data shard, and kills nodes once the split has begun.
  ///
  /// @param choice selects the shard; may be arbitrarily large
  /// @param after the time from the start of the split to the kill
  record Split(int choice, Victim victim, Duration after, Duration down) implements Fault {
    /// Which nodes are killed: replicas of the shard, or the node that drives the split.
    public enum Victim {
      LEADER,
      FOLLOWER,
      QUORUM,
      SYSTEM_LEADER
    }
  }

  /// Kills and restarts one process after the other, without waiting for a process to become ready
  /// before killing the next.
  record Roll(List<ServerId> servers, Duration down) implements Fault {
    public Roll {
      servers = List.copyOf(servers);
    }
  }

  /// Freezes one process, and kills and restarts another before the first resumes.
  record PauseAndKill(ServerId paused, ServerId killed, Duration length) implements Fault {}

  /// Cuts links for a while.
  record Cut(Partition partition, Duration length) implements Fault {}

  /// Partitions a shard's leader from the other nodes for a while; routers still reach it.
  ///
  /// @param choice selects the shard; may be arbitrarily large
  record CutLeader(int choice, Duration length) implements Fault {}

  /// Cuts the link between a data shard's leader and one other server for a while.
  ///
  /// @param choice selects the shard; may be arbitrarily large
  /// @param others the other end is the first of these that is not the leader
  record CutLink(int choice, List<ServerId> others, Duration length) implements Fault {
    public CutLink {
      others = List.copyOf(others);
    }
  }

  /// Cuts all clients off from a router for a while. The router stays ready.
  record CutClients(ServerId router, Duration length) implements Fault {}

  /// Partitions a router and the leader of the first data shard, which assigns scan timestamps,
  /// from the other servers, while another leader's clock is ahead. The partitioned pair learns
  /// nothing of that leader's writes.
  record CutAhead(Duration ahead, Duration length) implements Fault {}

  /// Sets a node's clock ahead and cuts links, for a while.
  record ClockAndCut(ServerId fast, Duration ahead, Partition partition, Duration length)
      implements Fault {}

  /// Cuts and restores links several times.
  ///
  /// @param period the length of one cycle; the links are cut for half of it
  record Flap(Partition partition, int times, Duration period) implements Fault {}

  /// Drops a share of the packets that servers receive from each other.
  record Loss(Map<ServerId, Integer> percent, Duration length) implements Fault {
    public Loss {
      percent = Map.copyOf(percent);
    }
  }

  /// Delays the inbound traffic of nodes for a while.
  ///
  /// @param jitter the maximum random delay in addition to `least`
  record Delay(List<ServerId> nodes, Duration least, Duration jitter, Duration length)
      implements Fault {
    public Delay {
      nodes = List.copyOf(nodes);
    }
  }

  /// Delays the inbound traffic of ready servers as a long distance would, and fails unless each of
  /// them has delayed something.
  ///
  /// @param jitter the maximum random delay in addition to `least`
  record SlowLinks(List<ServerId> servers, Duration least, Duration jitter, Duration length)
      implements Fault {
    public SlowLinks {
      servers = List.copyOf(servers);
    }
  }

  /// Lets a process run for only a share of the time.
  record Starve(ServerId server, int runPercent, Duration length) implements Fault {}

  /// Replaces a node as {@link Wipe} does, and kills the new node while it joins.
  ///
  /// @param seed determines the moments of the kills
  record KillJoining(ServerId server, long seed) implements Fault {}

  /// Returns a description of the fault.
  default String describe() {
    return switch (this) {
      case Kill f -> "kill -9 " + f.server() + ", down " + seconds(f.down());
      case KillLeader f -> "kill -9 of a leader, down " + seconds(f.down());
      case Silence f ->
          "%s a %s for %s"
              .formatted(f.means(), f.role(), seconds(f.length()))
              .replace('_', ' ')
              .toLowerCase(Locale.ROOT);
      case KillSome f -> "kill -9 " + f.servers() + ", down " + seconds(f.down());
      case KillAll f -> "kill -9 of all, down " + seconds(f.down());
      case Wipe f -> "kill -9 " + f.server() + " and delete its data, down " + seconds(f.down());
      case PowerCut f -> "power cut of " + f.servers() + " for " + seconds(f.down());
      case Clock f ->
          "clock of %s %+.2f s, %+d %%, for %s"
              .formatted(
                  f.server(), f.ahead().toMillis() / 1e3, f.tooFastPercent(), seconds(f.length()));
      case ClockLeap f ->
          "clock of %s %+d h for %s%s"
              .formatted(
                  f.server(),
                  f.ahead().toHours(),
                  seconds(f.length()),
                  f.restart() ? ", and again after kill -9" : "");
      case Strobe f ->
          "clock of %s %+.2f s and back, %d times in %s"
              .formatted(
                  f.server(),
                  f.ahead().toMillis() / 1e3,
                  f.times(),
                  seconds(f.period().multipliedBy(f.times())));
      case SlowDisk f when f.each().equals(f.length()) ->
          "disk of " + f.server() + " hangs for " + seconds(f.length());
      case SlowDisk f ->
          "disk of %s takes %d ms longer, for %s"
              .formatted(f.server(), f.each().toMillis(), seconds(f.length()));
      case FullDisk f -> "disk of " + f.server() + " is full for " + seconds(f.length());
      case Memory f ->
          "heap of %s has %d MB left, for %s"
              .formatted(f.server(), f.megabytes(), seconds(f.length()));
      case Damage f -> "kill -9 " + f.server() + " and flip a byte of its data";
      case OlderDisk f ->
          "restart %s on a copy of its disk from %s earlier"
              .formatted(f.server(), seconds(f.age()));
      case ReadError _ -> "read errors in the tables of a leader";
      case LogReadError f -> "kill -9 " + f.server() + " and make a log file unreadable";
      case TornTail f -> "power cut of " + f.servers() + " with torn log tails";
      case Pause f -> "pause " + f.server() + " for " + seconds(f.length());
      case LateEntry f ->
          "hold up a leader's entry, kill -9 of all routers, another leads for "
              + seconds(f.away());
      case Restart f -> "restart " + f.server();
      case DrainedRestart f -> "drain and restart " + f.server();
      case Transfer f -> "all leaders to " + f.to();
      case Backup _ -> "backup";
      case Reshard f ->
          "add or end a shard, kill -9 %s after %s".formatted(f.killed(), seconds(f.after()));
      case Replication f ->
          "change and restore the replication factor, kill -9 %s after %s"
              .formatted(f.killed(), seconds(f.after()));
      case Erase f -> "erase, kill -9 %s after %s".formatted(f.killed(), seconds(f.after()));
      case Spread f ->
          "spread tables %s; after %s: %s"
              .formatted(
                  f.automatic() ? "automatically" : "by ALTER TABLE",
                  seconds(f.after()),
                  f.meanwhile().describe());
      case Split f ->
          "split, kill -9 of a %s after %d ms"
              .formatted(
                  f.victim().name().replace('_', ' ').toLowerCase(Locale.ROOT),
                  f.after().toMillis());
      case Roll f -> "kill -9 one by one " + f.servers() + ", down " + seconds(f.down());
      case PauseAndKill f ->
          "pause %s for %s, kill -9 %s meanwhile"
              .formatted(f.paused(), seconds(f.length()), f.killed());
      case Cut f -> f.partition().name() + " for " + seconds(f.length());
      case CutLeader f -> "cut a leader off for " + seconds(f.length());
      case CutLink f -> "cut a link of a leader for " + seconds(f.length());
      case CutClients f -> "cut the clients from " + f.router() + " for " + seconds(f.length());
      case CutAhead f -> "cut a leader off from one that is ahead for " + seconds(f.length());
      case ClockAndCut f ->
          "%s, clock of %s %+.2f s, for %s"
              .formatted(
                  f.partition().name(), f.fast(), f.ahead().toMillis() / 1e3, seconds(f.length()));
      case Flap f ->
          "%s, %d times in %s"
              .formatted(
                  f.partition().name(), f.times(), seconds(f.period().multipliedBy(f.times())));
      case Loss f ->
          "lose %d %% of packets to %s for %s"
              .formatted(
                  f.percent().values().iterator().next(),
                  f.percent().keySet().stream().map(ServerId::toString).sorted().toList(),
                  seconds(f.length()));
      case SlowLinks f ->
          "slow links to %s, %d to %d ms, for %s"
              .formatted(
                  f.servers(),
                  f.least().toMillis(),
                  f.least().plus(f.jitter()).toMillis(),
                  seconds(f.length()));
      case Starve f ->
          "%s runs %d %% of the time for %s"
              .formatted(f.server(), f.runPercent(), seconds(f.length()));
      case KillJoining f -> "replace " + f.server() + ", kill -9 while it joins";
      case Delay f ->
          "network to %s takes %d to %d ms longer, for %s"
              .formatted(
                  f.nodes(),
                  f.least().toMillis(),
                  f.least().plus(f.jitter()).toMillis(),
                  seconds(f.length()));
    };
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1e3);
  }
}
