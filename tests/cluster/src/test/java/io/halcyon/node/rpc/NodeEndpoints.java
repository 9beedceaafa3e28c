package io.halcyon.node.rpc;

import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.node.membership.MembershipPort;
import io.halcyon.node.replica.host.ReplicaSet;
import io.halcyon.rpc.FrameHandler;
import io.halcyon.rpc.trace.Tracing;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Gives the test cluster the package-private handlers of a [NodeServer], without its port.
public final class NodeEndpoints {
  private NodeEndpoints() {}

  public static FrameHandler frames(ReplicaSet replicas, HlcClock clock, Executor scans) {
    var metrics = new OperationMetrics(new SimpleMeterRegistry(), clock.physical());
    return new ShardFrames(() -> replicas, clock, clock::tick, scans, metrics, Tracing.OFF);
  }

  public static <T> void respond(StreamObserver<T> responses, Supplier<T> call) {
    UnaryResponses.respond(responses, call);
  }

  public static List<BindableService> services(ShardsService.Host shards, MembershipPort members) {
    OpenStreams streams = new OpenStreams();
    return List.of(
        new ShardsService(shards, streams),
        new MembershipService(members, streams),
        new RoutersService(streams));
  }
}
