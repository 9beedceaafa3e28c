package io.halcyon.sql.catalog.store;

import java.util.List;

/// The services of a session that has access to the cluster's jobs.
public interface JobListing {
  /// Returns the jobs that the session's user is allowed to see.
  List<JobReport> jobs(String user);
}
