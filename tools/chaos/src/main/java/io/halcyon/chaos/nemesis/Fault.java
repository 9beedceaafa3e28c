package io.halcyon.chaos.nemesis;

import io.halcyon.chaos.cluster.ServerId;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Something bad that happens to servers or to the network between them.
///
/// Every fault is over when {@link Nemesis} has healed it: the processes run again, and every
/// packet arrives.
public sealed interface Fault {
  /// Kills one process (SIGKILL), and starts it again after a while.
  record Kill(ServerId server, Duration down) implements Fault {}

  /// Kills the node that leads some shard, and starts it again after a while.
  ///
  /// @param choice which shard: a number of any size
  record KillLeader(int choice, Duration down) implements Fault {}

  /// Silences the node that has a role at that moment.
  ///
  /// @param choice which node, if several have the role: a number of any size
  record Silence(Role role, Means means, int choice, Duration length) implements Fault {
    /// Which node is silenced.
    public enum Role {
      /// A node that leads no shard, or else the fewest.
      FOLLOWER,
      SYSTEM_LEADER
    }

    /// How it is silenced.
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

  /// Kills a node, deletes all it has, and starts it again as a new one; then says that the old one
  /// is lost. Over when the others have given the new one its replicas.
  record Wipe(ServerId server, Duration down) implements Fault {}

  /// Cuts servers' power: they are killed at once, and what they had not forced to disk is lost.
  record PowerCut(List<ServerId> servers, Duration down) implements Fault {
    public PowerCut {
      servers = List.copyOf(servers);
    }
  }

  /// Sets a node's clock wrong for a while.
  ///
  /// @param ahead negative: behind
  /// @param tooFastPercent negative: too slow
  record Clock(ServerId server, Duration ahead, int tooFastPercent, Duration length)
      implements Fault {}

  /// Sets a server's clock hours or days wrong for a while.
  ///
  /// @param restart whether the server is then killed, and runs as long again with the wrong clock
  record ClockLeap(ServerId server, Duration ahead, boolean restart, Duration length)
      implements Fault {}

  /// Sets a node's clock wrong and right again, several times.
  ///
  /// @param period of one time, half of it wrong
  record Strobe(ServerId server, Duration ahead, int times, Duration period) implements Fault {}

  /// Makes a node's disk slow for a while.
  ///
  /// @param each how much longer it takes to force something to it
  record SlowDisk(ServerId server, Duration each, Duration length) implements Fault {}

  /// Leaves a node's disk without space for a while.
  record FullDisk(ServerId server, Duration length) implements Fault {}

  /// Leaves a node little of its heap for a while.
  ///
  /// @param megabytes that are left for all that it holds
  record Memory(ServerId server, int megabytes, Duration length) implements Fault {}

  /// Flips a byte in one of the files in which a node keeps data, while it is down.
  ///
  /// @param choice which file and which byte: a number of any size
  record Damage(ServerId server, long choice) implements Fault {}

  /// Makes the tables of a shard's leader unreadable (`EIO`).
  ///
  /// @param choice which shard: a number of any size
  record ReadError(int choice) implements Fault {}

  /// Makes one of a node's log files unreadable (`EIO`), while it is down.
  ///
  /// @param choice which file: a number of any size
  record LogReadError(ServerId server, int choice) implements Fault {}

  /// Cuts nodes' power in the middle of a write to each of their logs.
  ///
  /// @param seed of what reaches the disks
  record TornTail(List<ServerId> servers, long seed) implements Fault {
    public TornTail {
      servers = List.copyOf(servers);
    }
  }

  /// Freezes one process (SIGSTOP) for a while.
  record Pause(ServerId server, Duration length) implements Fault {}

  /// Holds up what a shard's leader has evaluated before it is in the log, while the routers are
  /// killed, and another node leads the shard and gives it back.
  ///
  /// @param choice which shard: a number of any size, by which one is picked of those there are
  /// @param away for how long the other one leads, at least
  record LateEntry(int choice, Duration away) implements Fault {}

  /// Ends one process gracefully (SIGTERM) and starts it again.
  record Restart(ServerId server) implements Fault {}

  /// Restarts a node as an operator should: its leaders move away first, and come back afterwards.
  record DrainedRestart(ServerId server) implements Fault {}

  /// Makes one node the leader of all data shards, by command.
  record Transfer(ServerId to) implements Fault {}

  /// Takes a backup of everything, and verifies it.
  record Backup() implements Fault {}

  /// Adds a data shard, or ends the one added last, by command; a node is killed meanwhile.
  record Reshard(ServerId killed, Duration after, Duration down) implements Fault {}

  /// Changes the replication factor and then restores it; a node is killed during each change.
  ///
  /// @param up whether to raise it first, if the cluster has the nodes
  record Replication(boolean up, ServerId killed, Duration after, Duration down) implements Fault {}

  /// Erases all deleted data; a node is killed meanwhile.
  record Erase(ServerId killed, Duration after, Duration down) implements Fault {}

  /// Splits a data shard, and kills nodes once the split has begun.
  ///
  /// @param choice which shard: a number of any size
  /// @param after from the begin of the split to the kill
  record Split(int choice, Victim victim, Duration after, Duration down) implements Fault {
    /// Which nodes are killed: replicas of the shard, or the node that drives the split.
    public enum Victim {
      LEADER,
      FOLLOWER,
      QUORUM,
      SYSTEM_LEADER
    }
  }

  /// Kills one process after the other, each started again before the next dies, without waiting
  /// until it serves.
  record Roll(List<ServerId> servers, Duration down) implements Fault {
    public Roll {
      servers = List.copyOf(servers);
    }
  }

  /// Freezes one process, kills another meanwhile, and starts that again before the first goes on.
  record PauseAndKill(ServerId paused, ServerId killed, Duration length) implements Fault {}

  /// Cuts links for a while.
  record Cut(Partition partition, Duration length) implements Fault {}

  /// Cuts the leader of a shard off from the other nodes for a while; routers still reach it.
  ///
  /// @param choice which shard: a number of any size, by which one is picked of those there are
  record CutLeader(int choice, Duration length) implements Fault {}

  /// Cuts the leader of the first data shard, which gives scans their timestamp, off with a router,
  /// while the clock of another leader is ahead: of what that one writes, they know nothing.
  record CutAhead(Duration ahead, Duration length) implements Fault {}

  /// Sets a node's clock ahead and cuts links, for a while.
  record ClockAndCut(ServerId fast, Duration ahead, Partition partition, Duration length)
      implements Fault {}

  /// Cuts links and joins them again, several times.
  ///
  /// @param period of one time, half of it cut
  record Flap(Partition partition, int times, Duration period) implements Fault {}

  /// Loses packets that servers get from each other.
  record Loss(Map<ServerId, Integer> percent, Duration length) implements Fault {
    public Loss {
      percent = Map.copyOf(percent);
    }
  }

  /// Makes everything that nodes receive arrive later for a while.
  ///
  /// @param jitter up to how much more than `least` each piece is delayed
  record Delay(List<ServerId> nodes, Duration least, Duration jitter, Duration length)
      implements Fault {
    public Delay {
      nodes = List.copyOf(nodes);
    }
  }

  /// Returns the fault in words.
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
