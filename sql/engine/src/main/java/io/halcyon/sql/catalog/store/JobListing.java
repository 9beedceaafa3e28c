package io.halcyon.sql.catalog.store;

import java.util.List;

/// The services of a session that has access to the cluster's jobs.
public interface JobListing {
  /// Returns the jobs that a user, the session's, may know of.
  List<JobReport> jobs(String user);
}
