package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.raftstorage.transport.PeerTransport;
import java.net.InetSocketAddress;
import java.util.OptionalLong;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftGroupId;

/// Connects Raft servers through the peer transport. The owner must start the peer transport first,
/// and close it after the Raft server.
///
/// @param counters updated by the server
public record HalcyonTransport(
    PeerTransport transport, RaftRpcConfig config, RaftRpcCounters counters)
    implements RatisTransport {
  public HalcyonTransport(PeerTransport transport) {
    this(transport, RaftRpcConfig.DEFAULT, new RaftRpcCounters());
  }

  @Override
  public PhysicalClock clock() {
    return transport.clock();
  }

  @Override
  public void fetched(RaftGroupId group) {
    counters.arrivals.note(group.toByteString(), transport.clock().monotonicNanos());
  }

  @Override
  public OptionalLong lastArrivalNanos(RaftGroupId group) {
    return counters.arrivals.last(group);
  }

  @Override
  public long dueIndex(RaftGroupId group) {
    return counters.commits.due(group);
  }

  @Override
  public void configure(RaftProperties properties, Parameters parameters, InetSocketAddress self) {
    HalcyonRpcType.select(properties, parameters, transport, config, counters);
  }
}
