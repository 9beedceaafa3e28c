package io.halcyon.raftstorage.transport;

import java.time.Duration;

/// Settings of the transport between nodes, prefix `node.peer`.
///
/// @param eventLoops threads that carry all peers; one is best on few cores
/// @param frameBytesMax largest frame sent or accepted, which bounds a message
/// @param frameBytesTarget a frame is closed once it has this size; larger messages go alone
/// @param queueBytesMax maximum bytes queued for one peer; more messages are rejected
/// @param inboundBytesMax requests of one connection in progress; beyond, reading pauses
/// @param reconnectMin initial reconnect backoff
/// @param reconnectMax maximum reconnect backoff
/// @param handshakeTimeout timeout for establishing a connection
/// @param keepAlive heartbeat interval of an idle connection; heartbeats carry clock gossip
/// @param silenceMax a connection that receives nothing for this long is closed
/// @param clockAnswerDelay how long requested clock gossip waits to piggyback on other traffic
///   before it is sent alone; zero sends it at the end of the event loop iteration
public record PeerTransportConfig(
    int eventLoops,
    int frameBytesMax,
    int frameBytesTarget,
    long queueBytesMax,
    long inboundBytesMax,
    Duration reconnectMin,
    Duration reconnectMax,
    Duration handshakeTimeout,
    Duration keepAlive,
    Duration silenceMax,
    Duration clockAnswerDelay) {
  public static final PeerTransportConfig DEFAULT =
      new PeerTransportConfig(
          1,
          16 << 20,
          256 << 10,
          64L << 20,
          64L << 20,
          Duration.ofMillis(20),
          Duration.ofSeconds(1),
          Duration.ofSeconds(3),
          Duration.ofSeconds(1),
          Duration.ofSeconds(5),
          Duration.ZERO);

  public PeerTransportConfig {
    atLeast("event-loops", eventLoops, 1);
    atLeast("frame-bytes-target", frameBytesTarget, 1024);
    atLeast("frame-bytes-max", frameBytesMax, frameBytesTarget);
    atLeast("queue-bytes-max", queueBytesMax, frameBytesMax);
    atLeast("inbound-bytes-max", inboundBytesMax, frameBytesMax);
    atLeast("reconnect-min", reconnectMin.toMillis(), 1);
    atLeast("reconnect-max", reconnectMax.toMillis(), reconnectMin.toMillis());
    atLeast("handshake-timeout", handshakeTimeout.toMillis(), 10);
    atLeast("keep-alive", keepAlive.toMillis(), 10);
    atLeast("silence-max", silenceMax.toMillis(), 2 * keepAlive.toMillis());
    atLeast("clock-answer-delay", clockAnswerDelay.toNanos(), 0);
  }

  private static void atLeast(String key, long value, long least) {
    if (value < least) {
      throw new IllegalArgumentException(
          "node.peer." + key + " must be at least " + least + ": " + value);
    }
  }
}
