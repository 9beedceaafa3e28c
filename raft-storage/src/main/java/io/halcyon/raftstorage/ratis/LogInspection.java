package io.halcyon.raftstorage.ratis;

import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.log.LogStatus;
import io.halcyon.raftstorage.log.LogStatus.FollowerProgress;
import io.halcyon.raftstorage.log.LogStatus.Membership;
import io.halcyon.raftstorage.log.LogStatus.Progress;
import io.halcyon.raftstorage.log.LogStatus.Role;
import java.io.File;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/// Reads a replica's status from Ratis.
final class LogInspection {
  private LogInspection() {}

  static LogStatus status(RaftServer.Division division, ShardStateMachine machine) {
    try {
      return read(division, machine);
    } catch (IllegalStateException _) {
      // Ratis throws for any query of a closed log.
      return new LogStatus(
          Role.STOPPED,
          division.getInfo().getCurrentTerm(),
          null,
          false,
          new Progress(0, 0, Math.max(machine.appliedIndex(), 0), 0, 0),
          new Membership(List.of(), List.of(), List.of()));
    }
  }

  private static LogStatus read(RaftServer.Division division, ShardStateMachine machine) {
    DivisionInfo info = division.getInfo();
    boolean running = info.getLifeCycleState().isRunning();
    RaftPeerId leader = running ? info.getLeaderId() : null;
    return new LogStatus(
        running ? role(info) : waiting(info),
        info.getCurrentTerm(),
        leader == null ? null : GroupNames.node(leader),
        ready(info),
        progress(division, machine),
        membership(division));
  }

  static boolean ready(DivisionInfo info) {
    return info.getLifeCycleState().isRunning() && info.isLeaderReady();
  }

  static long unsyncedIndex(RaftServer.Division division) {
    if (!division.getInfo().getLifeCycleState().isRunning()) {
      return 0;
    }
    try {
      var log = division.getRaftLog();
      var last = log.getLastEntryTermIndex();
      long synced = log.getFlushIndex();
      return last != null && last.getIndex() > synced ? synced + 1 : 0;
    } catch (IllegalStateException _) {
      return 0; // closed meanwhile
    }
  }

  /// In Ratis, a new replica stays in the state STARTING until it becomes a voter.
  private static Role waiting(DivisionInfo info) {
    return info.getLifeCycleState() == LifeCycle.State.STARTING ? Role.LEARNER : Role.STOPPED;
  }

  private static Role role(DivisionInfo info) {
    return switch (info.getCurrentRole()) {
      case LEADER -> Role.LEADER;
      case CANDIDATE -> Role.CANDIDATE;
      case LISTENER -> Role.LEARNER;
      case FOLLOWER, UNRECOGNIZED -> Role.FOLLOWER;
    };
  }

  private static Progress progress(RaftServer.Division division, ShardStateMachine machine) {
    var log = division.getRaftLog();
    long applied = Math.max(machine.appliedIndex(), 0);
    long bytes = bytes(division.getRaftStorage().getStorageDir().getCurrentDir());
    return new Progress(
        Math.max(log.getNextIndex() - 1, 0),
        Math.max(log.getLastCommittedIndex(), 0),
        applied,
        machine.storeDir().durable().index(),
        bytes);
  }

  private static long bytes(File directory) {
    File[] files = directory.listFiles();
    long bytes = 0;
    for (File file : files == null ? new File[0] : files) {
      bytes += file.length();
    }
    return bytes;
  }

  static Membership membership(RaftServer.Division division) {
    var configuration = division.getRaftConf();
    return new Membership(
        nodes(configuration.getCurrentPeers()),
        nodes(configuration.getCurrentPeers(RaftPeerRole.LISTENER)),
        followers(division, _ -> true));
  }

  private static List<NodeId> nodes(Collection<RaftPeer> peers) {
    return peers.stream().map(peer -> GroupNames.node(peer.getId())).sorted().toList();
  }

  /// Returns the first entry needed by any follower that has responded within an election timeout,
  /// or `Long.MAX_VALUE` if there is no such follower. An append references the preceding entry, so
  /// that entry is needed too.
  static long neededIndex(RaftServer.Division division) {
    long timeoutMillis = division.properties().maxRpcTimeoutMs();
    return followers(division, follower -> follower.getLastRpcElapsedTimeMs() < timeoutMillis)
        .stream()
        .mapToLong(FollowerProgress::matchIndex)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /// Returns the last entry that every member, reachable or not, is known to have committed.
  /// Followers know it too, because the leader's appends carry every member's commit index.
  static long commonIndex(RaftServer.Division division) {
    Map<RaftPeerId, Long> committed = new HashMap<>();
    for (var info : division.getCommitInfos()) {
      committed.put(RaftPeerId.valueOf(info.getServer().getId()), info.getCommitIndex());
    }
    return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
        .flatMap(role -> division.getRaftConf().getAllPeers(role).stream())
        .mapToLong(member -> committed.getOrDefault(member.getId(), 0L))
        .min()
        .orElse(0);
  }

  /// Ratis returns ids and match indexes in two parallel lists. During a membership change their
  /// lengths may differ, and the result is then empty.
  private static List<FollowerProgress> followers(
      RaftServer.Division division, Predicate<ServerRpcProto> wanted) {
    long[] matches = division.getInfo().getFollowerMatchIndices();
    var role = division.getInfo().getRoleInfoProto();
    if (matches == null || !role.hasLeaderInfo()) {
      return List.of();
    }
    var infos = role.getLeaderInfo().getFollowerInfoList();
    if (infos.size() != matches.length) {
      return List.of();
    }
    List<FollowerProgress> followers = new ArrayList<>();
    for (int i = 0; i < matches.length; i++) {
      if (wanted.test(infos.get(i))) {
        RaftPeerId peer = RaftPeerId.valueOf(infos.get(i).getId().getId());
        followers.add(new FollowerProgress(GroupNames.node(peer), Math.max(matches[i], 0)));
      }
    }
    return followers;
  }
}
