package io.halcyon.node.migration;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.version.Finalization;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.floor.GrantorRecords;
import io.halcyon.node.identity.NodeDirectory;
import io.halcyon.node.system.SystemShard;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.rpc.version.ClusterVersions;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Raises the cluster version of old data after a full stop (docs/adr/0028).
///
/// | step | on disk | after a kill |
/// |---|---|---|
/// | 1. {@link #awaitFullStop} | nothing | step 1, or the earlier release |
/// | 2. The node opens its replica of the system shard, and no other | a Raft term | step 1 |
/// | 3. {@link #awaitRaised}: the leader commits the new version | one log entry | step 1 |
/// | 4. The node saves that state, opens its other replicas and joins | as at any start | any start |
///
/// A node that returns later finds the new state in step 1, and continues with step 4.
///
/// One thread runs the steps; any thread may call {@link #obstacle}.
public final class Migration {
  private static final Logger log = LoggerFactory.getLogger(Migration.class);

  /// Also the time that a running router has to reconnect, and so be noticed.
  private static final Duration SURVEY_PERIOD = Duration.ofSeconds(1);

  private static final Duration POLL_PERIOD = Duration.ofMillis(100);
  private static final String UNDER_WAY = "the data is being migrated to this release";

  private final NodeDirectory directory;
  private final Surveyor surveyor;
  private final HlcClock clock;
  private volatile @Nullable String obstacle;

  public Migration(NodeDirectory directory, Surveyor surveyor, HlcClock clock) throws IOException {
    this.directory = directory;
    this.surveyor = surveyor;
    this.clock = clock;
    this.obstacle = directory.state().filter(Migration::isDue).isPresent() ? UNDER_WAY : null;
  }

  /// Returns whether a cluster state must be migrated before it is served.
  public static boolean isDue(ClusterState state) {
    return ClusterVersions.of(state) < ClusterVersions.BUILD.oldest();
  }

  /// Returns whether nodes of the previous release may take part, as in a rolling upgrade.
  public static boolean admitsEarlierRelease(ClusterState state) {
    return !isDue(state) && !Finalization.isDone(state.getLevel());
  }

  /// Returns the state after the migration.
  ///
  /// @param hlc at or above every timestamp that the cluster has shown
  static ClusterState migrated(ClusterState state, long hlc) {
    if (!isDue(state)) {
      return state;
    }
    return GrantorRecords.startingAt(state, hlc).toBuilder()
        .setLevel(ClusterVersions.BUILD.newest())
        .setMigratedFrom(ClusterVersions.of(state))
        .build();
  }

  /// Returns what the migration waits for; empty if it is done or not needed.
  public Optional<String> obstacle() {
    return Optional.ofNullable(obstacle);
  }

  /// Waits until no process of an earlier release answers and every shard has a quorum, or until
  /// another node has a state that needs no migration. Then saves the newest state.
  public void awaitFullStop(long self) throws IOException, InterruptedException {
    ClusterState state = directory.state().orElse(null);
    if (state == null || !isDue(state)) {
      return;
    }
    boolean wasClear = false;
    while (true) {
      Survey survey = surveyor.survey(self, state);
      state = survey.state();
      if (!isDue(state)) {
        break;
      }
      boolean clear = isClear(survey);
      if (clear && wasClear) {
        break;
      }
      wasClear = clear;
      pause(SURVEY_PERIOD);
    }
    directory.saveState(state);
  }

  /// Waits until the view has the migrated state, and commits that state if this node leads the
  /// system shard.
  public void awaitRaised(long self, ClusterView view, Supplier<Optional<SystemShard>> system)
      throws InterruptedException {
    while (isDue(view.current())) {
      SystemShard led = system.get().filter(shard -> shard.term() != 0).orElse(null);
      boolean postponed = led != null && !raise(self, led, view);
      pause(postponed ? SURVEY_PERIOD : POLL_PERIOD);
    }
    obstacle = null;
  }

  /// Surveys again, because only the leader is sure to know the last state of the old cluster.
  ///
  /// A version that was shown is in the log of a quorum of its shard, whose clocks have passed it
  /// and never go back. So the merged clocks of a quorum of every shard are above all of them.
  private boolean raise(long self, SystemShard system, ClusterView view) {
    try {
      system.seed(view.current());
      Survey survey = surveyor.survey(self, system.applied().orElse(view.current()));
      if (isDue(survey.state()) && !isClear(survey)) {
        return false;
      }
      if (!clock.merge(survey.hlc())) {
        waitFor("the migration waits for a node whose clock is ahead of this one's; check NTP");
        return false;
      }
      ClusterState after = system.update(before -> migrated(before, clock.tick()));
      log.atInfo()
          .addKeyValue("from", after.getMigratedFrom())
          .addKeyValue("to", after.getLevel())
          .log("cluster version migrated");
      view.offer(after);
      return true;
    } catch (HalcyonException e) {
      // A new leader refuses changes until its first entry is applied.
      if (!(e.failure() instanceof Failure.NotLeader)) {
        waitFor("the migration is not committed yet: " + e.failure().message());
      }
      return false;
    }
  }

  private boolean isClear(Survey survey) {
    Optional<String> found = survey.obstacle();
    found.ifPresentOrElse(this::waitFor, () -> obstacle = UNDER_WAY);
    return found.isEmpty();
  }

  private void waitFor(String reason) {
    if (!reason.equals(obstacle)) {
      log.atWarn().log(reason);
    }
    obstacle = reason;
  }

  private static void pause(Duration period) throws InterruptedException {
    var _ = new CountDownLatch(1).await(period.toMillis(), TimeUnit.MILLISECONDS);
  }
}
