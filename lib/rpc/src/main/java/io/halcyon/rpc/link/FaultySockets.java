package io.halcyon.rpc.link;

import io.netty.channel.ChannelFactory;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/// Creates the outgoing connections of one server, subject to faults. If every server of a cluster
/// uses such a factory, the connecting end controls both directions of each connection.
///
/// Thread-safe.
public final class FaultySockets implements ChannelFactory<NioSocketChannel> {
  private final Function<InetSocketAddress, LinkState> links;
  private final Set<LinkGate> gates = ConcurrentHashMap.newKeySet();
  private final LongAdder delayed = new LongAdder();

  /// @param links returns the state of the link to an address; event loops call it for every read
  ///   and write
  public FaultySockets(Function<InetSocketAddress, LinkState> links) {
    this.links = links;
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // the listener cannot fail
  public NioSocketChannel newChannel() {
    NioSocketChannel socket = new NioSocketChannel();
    LinkGate gate = new LinkGate(links);
    socket.pipeline().addFirst(gate, new LinkDelay(links, delayed::increment));
    gates.add(gate);
    socket.closeFuture().addListener(closed -> gates.remove(gate));
    return socket;
  }

  /// Delivers the buffered bytes of the links that are open again: at once, or after a long cut
  /// when TCP would. Call it after each heal.
  public void release() {
    gates.forEach(LinkGate::release);
  }

  /// Returns how many socket operations have been delayed.
  public long delayedCount() {
    return delayed.sum();
  }
}
