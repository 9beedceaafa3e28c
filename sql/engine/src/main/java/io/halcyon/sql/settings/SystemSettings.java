package io.halcyon.sql.settings;

import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The settings of `ALTER SYSTEM`, which all routers share. Names are in lower case. Thread-safe.
public interface SystemSettings {
  /// For sessions without a cluster, and a router's internal sessions.
  SystemSettings NONE = new SystemSettings() {};

  /// @param altered the values that `ALTER SYSTEM` has set, or else the router's configuration
  /// @param ofRouter the effective values of the settings that no session can override
  record Values(Map<String, String> altered, Map<String, String> ofRouter) {
    public static final Values NONE = new Values(Map.of(), Map.of());
  }

  /// Returns the values in effect on this router. Does not block.
  default Values current() {
    return Values.NONE;
  }

  /// Stores a valid value durably.
  ///
  /// @param name null for all settings
  /// @param value null to reset the setting
  /// @throws SqlError if the value was not stored or the outcome is unknown
  default void alter(@Nullable String name, @Nullable String value) {
    throw SqlError.unsupported("ALTER SYSTEM without a cluster");
  }

  /// Waits a few seconds for all routers to apply the stored values. Returns the servers that have
  /// not confirmed.
  default List<String> awaitRouters() {
    return List.of();
  }
}
