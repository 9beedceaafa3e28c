package io.halcyon.raftstorage.ratis.rpc;

import io.halcyon.core.hlc.PhysicalClock;
import java.net.InetSocketAddress;
import java.util.OptionalLong;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftGroupId;

/// The transport between Ratis servers. It also tracks entry arrivals and commit indexes from their
/// messages.
public interface RatisTransport {
  /// Sets the RPC type and its settings in `properties`, and puts the objects that its factory
  /// needs into `parameters`.
  ///
  /// @param self the address on which this server listens
  void configure(RaftProperties properties, Parameters parameters, InetSocketAddress self);

  /// Returns the clock by which the transport measures its timeouts.
  PhysicalClock clock();

  /// Records that a checkpoint of a group has been fetched, which counts as an arrival of entries.
  void fetched(RaftGroupId group);

  /// Returns a time on the process's monotonic clock since which no entry of another leader has
  /// arrived for a group. Empty if unknown.
  OptionalLong lastArrivalNanos(RaftGroupId group);

  /// Returns an index of a group that another leader had committed at most two seconds before its
  /// last message, or 0 if none is known.
  long dueIndex(RaftGroupId group);
}
