package io.halcyon.raftstorage.transport;

import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.version.Finalization;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The body of HELLO and WELCOME: `magic u32 | version u16 | node i64 | incarnation i64 | addressee
/// i64 | length u8 | cluster id | newest cluster version u16`.
///
/// @param to the node that the sender expects at the other end
/// @param newestClusterVersion of the sender's build; 0 from releases before 0.5.0, which neither
///   send nor read it
record Greeting(
    int version, Incarnation from, NodeId to, String clusterId, int newestClusterVersion) {
  static final int VERSION = 1;
  static final int BYTES_MAX = 4 + 2 + 8 + 8 + 8 + 1 + PeerIdentity.CLUSTER_ID_BYTES_MAX + 2;
  private static final int MAGIC = 0x48_4c_43_50; // HLCP

  /// Creates a greeting of this build.
  Greeting(int version, Incarnation from, NodeId to, String clusterId) {
    this(version, from, to, clusterId, Finalization.AFTER);
  }

  byte[] encode() {
    byte[] cluster = clusterId.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(BYTES_MAX - PeerIdentity.CLUSTER_ID_BYTES_MAX + cluster.length)
        .putInt(MAGIC)
        .putShort((short) version)
        .putLong(from.node().value())
        .putLong(from.number())
        .putLong(to.value())
        .put((byte) cluster.length)
        .put(cluster)
        .putShort((short) newestClusterVersion)
        .array();
  }

  /// Returns null if the bytes are not a valid greeting.
  static @Nullable Greeting decode(byte[] body) {
    try {
      ByteBuffer in = ByteBuffer.wrap(body);
      if (in.getInt() != MAGIC) {
        return null;
      }
      int version = in.getShort() & 0xffff;
      var from = new Incarnation(new NodeId(in.getLong()), in.getLong());
      var to = new NodeId(in.getLong());
      byte[] cluster = new byte[in.get() & 0xff];
      in.get(cluster);
      int newest = in.hasRemaining() ? in.getShort() & 0xffff : 0;
      return new Greeting(version, from, to, new String(cluster, StandardCharsets.UTF_8), newest);
    } catch (BufferUnderflowException | IllegalArgumentException _) {
      return null;
    }
  }

  /// Returns why `own` must reject the sender of this greeting, or null if it may accept it.
  @Nullable String refusal(PeerIdentity own) {
    if (version != VERSION) {
      return "protocol version " + version + ", here " + VERSION;
    }
    if (!clusterId.equals(own.clusterId())) {
      return "cluster " + clusterId + ", here " + own.clusterId();
    }
    if (newestClusterVersion < Finalization.BEFORE
        || (!Finalization.isDone(newestClusterVersion)
            && !own.admitsEarlierRelease().getAsBoolean())) {
      return from.node() + " runs a release that is too old for this cluster";
    }
    if (!to.equals(own.self().node())) {
      return "meant for " + to + ", here " + own.self();
    }
    if (from.node().equals(own.self().node())) {
      return "two processes call themselves " + from.node();
    }
    return null;
  }
}
