package io.halcyon.sql.engine.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.MaintenanceStatement.StartJob;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.PredefinedRole;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobKind;
import io.halcyon.sql.catalog.store.JobProgress;
import io.halcyon.sql.catalog.store.JobReport;
import io.halcyon.sql.catalog.store.JobTask;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.job.JobRequest;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.WriteAccess;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.statement.Outcome;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs the statements that start and control jobs. Owned by the session's thread.
record JobStatements(JobControl jobs, CurrentTransaction current) {
  private static final String DETACHED = "detached";

  Rows run(
      MaintenanceStatement.JobStatement statement,
      EngineTransaction transaction,
      SessionContext context) {
    if (transaction.mode().readAt() != null) {
      // The statement would be checked against past privileges.
      throw SqlError.unsupported(statement.tag() + " as of an earlier time");
    }
    context.services().inputs().preventReplay("it has controlled a job");
    PrivilegeChecker user = PrivilegeChecker.of(transaction.confirmedSnapshot(), context);
    return switch (statement) {
      case MaintenanceStatement.ControlJob control -> {
        jobs.control(control, user, context.user());
        yield Outcome.of(control.tag());
      }
      case StartJob start -> start(start, user, transaction, context);
    };
  }

  private Rows start(
      StartJob start,
      PrivilegeChecker user,
      EngineTransaction transaction,
      SessionContext context) {
    if (user.role() == null && !user.isSuperuser()) {
      // A job without a role is that of a trusted client.
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE, "role \"%s\" does not exist".formatted(context.user()));
    }
    requirePrivilege(start, user);
    if (!current.options().isAutocommit() || !current.options().isImplicit()) {
      // A rollback could not undo it.
      throw new SqlError(
          SqlState.ACTIVE_SQL_TRANSACTION,
          start.tag() + " cannot run inside a transaction block or a function");
    }
    WriteAccess.require(transaction.mode(), start.tag());
    Map<String, String> options = options(start);
    boolean detached = JobRequest.isOn(options, DETACHED);
    options.remove(DETACHED);
    RoleDescriptor role = user.role();
    JobRequest request =
        new JobRequest(
            start.action(),
            start.destination(),
            start.path(),
            Objects.requireNonNullElse(start.database(), ""),
            start.tables().stream()
                .map(table -> name(start, table.parts(), transaction.view(context)))
                .toList(),
            start.prefixes(),
            options,
            Printer.print(start),
            Job.Submitter.of(
                context, transaction.snapshot(), transaction.snapshot().database().id()),
            role == null ? 0 : role.id(),
            user.isSuperuser());
    if (current.isFenced() && transaction.readTimestamp() > current.commitDeadline()) {
      throw new SqlError(
          SqlState.QUERY_CANCELED,
          "canceling " + start.tag() + " because the run's lease has expired");
    }
    // The job has transactions of its own, and a restore waits for those that use the catalog.
    current.discard();
    JobRequest.Starter starter = jobs.runners().starter(start.action());
    int id = starter.start(request);
    context.services().audit().detail("job", Integer.toString(id));
    starter.awaitAccepted(id, current::isCancelled);
    JobReport report = Objects.requireNonNull(jobs.report(id));
    JobTask task = Objects.requireNonNull(report.job().task());
    if (detached || task.lifetime() == JobKind.Lifetime.CONTINUOUS) {
      return result(start, id, report.job().state(), report.progress());
    }
    JobProgress last = jobs.await(id, current::isCancelled);
    for (String notice : starter.notices(last)) {
      context.services().notices().send(new SqlError(SqlState.SUCCESSFUL_COMPLETION, notice));
    }
    return result(start, id, Job.State.SUCCEEDED, last);
  }

  /// A job resolves its names in the first database, with `public` as the search path. A name that
  /// means the same there stays as it is written, because a sink knows its feed by the names.
  private static String name(StartJob start, List<String> written, CatalogView view) {
    DatabaseDescriptor database = view.snapshot().database();
    if (written.size() > 2) {
      return QuotedName.joined(written);
    }
    if (start.action() == StartJob.Action.RESTORE) {
      // The table may be gone, so the search path cannot find it.
      String schema = written.size() == 1 ? "public" : written.getFirst();
      return QuotedName.joined(
          database.id() == DatabaseDescriptor.FIRST_ID
              ? written
              : List.of(database.name(), schema, written.getLast()));
    }
    Relation found = view.find(written);
    if (found == null) {
      throw new SqlError(
          SqlState.UNDEFINED_TABLE,
          "relation \"%s\" does not exist".formatted(String.join(".", written)));
    }
    String schema = view.snapshot().schemaName(found.schema());
    if (database.id() != DatabaseDescriptor.FIRST_ID) {
      return QuotedName.joined(List.of(database.name(), schema, found.name()));
    }
    return QuotedName.joined(schema.equals("public") ? written : List.of(schema, found.name()));
  }

  private static void requirePrivilege(StartJob start, PrivilegeChecker user) {
    String missing =
        switch (start.action()) {
          case BACKUP ->
              user.hasPrivilegesOf(PredefinedRole.START_BACKUP)
                  ? null
                  : "Only superusers and members of pg_start_backup may start a backup.";
          case CONTINUOUS_BACKUP, RESTORE ->
              user.isSuperuser() ? null : "Only superusers may run this statement.";
          case FEED ->
              user.mayUseDestination(start.destination())
                  ? null
                  : "A feed needs USAGE on destination \"%s\".".formatted(start.destination());
        };
    if (missing != null) {
      throw new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for " + start.tag())
          .withDetail(missing);
    }
  }

  private static Map<String, String> options(StartJob start) {
    Map<String, String> options = new HashMap<>();
    for (Option option : start.options()) {
      String value =
          switch (option.value()) {
            case Option.Text(String text) -> text;
            case Option.Word(String word) -> word;
            case Option.Numeral(String number) -> number;
            case null, default -> "";
          };
      if (options.put(option.name(), value) != null) {
        throw new SqlError(SqlState.SYNTAX_ERROR, "conflicting or redundant options", option.at());
      }
    }
    return options;
  }

  private static Rows result(StartJob start, int id, Job.State state, JobProgress progress) {
    long reached = progress.highWater();
    @Nullable Object[] values = {
      id,
      state.name().toLowerCase(Locale.ROOT),
      progress.rows(),
      progress.bytes(),
      reached == 0 ? null : Calendar.ofUnixMillis(HlcTimestamp.millisOf(reached))
    };
    List<OutputColumn> columns = PreparedStatement.OfJob.STARTED;
    List<Vector> row = new ArrayList<>();
    for (int i = 0; i < values.length; i++) {
      row.add(Vector.repeat(columns.get(i).type().physicalType(), values[i], 1));
    }
    return Outcome.of(start.tag(), columns, List.of(new Batch(1, row)));
  }
}
