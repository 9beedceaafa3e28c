package io.halcyon.chaos.cluster;

import io.halcyon.chaos.cluster.Network.Link;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.rpc.HostPort;
import io.halcyon.rpc.link.FaultySockets;
import io.halcyon.rpc.link.LinkState;
import io.netty.channel.ChannelFactory;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies a {@link LinkFile} to the connections of the server in this process. One thread polls
/// the file; event loops read the result.
public final class LinkFollower {
  private static final Logger log = LoggerFactory.getLogger(LinkFollower.class);
  private static final long POLL_NANOS = Duration.ofMillis(50).toNanos();

  private record Peer(
      boolean sends,
      boolean receives,
      LinkFaults.@Nullable Delay send,
      LinkFaults.@Nullable Delay receive) {}

  private final ServerId self;
  private final LinkFile file;
  private final FaultySockets sockets = new FaultySockets(this::state);

  /// Empty on a healthy network, which then costs one volatile read for each socket operation.
  private volatile Map<InetSocketAddress, Peer> peers = Map.of();

  private String applied = "";

  LinkFollower(ServerId self, LinkFile file) {
    this.self = self;
    this.file = file;
  }

  /// Returns the factory for this server's outgoing connections: plain sockets, unless `halcyon
  /// cluster` or `halcyon chaos` has started the process.
  public static ChannelFactory<NioSocketChannel> socketsOfThisProcess() throws IOException {
    String property = System.getProperty(LinkFile.PROPERTY);
    if (property == null) {
      return NioSocketChannel::new;
    }
    String[] parts = property.split(",", 2);
    if (parts.length < 2) {
      throw new IOException(LinkFile.PROPERTY + " must be SERVER,PATH: " + property);
    }
    var follower = new LinkFollower(ServerId.parse(parts[0]), new LinkFile(Path.of(parts[1])));
    // Before the first read, so that a writer that finds no acknowledgement need not wait.
    follower.file.acknowledge(follower.self, 0, 0);
    follower.poll();
    Thread.ofPlatform().daemon().name("halcyon-links").start(follower::follow);
    return follower.sockets;
  }

  private void follow() {
    boolean failing = false;
    while (true) {
      LockSupport.parkNanos(POLL_NANOS);
      try {
        poll();
        failing = false;
      } catch (IOException e) {
        // The writer gets no acknowledgement, and so fails too.
        if (!failing) {
          log.atWarn().addKeyValue("problem", e.toString()).log("cannot follow the network faults");
        }
        failing = true;
      }
    }
  }

  void poll() throws IOException {
    String text = file.text();
    if (text.equals(applied)) {
      return;
    }
    LinkFile.Content content = file.parse(text);
    LinkFaults faults = content.faults();
    Map<InetSocketAddress, Peer> next = new HashMap<>();
    if (!faults.equals(LinkFaults.NONE)) {
      content.owners().forEach((address, other) -> next.put(resolve(address), peer(faults, other)));
    }
    peers = next;
    sockets.release();
    file.acknowledge(self, content.version(), sockets.delayedCount());
    applied = text;
  }

  private static InetSocketAddress resolve(String address) {
    HostPort parsed = HostPort.parse(address);
    return new InetSocketAddress(parsed.host(), parsed.port());
  }

  private Peer peer(LinkFaults faults, ServerId other) {
    Link out = new Link(self, other);
    Link in = new Link(other, self);
    return new Peer(
        !faults.cut().contains(out),
        !faults.cut().contains(in),
        faults.delays().get(out),
        faults.delays().get(in));
  }

  LinkState state(InetSocketAddress remote) {
    Map<InetSocketAddress, Peer> current = peers;
    Peer peer = current.isEmpty() ? null : current.get(remote);
    return peer == null
        ? LinkState.HEALTHY
        : new LinkState(peer.sends(), peer.receives(), nanos(peer.send()), nanos(peer.receive()));
  }

  private static long nanos(LinkFaults.@Nullable Delay delay) {
    return delay == null
        ? 0
        : delay.least().toNanos() + Randomness.below(delay.jitter().toNanos() + 1);
  }
}
