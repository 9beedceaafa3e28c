package io.halcyon.router.backup;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.continuous.Archive;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.operation.JobResult;
import io.halcyon.backup.series.SeriesFolders;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.v1.GetBackupJobRequest;
import io.halcyon.proto.v1.GetBackupJobResponse;
import io.halcyon.proto.v1.StartBackupJobRequest;
import io.halcyon.proto.v1.StartBackupJobResponse;
import io.halcyon.router.access.Caller;
import io.halcyon.sql.ast.MaintenanceStatement.StartJob;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobProgress;
import io.halcyon.sql.catalog.store.JobReport;
import io.halcyon.sql.catalog.store.JobRun;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.catalog.store.JobTask;
import io.halcyon.sql.engine.job.JobErrors;
import io.halcyon.sql.engine.job.JobRequest;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.restore.DatabaseStorage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Starts backups and restores as jobs, and takes part in those of all routers. Thread-safe.
public final class BackupJobs implements JobRequest.Starter, AutoCloseable {
  private static final Map<StartJob.Action, StartBackupJobRequest.Kind> KINDS =
      Map.of(
          StartJob.Action.BACKUP, StartBackupJobRequest.Kind.BACKUP,
          StartJob.Action.CONTINUOUS_BACKUP, StartBackupJobRequest.Kind.CONTINUOUS_BACKUP,
          StartJob.Action.RESTORE, StartBackupJobRequest.Kind.RESTORE);

  /// Longer than a wait for the lease of a dead writer, and shorter than a command's call.
  private static final Duration ACCEPT_TIMEOUT = Duration.ofSeconds(90);

  private final BackupServices services;
  private final PartWorkers workers;

  public BackupJobs(BackupServices services) {
    this.services = services;
    this.workers = new PartWorkers(services);
  }

  /// Lets this router own such jobs and work on their parts. Never blocks.
  public void start() {
    BackupRunner runner = new BackupRunner(services, workers);
    BackupSpec.KINDS.forEach(kind -> services.jobs().runners().register(kind, runner));
    for (StartJob.Action action : KINDS.keySet()) {
      services.jobs().runners().register(action, this);
    }
    if (!services.destinations().list().isEmpty()) {
      workers.start();
    }
  }

  /// Returns the bytes that backup jobs have read from shards through this router.
  public long exportedBytes() {
    return workers.exportedBytes();
  }

  /// Returns the bytes that restore jobs have read from files through this router.
  public long restoredBytes() {
    return workers.restoredBytes();
  }

  @Override
  public int start(JobRequest statement) {
    var request =
        StartBackupJobRequest.newBuilder()
            .setKind(Objects.requireNonNull(KINDS.get(statement.action())))
            .setDestination(statement.destination())
            .setPath(statement.path())
            .setDatabase(statement.database().isEmpty() ? "" : QuotedName.of(statement.database()))
            .addAllTables(statement.tables())
            .putAllOptions(statement.options())
            .build();
    BackupSpec spec = specify(request, statement.submitter(), statement.superuser());
    return submit(spec, statement.statement(), statement.submitter(), statement.role());
  }

  /// Only the job of a continuous backup can tell whether it may write to its location, because
  /// that takes the writer's lease. It stores a checkpoint once it has.
  @Override
  public void awaitAccepted(int id, BooleanSupplier cancelled) {
    JobControl jobs = services.jobs();
    long deadline = services.clock().monotonicNanos() + ACCEPT_TIMEOUT.toNanos();
    JobReport report =
        jobs.poll(
            id,
            () -> {
              JobReport now = Objects.requireNonNull(jobs.report(id));
              boolean late = services.clock().monotonicNanos() - deadline > 0;
              return isAccepted(now) || isEnding(now) || late || cancelled.getAsBoolean()
                  ? now
                  : null;
            });
    if (isAccepted(report)) {
      return;
    }
    if (isEnding(report) || cancelled.getAsBoolean()) {
      // Such a job never succeeds, so this throws its error.
      var _ = jobs.await(id, cancelled);
    }
    jobs.cancelForSubmitter(id);
    JobRun run = report.run();
    String trouble = run == null ? null : run.trouble();
    throw new SqlError(
        SqlState.IO_ERROR,
        "the continuous backup could not begin, and job %d is canceled%s"
            .formatted(id, trouble == null ? "" : ": " + trouble));
  }

  private static boolean isAccepted(JobReport report) {
    return !BackupSpec.CONTINUOUS.includes(report.job())
        || report.progress().checkpoint() != null
        || report.job().state() == Job.State.PAUSED;
  }

  private static boolean isEnding(JobReport report) {
    return report.job().end() != null || report.job().stopping() != null;
  }

  @Override
  public List<String> notices(JobProgress progress) {
    return Objects.requireNonNull(progress.checkpointAs(JobResult.class)).notices();
  }

  /// @throws SqlError 22023 if the request is malformed, 42501 if it needs a superuser
  private BackupSpec specify(
      StartBackupJobRequest request, Job.Submitter submitter, boolean superuser) {
    var parser = new BackupSpecParser(request);
    if (!superuser && parser.needsSuperuser()) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "only a superuser may restore, or change the retention of backups or of history");
    }
    BackupSpec spec =
        parser.parse(
            Instant.ofEpochMilli(services.clock().millis()),
            submitter.session().zone(),
            services.destinations());
    try {
      BackupDirectory place = services.destinations().backups(spec.place());
      if (!superuser) {
        requireOutsideSeries(spec);
      }
      if (spec.kind().equals(BackupSpec.RECURRING)) {
        BackupRunner.requireOutsideBackups(services.root(spec), spec);
        new Archive(place)
            .requireOwn(services.view().current().state().getClusterId(), services::wasRestored);
      }
    } catch (IOException | BackupException e) {
      throw PartProblem.of(e).toSqlError();
    }
    if (spec.mode() != BackupSpec.Mode.RESTORE && spec.at() == 0 && !spec.database().isEmpty()) {
      var _ =
          DatabaseStorage.of(services.storage().readSnapshot(CatalogStore::load), spec.database());
    }
    return spec;
  }

  /// A backup in a series could be restored as its newest, and one that is based on a rotated
  /// backup keeps that from expiring.
  private void requireOutsideSeries(BackupSpec spec) throws IOException {
    String base = spec.base();
    String path = spec.place().path();
    BackupDirectory root = services.root(spec);
    String parent = path.substring(0, Math.max(0, path.lastIndexOf('/')));
    Set<String> targets =
        Set.copyOf(List.of(spec.place().target(), spec.place().withPath(parent).target()));
    boolean ofJob =
        Stream.of(BackupSpec.RECURRING, BackupSpec.CONTINUOUS)
            .flatMap(kind -> services.jobs().unfinished(kind).stream())
            .anyMatch(other ->
                targets.contains(BackupSpec.BACKUP.specificationOf(other.job()).place().target()));
    boolean inRotated =
        Lists.any(
            List.of(path.split("/", -1)),
            folder -> SeriesFolders.isNamedLikeRotated(root.at(folder)));
    // A backup at the root would keep all others out of the destination.
    if (ofJob
        || path.isEmpty()
        || inRotated
        || (base != null && SeriesFolders.isNamedLikeRotated(root.at(base)))
        || new Archive(root.at(parent)).exists()
        || Lists.any(
            root.at(parent).store().below(),
            each -> SeriesFolders.isNamedLikeRotated(root.at(each.place())))) {
      throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE,
              "only a superuser may write a backup without a path, into a series or a continuous backup, or base one on a rotated backup")
          .withHint("Choose a path in a folder of its own.");
    }
  }

  /// Returns the id of the job that does what a specification says. A job without an end that has
  /// the same kind and target is kept, and begins again with the new specification.
  private int submit(BackupSpec spec, String statement, Job.Submitter submitter, int role) {
    JobTask task = spec.kind().task(spec, spec.place().target(), role);
    int id =
        services
            .jobs()
            .transact(transaction -> {
              for (JobReport report : JobStore.unfinished(transaction, spec.kind())) {
                Job job = report.job();
                BackupSpec other = spec.kind().specificationOf(job);
                if (spec.request() != 0 && other.request() == spec.request()) {
                  return job.id();
                }
                if (spec.everyMillis() > 0
                    && other.place().target().equals(spec.place().target())) {
                  requireNotStopping(job);
                  requireCovered(job, other, spec);
                  if (!other.equals(spec)) {
                    JobStore.put(
                        transaction,
                        Job.ofTask(job.id(), statement, submitter, task).withState(job.state()));
                  }
                  return job.id();
                }
              }
              return services.jobs().submitIn(transaction, statement, submitter, task);
            });
    services.jobs().runners().start(id);
    return id;
  }

  /// New settings must not end the backups of what a job has.
  private static void requireCovered(Job job, BackupSpec running, BackupSpec wanted) {
    if (!wanted.scope().covers(running.scope())) {
      throw new SqlError(
          SqlState.DUPLICATE_OBJECT,
          "job %d backs up %s to that path; choose another path, or cancel the job"
              .formatted(job.id(), running.scope().describe()));
    }
  }

  private static void requireNotStopping(Job job) {
    if (job.stopping() != null) {
      throw new SqlError(
              SqlState.OBJECT_IN_USE,
              "job %d is still cleaning up in that location".formatted(job.id()))
          .withHint("Retry when it has ended.");
    }
  }

  /// Starts a job for an administrator's command.
  public StartBackupJobResponse start(StartBackupJobRequest request, Caller caller) {
    try {
      CatalogSnapshot catalog = services.catalog().get();
      RoleDescriptor role = caller.authenticated() ? catalog.role(caller.name()) : null;
      String user = role == null ? RoleDescriptor.FIRST.name() : role.name();
      var submitter = Job.Submitter.ofRole(user, catalog.database(), services.clock().millis());
      BackupSpec spec = specify(request, submitter, true);

      int id = submit(spec, statement(request, spec), submitter, role == null ? 0 : role.id());
      awaitAccepted(id, () -> false);
      return StartBackupJobResponse.newBuilder().setJob(id).build();
    } catch (SqlError e) {
      throw new HalcyonException(
          JobErrors.isTransient(e) || e.sqlState().equals(SqlState.OBJECT_IN_USE)
              ? new Failure.Unavailable(e.message())
              : new Failure.Invalid(e.message()),
          e);
    }
  }

  /// Returns a text like the statement that would start a job, for display.
  private static String statement(StartBackupJobRequest request, BackupSpec spec) {
    String scope =
        (spec.database().isEmpty() ? "" : "DATABASE " + spec.database() + " ")
            + (spec.tables().isEmpty() ? "" : "TABLE " + String.join(", ", spec.tables()) + " ");
    String verb =
        switch (spec.mode()) {
          case CREATE, ROTATE -> "BACKUP " + scope + "TO";
          case CONTINUOUS -> "BACKUP CONTINUOUSLY TO";
          case RESTORE -> "RESTORE " + scope + "FROM";
        };
    StringJoiner options = new StringJoiner(", ", " WITH (", ")").setEmptyValue("");
    new TreeMap<>(request.getOptionsMap())
        .forEach((name, value) ->
            options.add(value.isEmpty() ? name : name + " = " + QuotedLiteral.of(value)));
    return "%s %s %s%s"
        .formatted(
            verb,
            QuotedName.of(spec.place().name()),
            QuotedLiteral.of(spec.place().path()),
            options);
  }

  public GetBackupJobResponse get(GetBackupJobRequest request) {
    JobReport report = services.jobs().report(request.getJob());
    if (report == null || !Lists.any(BackupSpec.KINDS, kind -> kind.includes(report.job()))) {
      throw new HalcyonException(
          new Failure.Invalid("there is no backup or restore job " + request.getJob()));
    }
    JobProgress progress = report.progress();
    Job.End end = report.job().end();
    Job.StoredError problem = end == null ? null : end.problem();
    JobRun run = report.run();
    var response =
        GetBackupJobResponse.newBuilder()
            .setEnded(end != null)
            .setError(problem == null ? "" : problem.message())
            .setTrouble(Objects.requireNonNullElse(run == null ? null : run.trouble(), ""))
            .setRecords(progress.rows());
    Optional.ofNullable(progress.fraction()).ifPresent(response::setFraction);
    if (end != null && problem == null) {
      response.setResult(Objects.requireNonNull(progress.checkpoint()));
    }
    return response.build();
  }

  @Override
  public void close() {
    workers.close();
  }
}
