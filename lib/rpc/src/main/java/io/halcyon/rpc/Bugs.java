package io.halcyon.rpc;

import io.halcyon.core.failure.Failure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The log entry and the failure for an exception that a handler did not expect. Stateless.
public final class Bugs {
  private static final Logger log = LoggerFactory.getLogger(Bugs.class);

  /// Part of the protocol: servers and clients of 0.4.0 mark and recognize a bug only by this text.
  private static final String PREFIX = "internal error in ";

  private Bugs() {}

  /// Logs a bug, and returns the failure for the caller.
  ///
  /// @param where the method or operation
  public static Failure report(String where, Throwable bug) {
    log.atError().addKeyValue("in", where).setCause(bug).log("internal error");
    return new Failure.Internal(PREFIX + where + ": " + bug + "; see the server's log");
  }

  /// Returns whether a failure comes from {@link #report}, in any process. A retry would meet the
  /// bug again, whereas other `Internal` failures may be those of one disk or connection.
  public static boolean isBug(Failure failure) {
    return failure instanceof Failure.Internal internal && internal.detail().startsWith(PREFIX);
  }
}
