package io.halcyon.sql.settings;

import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The settings of `ALTER SYSTEM`, which all routers share. Names are in lower case. Thread-safe.
public interface SystemSettings {
  /// For sessions without a cluster, and a router's own.
  SystemSettings NONE = new SystemSettings() {};

  /// @param altered what `ALTER SYSTEM` has set
  /// @param ofRouter the values in effect of the settings that no session can override
  record Values(Map<String, String> altered, Map<String, String> ofRouter) {
    public static final Values NONE = new Values(Map.of(), Map.of());
  }

  /// Returns what this router applies. Does not block.
  default Values current() {
    return Values.NONE;
  }

  /// Stores a valid value durably.
  ///
  /// @param name null for all
  /// @param value null to reset it
  /// @throws SqlError if it is not stored, or may not be
  default void alter(@Nullable String name, @Nullable String value) {
    throw SqlError.unsupported("ALTER SYSTEM without a cluster");
  }

  /// Waits a few seconds for all routers to apply what is stored; returns the servers that have not
  /// confirmed it.
  default List<String> awaitRouters() {
    return List.of();
  }
}
