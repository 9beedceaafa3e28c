package io.halcyon.raftstorage.ratis;

import java.net.InetSocketAddress;
import java.util.OptionalLong;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftGroupId;

/// How Ratis's servers talk to each other, and what is learnt from their messages.
public interface RatisTransport {
  /// Names the RPC type with all its settings in `properties`, and puts the live objects that its
  /// factory needs into `parameters`.
  ///
  /// @param self where this server listens
  void configure(RaftProperties properties, Parameters parameters, InetSocketAddress self);

  /// A checkpoint of a group has been fetched: it counts as an arrival.
  void fetched(RaftGroupId group);

  /// Returns a moment of the process's monotonic clock at or after which no entry of another leader
  /// has arrived for a group; empty if this transport does not know.
  OptionalLong lastArrivalNanos(RaftGroupId group);

  /// Returns an entry of a group that another leader had committed at most two seconds before it
  /// was last heard; 0 if this transport knows none.
  long dueIndex(RaftGroupId group);
}
