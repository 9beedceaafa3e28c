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
  private static final String UNCOMMITTED = "read uncommitted";

  private TransactionModes() {}

  public static TransactionMode with(TransactionMode base, List<Mode> modes) {
    TransactionMode changed = base;
    for (Mode mode : modes) {
      Property property = Property.of(mode);
      changed = withProperty(changed, property.name(), property.value());
    }
    return changed;
  }

  /// A mode as the value of a setting.
  private record Property(String name, String value) {
    static Property of(Mode mode) {
      return switch (mode) {
        case ISOLATION_LEVEL_READ_UNCOMMITTED -> new Property(ISOLATION, UNCOMMITTED);
        case ISOLATION_LEVEL_READ_COMMITTED -> new Property(ISOLATION, "read committed");
        case ISOLATION_LEVEL_REPEATABLE_READ -> new Property(ISOLATION, "repeatable read");
        case ISOLATION_LEVEL_SERIALIZABLE -> new Property(ISOLATION, "serializable");
        case READ_ONLY -> new Property(READ_ONLY, "on");
        case READ_WRITE -> new Property(READ_ONLY, "off");
        case DEFERRABLE -> new Property(DEFERRABLE, "on");
        case NOT_DEFERRABLE -> new Property(DEFERRABLE, "off");
      };
    }
  }

  static TransactionMode ofSettings(Settings settings) {
    String level = settings.get(DEFAULT_ISOLATION);
    return new TransactionMode(
        isolation(level),
        settings.get("default_transaction_read_only").equals("on"),
        settings.get("default_transaction_deferrable").equals("on"),
        null,
        level.equals(UNCOMMITTED));
  }

  private static Isolation isolation(String text) {
    return switch (text) {
      case "repeatable read" -> Isolation.SNAPSHOT;
      case "read committed", UNCOMMITTED -> Isolation.READ_COMMITTED;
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
        case READ_COMMITTED -> mode.namedUncommitted() ? UNCOMMITTED : "read committed";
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
        base.readAt(),
        name.equalsIgnoreCase(ISOLATION) ? value.equals(UNCOMMITTED) : base.namedUncommitted());
  }

  /// Makes the modes the session's defaults for later transactions.
  public static void setSessionDefaults(Settings settings, List<Mode> modes) {
    for (Mode mode : modes) {
      Property property = Property.of(mode);
      settings.set("default_" + property.name(), property.value());
    }
  }
}
