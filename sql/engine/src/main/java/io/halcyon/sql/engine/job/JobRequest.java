package io.halcyon.sql.engine.job;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.MaintenanceStatement.StartJob;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobProgress;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// A statement that starts a job at a destination, and who has sent it. Immutable.
///
/// @param path empty for the destination itself
/// @param database the name, not quoted; empty for all
/// @param tables names as in SQL, quoted where needed
/// @param prefixes key prefixes in `bytea` syntax
/// @param options by their lower-case names, without `detached`; empty text if only the name is
///   given
/// @param statement the statement's text
/// @param role the id of the submitter's role; 0 for a trusted client that has none
public record JobRequest(
    StartJob.Action action,
    String destination,
    String path,
    String database,
    List<String> tables,
    List<String> prefixes,
    Map<String, String> options,
    String statement,
    Job.Submitter submitter,
    int role,
    boolean superuser) {

  /// Checks the options of a request, and submits its job.
  public interface Starter {
    /// Returns the job's id, which may be that of an equal job that has not ended.
    int start(JobRequest request);

    /// Waits until a job has made the checks that only it can make.
    ///
    /// @param cancelled whether to cancel the job
    /// @throws SqlError if the job refuses the request
    default void awaitAccepted(int id, BooleanSupplier cancelled) {}

    /// Returns what to tell the session that has waited for a job to succeed.
    default List<String> notices(JobProgress result) {
      return List.of();
    }
  }

  public JobRequest {
    tables = List.copyOf(tables);
    prefixes = List.copyOf(prefixes);
    options = Map.copyOf(options);
  }

  /// Returns whether a Boolean option is on.
  ///
  /// @throws SqlError 22023 if its value is not a Boolean
  public boolean isOn(String option) {
    return isOn(options, option);
  }

  /// See {@link #isOn(String)}.
  public static boolean isOn(Map<String, String> options, String option) {
    return switch (options.getOrDefault(option, "false").toLowerCase(Locale.ROOT)) {
      case "", "true", "on", "1" -> true;
      case "false", "off", "0" -> false;
      default ->
          throw new SqlError(
              SqlState.INVALID_PARAMETER_VALUE, option + " requires a Boolean value");
    };
  }
}
