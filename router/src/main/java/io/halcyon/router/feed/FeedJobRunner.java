package io.halcyon.router.feed;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.v1.HistoryProtection;
import io.halcyon.router.audit.AuditedJobs;
import io.halcyon.router.audit.AuditedObjects;
import io.halcyon.router.audit.Outcomes;
import io.halcyon.router.destination.Destination;
import io.halcyon.router.destination.DestinationPath;
import io.halcyon.router.destination.Destinations;
import io.halcyon.router.feed.sink.FeedDirectory;
import io.halcyon.router.feed.sink.FeedSink;
import io.halcyon.router.feed.sink.KafkaAddress;
import io.halcyon.router.feed.sink.SinkBlockedException;
import io.halcyon.router.feed.sink.SinkMismatchException;
import io.halcyon.sql.ast.MaintenanceStatement.StartJob;
import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.engine.job.JobErrors;
import io.halcyon.sql.engine.job.JobRunner;
import io.halcyon.sql.engine.job.RunningJob;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.error.SqlError;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs feeds as jobs. Each attempt opens the sink, which excludes or fences other writers, and
/// resumes at the position that the sink has committed with the changes. So delivery is
/// exactly-once whatever the job's lease and record say. Thread-safe.
public final class FeedJobRunner implements JobRunner<FeedJobSpec> {
  private static final Logger log = LoggerFactory.getLogger(FeedJobRunner.class);

  /// How long one call to Kafka may block, and so delay a pause or a cancellation.
  private static final Duration KAFKA_CALL_TIMEOUT = Duration.ofSeconds(10);

  private final Feeds feeds;
  private final Destinations destinations;
  private final Consumer<HistoryChange> history;
  private final Duration leaseDuration;
  private final PhysicalClock clock;

  private FeedJobRunner(
      Feeds feeds,
      Destinations destinations,
      Consumer<HistoryChange> history,
      PhysicalClock clock) {
    this.feeds = feeds;
    this.destinations = destinations;
    this.history = history;
    this.leaseDuration = feeds.engine().jobControl().runners().leaseDuration();
    this.clock = clock;
  }

  /// Lets a router start and run the jobs of feeds.
  ///
  /// @param history changes the cluster's protections; blocks
  public static void register(
      Feeds feeds,
      Destinations destinations,
      Consumer<HistoryChange> history,
      PhysicalClock clock) {
    JobControl jobs = feeds.engine().jobControl();
    jobs.runners()
        .register(FeedJobSpec.KIND, new FeedJobRunner(feeds, destinations, history, clock));
    jobs.runners().register(StartJob.Action.FEED, new FeedJobStarter(feeds, destinations, jobs));
  }

  @Override
  public @Nullable String obstacle(FeedJobSpec spec) {
    DestinationPath to = spec.definition().to();
    String obstacle = destinations.obstacle(to);
    return obstacle == null
            && destinations.open(to) instanceof Destination.Kafka
            && !KafkaAddress.hasClient()
        ? KafkaAddress.NO_CLIENT
        : obstacle;
  }

  @Override
  public boolean releasesLeaseAtShutdown() {
    return true;
  }

  @Override
  public void run(RunningJob<FeedJobSpec> job) {
    FeedJobSpec.Definition definition = job.specification().definition();
    AuditEvent event =
        AuditEvent.of(AuditClass.FEED, "FEED", AuditedObjects.of(definition.request().build()))
            .with("place", definition.to().target());
    Outcomes.run(AuditedJobs.attempt(feeds.trail(), job, event), () -> deliver(job));
  }

  private void deliver(RunningJob<FeedJobSpec> job) {
    FeedJobSpec.Definition definition = job.specification().definition();
    String target = definition.to().target();
    try {
      // An existing protection may be that of an older position in the sink.
      if (job.progress().checkpoint() == null && !isProtected(definition)) {
        protect(job, job.specification().start());
      }
      job.requireRunning();
      ChangefeedPrivileges privileges = feeds.privilegesOf(definition);
      privileges.requireDestination();
      try (FeedSink sink = open(definition)) {
        FeedDelivery delivery =
            new FeedDelivery(job, sink, position -> protect(job, position), clock);
        if (delivery.run(feeds, privileges, leaseDuration)) {
          release(definition);
        }
      }
    } catch (HalcyonException e) {
      job.requireRunning();
      throw errorOf(e);
    } catch (UncheckedIOException e) {
      throw errorOf(Objects.requireNonNull(e.getCause()), target);
    } catch (IOException e) {
      throw errorOf(e, target);
    }
  }

  private FeedSink open(FeedJobSpec.Definition definition) throws IOException {
    DestinationPath to = definition.to();
    return switch (destinations.open(to)) {
      case Destination.Directory directory ->
          FeedDirectory.open(
              Destinations.within(directory, to.name(), to.path()), definition.follows());
      case Destination.Kafka kafka ->
          new KafkaAddress(kafka.brokers(), kafka.topicPrefix() + to.path())
              .opener(definition.follows(), settings(kafka), KAFKA_CALL_TIMEOUT)
              .open(true);
      case Destination.Bucket _ -> throw SqlError.unsupported("a feed to a bucket");
    };
  }

  private static Properties settings(Destination.Kafka kafka) throws IOException {
    Properties settings = new Properties();
    Path file = kafka.properties();
    if (file != null) {
      try (Reader text = Files.newBufferedReader(file)) {
        settings.load(text);
      }
    }
    return settings;
  }

  private boolean isProtected(FeedJobSpec.Definition definition) {
    return feeds.watches().cluster().getHistory().getProtectionsList().stream()
        .anyMatch(each ->
            each.getName().equals(definition.protectionName())
                && each.getExpiresMillis() > clock.wallMillis());
  }

  private void protect(RunningJob<FeedJobSpec> job, String position) {
    history.accept(
        HistoryChange.newBuilder()
            .setProtect(
                HistoryProtection.newBuilder()
                    .setName(job.specification().definition().protectionName())
                    .setTimestamp(Position.parse(position).cursor().resolved())
                    .setFeedRole(job.job().asker().user()))
            .build());
  }

  private void release(FeedJobSpec.Definition definition) {
    history.accept(HistoryChange.newBuilder().setRelease(definition.protectionName()).build());
  }

  @Override
  public void cleanUp(RunningJob<FeedJobSpec> job) {
    FeedJobSpec.Definition definition = job.specification().definition();
    Job.StoredError problem = Objects.requireNonNull(job.job().stopping());
    // After an outage of the sink, the next periodic job must find the history.
    if (!JobErrors.isTransient(problem.error())) {
      release(definition);
    }
    DestinationPath to = definition.to();
    try {
      if (destinations.obstacle(to) == null
          && destinations.open(to) instanceof Destination.Directory directory) {
        Path folder = Destinations.within(directory, to.name(), to.path());
        // Opening publishes a file that was committed, and deletes one that was not.
        if (FeedDirectory.hasPosition(folder)) {
          FeedDirectory.open(folder, definition.follows()).close();
        }
      }
    } catch (IOException | SqlError e) {
      // The next writer does the same, and the job must end even if the directory is gone.
      log.atWarn()
          .addKeyValue("job", job.id())
          .addKeyValue("problem", e.getMessage())
          .log("a feed's unfinished file may remain");
    }
  }

  /// Only a failure of the request itself ends a feed.
  static SqlError errorOf(HalcyonException e) {
    Failure failure = e.failure();
    if (failure instanceof Failure.OutOfRange) {
      return new SqlError(SqlState.SNAPSHOT_TOO_OLD, failure.message());
    }
    return failure instanceof Failure.Invalid
        ? new SqlError(SqlState.INVALID_PARAMETER_VALUE, failure.message())
        : JobErrors.transientError(failure.message());
  }

  private static SqlError errorOf(IOException e, String target) {
    if (e instanceof SinkMismatchException) {
      return new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, String.valueOf(e.getMessage()));
    }
    String cause = e instanceof SinkBlockedException blocked ? blocked.summary() : e.toString();
    return JobErrors.transientError("cannot write to %s: %s".formatted(target, cause));
  }
}
