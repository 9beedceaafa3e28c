package io.halcyon.sql.monitor;

import java.util.List;

/// Reports and resets the counters of some routers, whatever the user's privileges. Thread-safe;
/// calls block for a few seconds at most.
public interface StatisticsSource {
  /// What a report holds.
  enum Scope {
    STATEMENTS,
    DATABASES,
    /// Databases with their tables, indexes and predicates.
    OBJECTS
  }

  /// @param database whose objects are wanted; 0 for all
  StatisticsReport report(Scope scope, int database);

  /// Returns the servers that were not reached.
  ///
  /// @param pattern an empty user and zeros match all
  List<String> resetStatements(StatementKey pattern);

  /// Returns the servers that were not reached.
  ///
  /// @param object id of a table or an index; 0 for the database and all its objects
  List<String> resetObject(int database, int object);

  /// Returns when this router started.
  long startedMillis();
}
