package io.halcyon.node.floor;

import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.raftstorage.transport.PeerMessage;
import io.halcyon.raftstorage.transport.PeerResponder;
import io.halcyon.raftstorage.transport.PeerService;
import io.halcyon.raftstorage.transport.PeerTransport;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries the messages of {@link FloorAggregator} over the peer transport. Needs cluster version
/// 13.
///
/// Layout: `kind (1 B) | timestamp or floor (8 B) | savings, or 1 if worthwhile (8 B)`.
/// Thread-safe; never blocks.
public final class AggregationService implements PeerService {
  private static final Logger log = LoggerFactory.getLogger(AggregationService.class);

  /// The service number; distinct from those of Raft's messages.
  private static final int SERVICE = 210;

  private static final int MESSAGE_BYTES = 1 + 2 * Long.BYTES;
  private static final byte REQUEST = 1;
  private static final byte REPLY = 2;

  private final BiConsumer<NodeId, FloorAggregator.Message> receiver;

  private AggregationService(BiConsumer<NodeId, FloorAggregator.Message> receiver) {
    this.receiver = receiver;
  }

  /// Enables aggregation for a node's floor until the transport closes.
  public static void start(PeerTransport peers, FloorKeeper floor, ScheduledExecutorService timer) {
    peers.serve(SERVICE, new AggregationService(floor.aggregate(new Sender(peers, timer))));
  }

  @Override
  public void request(Incarnation from, byte[] body, PeerResponder responder) {
    responder.fail("floor aggregation takes only one-way messages");
  }

  @Override
  public void oneWay(Incarnation from, byte[] body) {
    ByteBuffer in = ByteBuffer.wrap(body);
    switch (body.length == MESSAGE_BYTES ? in.get() : 0) {
      case REQUEST ->
          receiver.accept(from.node(), new FloorAggregator.Request(in.getLong(), in.getLong()));
      case REPLY ->
          receiver.accept(from.node(), new FloorAggregator.Reply(in.getLong(), in.getLong() != 0));
      default -> log.atWarn().addKeyValue("node", from).log("malformed floor aggregation message");
    }
  }

  private record Sender(PeerTransport peers, ScheduledExecutorService timer)
      implements FloorAggregator.Host {
    @Override
    public boolean connected(NodeId node) {
      return peers.connected(node).isPresent();
    }

    @Override
    public void send(NodeId to, FloorAggregator.Message message) {
      ByteBuffer out = ByteBuffer.allocate(MESSAGE_BYTES);
      switch (message) {
        case FloorAggregator.Request(long timestamp, long savings) ->
            out.put(REQUEST).putLong(timestamp).putLong(savings);
        case FloorAggregator.Reply(long floor, boolean worthwhile) ->
            out.put(REPLY).putLong(floor).putLong(worthwhile ? 1 : 0);
      }
      // The request's timeout covers a message that is not sent.
      var _ = peers.oneWay(to, SERVICE, PeerMessage.of(out.array()));
    }

    @Override
    public void requestClocks(Set<NodeId> nodes, long timestamp) {
      nodes.forEach(node -> peers.requestClock(node, timestamp));
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
      try {
        var _ = timer.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException e) {
        log.atDebug().setCause(e).log("floor aggregation ends: the node is closing");
      }
    }
  }
}
