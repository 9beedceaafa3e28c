package io.halcyon.sql.settings;

import io.halcyon.sql.ast.TransactionStatement.Mode;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.TransactionMode.Isolation;
import java.util.List;

/// Converts between transaction modes and the statements and settings that specify them. Stateless.
public final class TransactionModes {
  /// The setting that holds the isolation level of new transactions.
  public static final String DEFAULT_ISOLATION = "default_transaction_isolation";

  private static final String ISOLATION = "transaction_isolation";
  private static final String READ_ONLY = "transaction_read_only";
  private static final String DEFERRABLE = "transaction_deferrable";

  private TransactionModes() {}

  public static TransactionMode with(TransactionMode base, List<Mode> modes) {
    Isolation isolation = base.isolation();
    boolean readOnly = base.readOnly();
    boolean deferrable = base.deferrable();
    for (Mode mode : modes) {
      switch (mode) {
        case ISOLATION_LEVEL_READ_UNCOMMITTED, ISOLATION_LEVEL_READ_COMMITTED ->
            isolation = Isolation.READ_COMMITTED;
        case ISOLATION_LEVEL_REPEATABLE_READ -> isolation = Isolation.SNAPSHOT;
        case ISOLATION_LEVEL_SERIALIZABLE -> isolation = Isolation.SERIALIZABLE;
        case READ_ONLY -> readOnly = true;
        case READ_WRITE -> readOnly = false;
        case DEFERRABLE -> deferrable = true;
        case NOT_DEFERRABLE -> deferrable = false;
      }
    }
    return new TransactionMode(isolation, readOnly, deferrable, base.readAt());
  }

  static TransactionMode ofSettings(Settings settings) {
    return new TransactionMode(
        isolation(settings.get(DEFAULT_ISOLATION)),
        settings.get("default_transaction_read_only").equals("on"),
        settings.get("default_transaction_deferrable").equals("on"),
        null);
  }

  private static Isolation isolation(String text) {
    return switch (text) {
      case "repeatable read" -> Isolation.SNAPSHOT;
      case "read committed", "read uncommitted" -> Isolation.READ_COMMITTED;
      default -> Isolation.SERIALIZABLE;
    };
  }

  /// Returns whether a setting is a property of the current transaction.
  static boolean isProperty(String name) {
    return name.equalsIgnoreCase(ISOLATION)
        || name.equalsIgnoreCase(READ_ONLY)
        || name.equalsIgnoreCase(DEFERRABLE);
  }

  /// Returns the value of a transaction property setting.
  static String property(TransactionMode mode, String name) {
    if (name.equalsIgnoreCase(ISOLATION)) {
      return switch (mode.isolation()) {
        case SERIALIZABLE -> "serializable";
        case SNAPSHOT -> "repeatable read";
        case READ_COMMITTED -> "read committed";
      };
    }
    boolean on = name.equalsIgnoreCase(READ_ONLY) ? mode.readOnly() : mode.deferrable();
    return on ? "on" : "off";
  }

  /// Returns the mode with one transaction property changed. The value must already be validated.
  static TransactionMode withProperty(TransactionMode base, String name, String value) {
    return new TransactionMode(
        name.equalsIgnoreCase(ISOLATION) ? isolation(value) : base.isolation(),
        name.equalsIgnoreCase(READ_ONLY) ? value.equals("on") : base.readOnly(),
        name.equalsIgnoreCase(DEFERRABLE) ? value.equals("on") : base.deferrable(),
        base.readAt());
  }

  /// Makes the modes the session's defaults for later transactions.
  public static void setSessionDefaults(Settings settings, List<Mode> modes) {
    for (Mode mode : modes) {
      switch (mode) {
        case ISOLATION_LEVEL_READ_UNCOMMITTED,
            ISOLATION_LEVEL_READ_COMMITTED,
            ISOLATION_LEVEL_REPEATABLE_READ,
            ISOLATION_LEVEL_SERIALIZABLE -> {
          String words = mode.name().substring("ISOLATION_LEVEL_".length()).replace('_', ' ');
          settings.set(DEFAULT_ISOLATION, words.toLowerCase(java.util.Locale.ROOT));
        }
        case READ_ONLY -> settings.set("default_transaction_read_only", "on");
        case READ_WRITE -> settings.set("default_transaction_read_only", "off");
        case DEFERRABLE -> settings.set("default_transaction_deferrable", "on");
        case NOT_DEFERRABLE -> settings.set("default_transaction_deferrable", "off");
      }
    }
  }
}
