package io.halcyon.cli.output;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

/// Drops what Ratis warns of at every change of leader: appends of the old one that were on their
/// way. Whoever restarts a node would get dozens, and learn to overlook warnings. Thread-safe.
public final class HarmlessWarnings extends Filter<ILoggingEvent> {
  private static final String OLD_LEADER =
      "{}: Failed to recognize {} as leader for {} since peerTerm = {} < currentTerm = {}";

  @Override
  public FilterReply decide(ILoggingEvent event) {
    return OLD_LEADER.equals(event.getMessage()) ? FilterReply.DENY : FilterReply.NEUTRAL;
  }
}
