package io.halcyon.cli.output;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.core.joran.spi.JoranException;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/// Chooses where logs go; a later choice wins. If the user sets `logback.configurationFile`, that
/// overrides all choices.
public final class Logs {
  private static final String CONFIGURATION = "logback.configurationFile";
  private static final String CHOSEN = "halcyon.log.chosen";

  /// A property of Logback's context, which only `logback-cli.xml` sets.
  private static final String FOR_COMMANDS = "halcyon.log.commands";

  private Logs() {}

  /// Logs only warnings, to standard error.
  public static void forCommands() {
    choose("logback-cli.xml");
  }

  /// Logs all notable events to standard output, as text or as JSON.
  public static void forServer(boolean json) {
    choose(json ? "logback-json.xml" : "logback-server.xml");
    keepAuditTrail();
  }

  /// Logs all notable events to a file.
  public static void toFile(Path file) {
    System.setProperty("halcyon.log.file", file.toString());
    choose("logback-file.xml");
    keepAuditTrail();
  }

  private static void keepAuditTrail() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      AuditLogger.configure(context, System.getenv(AuditLogger.SWITCH));
    }
  }

  private static void choose(String resource) {
    String given = System.getProperty(CONFIGURATION);
    if (given == null || given.equals(System.getProperty(CHOSEN))) {
      System.setProperty(CONFIGURATION, resource);
      System.setProperty(CHOSEN, resource);
      if (given != null && !given.equals(resource)) {
        replaceThatOfCommands();
      }
    }
  }

  /// Logback reads its configuration for the first logger, which a library may have created
  /// already: Netty does while the addresses in the settings are validated.
  private static void replaceThatOfCommands() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context
        && context.getProperty(FOR_COMMANDS) != null) {
      context.reset();
      try {
        new ContextInitializer(context).autoConfig();
      } catch (JoranException e) {
        throw new IllegalStateException("the log configuration cannot be read", e);
      }
    }
  }
}
