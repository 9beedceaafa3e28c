package io.halcyon.rpc.link;

/// The current faults of a connection, seen from the end that opened it.
///
/// @param sends whether bytes reach the other end
/// @param receives whether bytes arrive from it
/// @param sendNanos the delay of what is sent now
/// @param receiveNanos the delay of what is received now
public record LinkState(boolean sends, boolean receives, long sendNanos, long receiveNanos) {
  public static final LinkState HEALTHY = new LinkState(true, true, 0, 0);
}
