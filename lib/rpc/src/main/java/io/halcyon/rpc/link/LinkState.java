package io.halcyon.rpc.link;

/// The current faults of a connection, seen from the end that opened it.
///
/// @param sends whether bytes reach the other end
/// @param receives whether bytes arrive from it
/// @param sendNanos the delay of what is sent now
/// @param receiveNanos the delay of what is received now
/// @param paused whether an end is frozen. Its kernel would still acknowledge, so TCP would not
///   back off
public record LinkState(
    boolean sends, boolean receives, long sendNanos, long receiveNanos, boolean paused) {
  public static final LinkState PAUSED = new LinkState(false, false, 0, 0, true);
  public static final LinkState HEALTHY = new LinkState(true, true, 0, 0);

  /// The state of a link between two running ends.
  public LinkState(boolean sends, boolean receives, long sendNanos, long receiveNanos) {
    this(sends, receives, sendNanos, receiveNanos, false);
  }
}
