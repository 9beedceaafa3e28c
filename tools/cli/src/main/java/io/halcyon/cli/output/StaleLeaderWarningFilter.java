package io.halcyon.cli.output;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

/// Drops the warnings that Ratis logs at every leader change about the old leader's in-flight
/// appends. An operator who restarts a node would get dozens, and learn to ignore warnings.
/// Thread-safe.
public final class StaleLeaderWarningFilter extends Filter<ILoggingEvent> {
  private static final String OLD_LEADER =
      "{}: Failed to recognize {} as leader for {} since peerTerm = {} < currentTerm = {}";

  @Override
  public FilterReply decide(ILoggingEvent event) {
    return OLD_LEADER.equals(event.getMessage()) ? FilterReply.DENY : FilterReply.NEUTRAL;
  }
}
