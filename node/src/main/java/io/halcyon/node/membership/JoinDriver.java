package io.halcyon.node.membership;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.cluster.SystemLeaderCalls;
import io.halcyon.proto.internal.v1.ActivateRequest;
import io.halcyon.proto.internal.v1.RegisterRequest;
import io.halcyon.proto.internal.v1.RegisterResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Joins one incarnation of a node to its cluster (rule C3): registers it at the system shard's
/// leader, and then activates it.
///
/// @param registration supplies the request; called for each attempt, to get a fresh clock reading
/// @param registered called when the registration has committed; the lease must be renewed from
///   then on
public record JoinDriver(
    Incarnation self,
    Supplier<RegisterRequest> registration,
    Runnable registered,
    HlcClock clock,
    ClusterView view,
    SystemLeaderCalls systemLeader) {
  private static final Logger log = LoggerFactory.getLogger(JoinDriver.class);
  private static final long PAUSE_MILLIS = 300;

  /// Returns whether a state shows that an incarnation was declared down or superseded.
  public static boolean hasEnded(ClusterState state, Incarnation member) {
    return state.getNodesList().stream()
        .filter(node -> node.getId() == member.node().value())
        .anyMatch(node ->
            node.getIncarnation() > member.number()
                || (node.getIncarnation() == member.number()
                    && node.getLiveness() == NodeRecord.Liveness.DOWN));
  }

  /// Joins the cluster, and returns when this incarnation is active.
  ///
  /// @return false if it was declared down meanwhile; the caller must retry with a new incarnation
  public boolean run() throws InterruptedException {
    while (!register()) {
      pause();
    }
    // It may have been declared down after a registration whose response was lost.
    if (hasEnded(view.current(), self)) {
      return false;
    }
    registered.run();
    while (!activate()) {
      pause();
      if (hasEnded(view.current(), self)) {
        return false;
      }
    }
    log.atInfo().addKeyValue("node", self).log("node active");
    return true;
  }

  private boolean register() {
    try {
      RegisterResponse response = systemLeader.register(registration.get());
      if (!clock.merge(response.getHlc())) {
        log.atWarn().log("registration refused: the system shard's clock is too far ahead");
        return false;
      }
      view.offer(response.getState());
      return true;
    } catch (HalcyonException e) {
      // An error that a retry cannot fix needs an operator.
      log.atLevel(e.failure() instanceof Failure.Invalid ? Level.WARN : Level.DEBUG)
          .addKeyValue("failure", e.failure().message())
          .log("not registered yet");
      return false;
    }
  }

  private boolean activate() {
    ActivateRequest request =
        ActivateRequest.newBuilder()
            .setNodeId(self.node().value())
            .setIncarnation(self.number())
            .setHlc(clock.tick())
            .build();
    try {
      view.offer(systemLeader.activate(request).getState());
      return true;
    } catch (HalcyonException e) {
      log.atDebug().addKeyValue("failure", e.failure().message()).log("not activated yet");
      return false;
    }
  }

  private static void pause() throws InterruptedException {
    var _ = new CountDownLatch(1).await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }
}
