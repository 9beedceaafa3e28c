package io.halcyon.sql.monitor;

import java.util.List;

/// Reports and resets the counters of some routers, whatever the user's privileges. Thread-safe;
/// calls block for a few seconds at most.
public interface StatisticsSource {
  /// The contents of a report.
  enum Scope {
    STATEMENTS,
    DATABASES,
    /// Databases with their tables, indexes and predicates.
    OBJECTS,
    /// The usage of tenants.
    USAGE
  }

  /// @param database the database whose objects to report; 0 for all
  StatisticsReport report(Scope scope, int database);

  /// Resets the matching statements, and returns the servers that were not reached.
  ///
  /// @param pattern an empty user and zeros match all
  List<String> resetStatements(StatementKey pattern);

  /// Resets an object's counters, and returns the servers that were not reached.
  ///
  /// @param database 0 for the callers of the key-value interface
  /// @param object id of a table or an index; 0 for the database with its objects and tenants
  List<String> resetObject(int database, int object);

  /// Returns when this router started.
  long startedMillis();
}
