package io.halcyon.sql.ast;

import io.halcyon.sql.error.Position;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Inspection and maintenance statements, such as `EXPLAIN` and `VACUUM`.
public sealed interface MaintenanceStatement extends Statement {
  /// `EXPLAIN`. The keywords of the legacy syntax become options.
  record Explain(Position at, List<Option> options, Statement statement)
      implements MaintenanceStatement {}

  /// `VACUUM` and `ANALYZE`. The keywords of the legacy syntax become options.
  record Vacuum(Position at, boolean analyze, List<Option> options, List<Relation> relations)
      implements MaintenanceStatement {
    /// Returns whether the statement collects statistics.
    public boolean analyzes() {
      return analyze || options.stream().anyMatch(option -> option.name().equals("analyze"));
    }
  }

  /// A table and perhaps some of its columns.
  record Relation(QualifiedName name, List<String> columns) {}

  /// `REINDEX`.
  ///
  /// @param kind `INDEX`, `TABLE`, `SCHEMA`, `SYSTEM` or `DATABASE`
  record Reindex(
      Position at, List<Option> options, String kind, boolean concurrently, QualifiedName name)
      implements MaintenanceStatement {}

  /// `CLUSTER`.
  ///
  /// @param table null for all that have been clustered
  /// @param index null for the one last used
  record Cluster(
      Position at, List<Option> options, @Nullable QualifiedName table, @Nullable String index)
      implements MaintenanceStatement {}

  /// A statement that starts or controls a job.
  sealed interface JobStatement extends MaintenanceStatement {
    /// Returns the command tag.
    String tag();
  }

  /// `BACKUP`, `RESTORE` and `CREATE FEED`.
  ///
  /// @param database null unless one is named
  /// @param prefixes key prefixes, in `bytea` literal syntax
  /// @param path within the destination; empty if none is given
  record StartJob(
      Position at,
      Action action,
      @Nullable String database,
      List<QualifiedName> tables,
      List<String> prefixes,
      String destination,
      String path,
      List<Option> options)
      implements JobStatement {
    /// What the job does.
    public enum Action {
      BACKUP("BACKUP"),
      CONTINUOUS_BACKUP("BACKUP CONTINUOUSLY"),
      RESTORE("RESTORE"),
      FEED("CREATE FEED");

      /// The statement's first words.
      public final String tag;

      Action(String tag) {
        this.tag = tag;
      }
    }

    @Override
    public String tag() {
      return action.tag;
    }
  }

  /// `PAUSE JOB`, `RESUME JOB`, `CANCEL JOB`, as CockroachDB has them.
  record ControlJob(Position at, Command command, int job) implements JobStatement {
    @Override
    public String tag() {
      return command + " JOB";
    }

    /// The action to apply to the job.
    public enum Command {
      PAUSE,
      RESUME,
      CANCEL
    }
  }

  /// `CHECKPOINT`.
  record Checkpoint(Position at) implements MaintenanceStatement {}
}
