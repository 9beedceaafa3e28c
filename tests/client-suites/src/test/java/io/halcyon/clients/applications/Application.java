package io.halcyon.clients.applications;

/// An application that runs on a database.
interface Application extends AutoCloseable {
  /// Installs an application's schema in an empty database, and starts the application.
  interface Starter {
    Application start(Database database) throws Exception;
  }

  /// Creates the users and data of one run, one request at a time.
  ///
  /// @param name keeps them apart from those of other runs
  Workload prepare(String name);

  /// Returns when the application has closed the connections that it has now.
  void renewConnections() throws Exception;

  @Override
  void close();
}
