package io.halcyon.sql.catalog.store;

import java.util.List;

/// The services of a session that has access to the cluster's jobs.
public interface JobListing {
  /// Returns the jobs that the session's user is allowed to see.
  List<JobReport> jobs(String user);

  /// A place that the operator has named for jobs.
  ///
  /// @param encrypted whether backups there are encrypted
  record Destination(String name, String kind, boolean encrypted) {}

  /// Returns this router's destinations.
  List<Destination> destinations();
}
