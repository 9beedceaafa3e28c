package io.halcyon.node.membership;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.node.cluster.SystemLeaderCalls;
import io.halcyon.proto.internal.v1.LeaveRequest;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notifies the cluster that an incarnation has released its liveness lease, so that other nodes
/// need not wait for its expiry.
public final class LeaveNotifier {
  private static final Logger log = LoggerFactory.getLogger(LeaveNotifier.class);
  private static final int TRIES = 15;
  private static final long PAUSE_MILLIS = 50;

  private LeaveNotifier() {}

  /// Blocks until the system leader has acknowledged the notice, or the retries are exhausted.
  public static void notifyLeader(Incarnation self, SystemLeaderCalls leader, HlcClock clock)
      throws InterruptedException {
    // This node's successor as the system shard's leader may not be ready yet.
    for (int tries = 1; !tryNotify(self, leader, clock); tries++) {
      if (tries == TRIES) {
        log.atInfo().log("left without a farewell: the lease runs out by itself");
        return;
      }
      new CountDownLatch(1).await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private static boolean tryNotify(Incarnation self, SystemLeaderCalls leader, HlcClock clock) {
    try {
      var _ =
          leader.leave(
              LeaveRequest.newBuilder()
                  .setNodeId(self.node().value())
                  .setIncarnation(self.number())
                  .setHlc(clock.tick())
                  .build());
      return true;
    } catch (HalcyonException e) {
      log.atDebug().addKeyValue("failure", e.failure().message()).log("farewell not heard");
      return false;
    }
  }
}
