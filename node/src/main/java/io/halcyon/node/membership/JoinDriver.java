package io.halcyon.node.membership;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.cluster.Peers;
import io.halcyon.node.cluster.SystemLeaderCalls;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.system.SystemLeader;
import io.halcyon.proto.internal.v1.ActivateRequest;
import io.halcyon.proto.internal.v1.ActivateResponse;
import io.halcyon.proto.internal.v1.IntroduceRequest;
import io.halcyon.proto.internal.v1.IntroduceResponse;
import io.halcyon.proto.internal.v1.RegisterRequest;
import io.halcyon.proto.internal.v1.RegisterResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.txn.liveness.JoinHandshake;
import io.halcyon.txn.liveness.JoinHandshake.Effect;
import io.halcyon.txn.liveness.JoinHandshake.Input;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Drives a {@link JoinHandshake}: performs its effects by RPC and feeds the responses back, until
/// the node is active.
///
/// {@link #run} blocks on one thread; the pool's threads deliver responses through a queue.
public final class JoinDriver {
  private static final Logger log = LoggerFactory.getLogger(JoinDriver.class);
  private static final long TICK_MILLIS = 300;

  private final Incarnation self;
  private final Supplier<RegisterRequest> registration;
  private final Runnable registered;
  private final HlcClock clock;
  private final FloorKeeper floor;
  private final Members members;
  private final ClusterView view;
  private final Peers peers;
  private final SystemLeaderCalls systemLeader;
  private final BlockingQueue<Input> inputs = new LinkedBlockingQueue<>();
  private final JoinHandshake handshake = new JoinHandshake();
  private final SingleFlightExecutor calls;
  private @Nullable Set<Incarnation> lastMembers;

  /// @param registration supplies the request; called for each attempt, to get a fresh clock
  ///   reading
  /// @param registered called when the registration has committed; the lease must be renewed from
  ///   then on
  /// @param pool runs the RPCs; must have unbounded threads
  public JoinDriver(
      Incarnation self,
      Supplier<RegisterRequest> registration,
      Runnable registered,
      HlcClock clock,
      FloorKeeper floor,
      Members members,
      ClusterView view,
      Peers peers,
      SystemLeaderCalls systemLeader,
      ExecutorService pool) {
    this.self = self;
    this.registration = registration;
    this.registered = registered;
    this.clock = clock;
    this.floor = floor;
    this.members = members;
    this.view = view;
    this.peers = peers;
    this.systemLeader = systemLeader;
    this.calls = new SingleFlightExecutor(pool);
  }

  /// Joins the cluster, and returns when this incarnation is active.
  ///
  /// @return false if it was declared down meanwhile; the caller must retry with a new incarnation
  public boolean run() throws InterruptedException {
    Runnable unsubscribe = view.listen(this::learn);
    try {
      step(new Input.Start());
      while (true) {
        Input input = inputs.poll(TICK_MILLIS, TimeUnit.MILLISECONDS);
        if (input instanceof Input.Down(Incarnation down) && down.equals(self)) {
          return false;
        }
        if (input == null) {
          detectDepartedMembers();
        }
        step(input == null ? new Input.Tick() : input);
        if (handshake.active()) {
          log.atInfo().addKeyValue("node", self).log("node active");
          return true;
        }
        if (input == null && !handshake.waitingFor().isEmpty()) {
          log.atDebug().addKeyValue("waitingFor", handshake.waitingFor()).log("joining");
        }
      }
    } finally {
      unsubscribe.run();
    }
  }

  /// Detects members that went down or were superseded.
  private synchronized void learn(ClusterState state) {
    Set<Incarnation> now = new HashSet<>(SystemLeader.members(state));
    if (lastMembers != null) {
      lastMembers.stream()
          .filter(member -> !now.contains(member))
          .filter(member -> !member.node().equals(self.node()) || member.equals(self))
          .forEach(member -> inputs.add(new Input.Down(member)));
    }
    lastMembers = now;
  }

  /// Detects members that left after the registration's response was built, but before it was
  /// processed here.
  private void detectDepartedMembers() {
    Set<Incarnation> present = new HashSet<>(SystemLeader.members(view.current()));
    for (Incarnation member : handshake.waitingFor()) {
      if (!present.contains(member)) {
        step(new Input.Down(member));
      }
    }
  }

  private void step(Input input) {
    for (Effect effect : handshake.step(input)) {
      switch (effect) {
        case Effect.Register(long attempt) -> calls.startIfAbsent(effect, () -> register(attempt));
        // The floor and the member table were created when this incarnation started. They know the
        // members from the state that the registration returned.
        case Effect.Begin _ -> {}
        case Effect.Introduce introduce -> calls.startIfAbsent(effect, () -> introduce(introduce));
        case Effect.MergeHlc(Incarnation member, long hlc) -> {
          if (!floor.onClockReading(member.node(), hlc)) {
            log.atWarn()
                .addKeyValue("member", member)
                .log("a member's clock is too far ahead of this node's; check NTP");
          }
        }
        case Effect.Activate(Incarnation who) -> calls.startIfAbsent(effect, () -> activate(who));
        case Effect.Serve _, Effect.StopServing _ -> {}
      }
    }
  }

  private void register(long attempt) {
    try {
      RegisterResponse response = systemLeader.register(registration.get());
      if (!clock.merge(response.getHlc())) {
        log.atWarn().log("registration refused: the system shard's clock is too far ahead");
        return;
      }
      members.learn(response.getState());
      view.offer(response.getState());
      Set<Incarnation> others = new HashSet<>(SystemLeader.members(response.getState()));
      if (!others.remove(self)) {
        // Declared down after an earlier registration whose response was lost. This incarnation
        // number cannot be reused.
        inputs.add(new Input.Down(self));
        return;
      }
      synchronized (this) {
        lastMembers = new HashSet<>(SystemLeader.members(response.getState()));
      }
      registered.run();
      inputs.add(new Input.Registered(attempt, self, others));
    } catch (HalcyonException e) {
      // An error that a retry cannot fix needs an operator.
      log.atLevel(e.failure() instanceof Failure.Invalid ? Level.WARN : Level.DEBUG)
          .addKeyValue("failure", e.failure().message())
          .log("not registered yet");
    }
  }

  private void introduce(Effect.Introduce introduce) {
    NodeId node = introduce.member().node();
    NodeRecord record = view.node(node).orElse(null);
    if (record == null) {
      return;
    }
    try {
      IntroduceResponse response =
          peers.introduce(
              record.getRpcAddress(),
              IntroduceRequest.newBuilder()
                  .setNodeId(self.node().value())
                  .setIncarnation(self.number())
                  .setHlc(clock.tick())
                  .setRaftAddress(registration.get().getRaftAddress())
                  .build());
      if (response.getNodeId() != node.value()) {
        return;
      }
      Incarnation answered = new Incarnation(node, response.getIncarnation());
      if (answered.equals(introduce.member())) {
        inputs.add(new Input.Introduced(self, introduce.round(), answered, response.getHlc()));
      } else if (answered.number() > introduce.member().number()) {
        // A newer process runs from that member's disk, so the older one has ended.
        inputs.add(new Input.Down(introduce.member()));
      }
    } catch (HalcyonException e) {
      log.atDebug()
          .addKeyValue("member", introduce.member())
          .addKeyValue("failure", e.failure().message())
          .log("not introduced yet");
    }
  }

  private void activate(Incarnation who) {
    try {
      ActivateResponse response =
          systemLeader.activate(
              ActivateRequest.newBuilder()
                  .setNodeId(who.node().value())
                  .setIncarnation(who.number())
                  .setHlc(clock.tick())
                  .build());
      members.learn(response.getState());
      view.offer(response.getState());
      inputs.add(new Input.Activated(who));
    } catch (HalcyonException e) {
      if (e.failure() instanceof Failure.Unavailable) {
        log.atDebug().addKeyValue("failure", e.failure().message()).log("not activated yet");
      }
    }
  }
}
