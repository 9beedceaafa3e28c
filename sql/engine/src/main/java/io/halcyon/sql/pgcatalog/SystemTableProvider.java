package io.halcyon.sql.pgcatalog;

import java.util.List;

/// Supplies a group of system tables. The system tables describe themselves and derive rows from
/// each other, so all of them use the registry, {@link SystemTables}. The registry in turn finds
/// them through {@link java.util.ServiceLoader}, in the order of the service file.
public interface SystemTableProvider {
  /// Returns the definitions. It runs while the registry is built, so it must not look up a system
  /// table.
  List<SystemTable> tables();
}
