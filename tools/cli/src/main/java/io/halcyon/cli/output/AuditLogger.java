package io.halcyon.cli.output;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.halcyon.router.audit.AuditTrail;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps a server's log configuration from switching the audit trail off by accident.
final class AuditLogger {
  static final String SWITCH = "HALCYON_AUDIT_LOG";

  private AuditLogger() {}

  /// Gives the trail's logger a level of its own, unless the configuration has.
  ///
  /// @param choice the value of {@link #SWITCH}
  /// @throws IllegalArgumentException if that is neither `on` nor `off`
  static void configure(LoggerContext context, @Nullable String choice) {
    Logger audit = context.getLogger(AuditTrail.LOGGER);
    if ("off".equals(choice)) {
      audit.setLevel(Level.OFF);
    } else if (choice != null && !choice.equals("on")) {
      throw new IllegalArgumentException(SWITCH + " must be on or off");
    } else if (audit.getLevel() == null) {
      audit.setLevel(Level.INFO);
    }
    if (audit.isInfoEnabled() && !isChecked(context)) {
      context
          .getLogger(AuditLogger.class)
          .warn(
              "audit records may be lost unnoticed: the logger halcyon.audit has no {}",
              CheckedAppender.class.getName());
    }
  }

  /// An asynchronous appender in between would hide failures, so only a direct one counts.
  static boolean isChecked(LoggerContext context) {
    for (String name : List.of(AuditTrail.LOGGER, "halcyon", Logger.ROOT_LOGGER_NAME)) {
      Logger logger = context.getLogger(name);
      for (var appenders = logger.iteratorForAppenders(); appenders.hasNext(); ) {
        if (appenders.next() instanceof CheckedAppender) {
          return true;
        }
      }
      if (!logger.isAdditive()) {
        break;
      }
    }
    return false;
  }
}
