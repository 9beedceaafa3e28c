package io.halcyon.sql.engine;

import io.halcyon.sql.monitor.LocalStatistics;
import io.halcyon.sql.role.Admission;
import io.halcyon.sql.statement.EngineSession;

/// Where sessions get what runs their statements. Thread-safe.
public interface SqlEngine {
  /// Decides where a user works who connects, by the catalog as it is now. Blocks.
  ///
  /// @throws io.halcyon.sql.error.SqlError as {@link Admission#of}; 57P03 if the catalog cannot be
  ///   read
  Admission admit(String database, String user, boolean authenticated);

  /// @param database id of the one that the session works in
  EngineSession open(int database);

  /// Returns the cumulative statistics of this process.
  LocalStatistics counters();
}
