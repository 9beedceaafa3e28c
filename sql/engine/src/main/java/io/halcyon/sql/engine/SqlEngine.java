package io.halcyon.sql.engine;

import io.halcyon.sql.auth.login.SessionStartup;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.statement.EngineSession;

/// The entry point of the SQL engine, which opens an engine session for each connection.
/// Thread-safe.
public interface SqlEngine {
  /// Checks a connecting user against the current catalog, and resolves the database. Blocks.
  ///
  /// @throws io.halcyon.sql.error.SqlError as {@link SessionStartup#of}; 57P03 if the catalog
  ///   cannot be read
  SessionStartup admit(String database, String user, boolean authenticated);

  /// @param database the id of the session's database
  EngineSession open(int database);

  /// Returns the newest catalog that this process has read, without blocking.
  CatalogSnapshot cachedCatalog();

  /// Returns the cumulative statistics of this process.
  LocalStatistics counters();

  /// Declares that the statements so far are no sign of more to come, so that the engine stops
  /// renewing its catalog lease until the next one. Never blocks.
  void markIdle();
}
