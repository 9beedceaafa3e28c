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
import io.halcyon.sql.catalog.RoleDescriptor;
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
      if (job.progress().checkpoint() == null && protectionOf(definition) == null) {
        protect(job, neededFrom(job.specification().start()), false);
      }
      job.requireRunning();
      ChangefeedPrivileges privileges = feeds.privilegesOf(definition);
      privileges.requireDestination();
      try (FeedSink sink = open(definition)) {
        FeedDelivery delivery =
            new FeedDelivery(
                job, sink, position -> protect(job, neededFrom(position), false), clock);
        if (delivery.run(feeds, privileges, leaseDuration)) {
          release(definition);
        } else {
          protect(job, neededFrom(sink.position()), true);
        }
      }
    } catch (SqlError e) {
      throw awaitsGrant(job.specification(), e) ? JobErrors.transientError(e.message()) : e;
    } catch (HalcyonException e) {
      job.requireRunning();
      throw errorOf(e);
    } catch (UncheckedIOException e) {
      throw errorOf(Objects.requireNonNull(e.getCause()), target);
    } catch (IOException e) {
      throw errorOf(e, target);
    }
  }

  /// A job that no session waits for outlasts a revocation, unless its role is gone.
  private boolean awaitsGrant(FeedJobSpec spec, SqlError error) {
    return spec.until() == 0
        && error.sqlState().equals(SqlState.INSUFFICIENT_PRIVILEGE)
        && feeds.engine().catalog().find(spec.definition().role()) instanceof RoleDescriptor;
  }

  private FeedSink open(FeedJobSpec.Definition definition) throws IOException {
    DestinationPath to = definition.to();
    return switch (destinations.open(to)) {
      case Destination.Directory directory -> {
        FeedJobStarter.requirePlain(directory, to);
        yield FeedDirectory.open(
            Destinations.within(directory, to.name(), to.path()), definition.follows());
      }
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

  /// Returns null if the feed has no protection, or it has expired.
  private @Nullable HistoryProtection protectionOf(FeedJobSpec.Definition definition) {
    return feeds.watches().cluster().getHistory().getProtectionsList().stream()
        .filter(each ->
            each.getName().equals(definition.protectionName())
                && each.getExpiresMillis() > clock.wallMillis())
        .findAny()
        .orElse(null);
  }

  private static long neededFrom(String position) {
    return Position.parse(position).neededFrom();
  }

  /// @param finished whether the protection only keeps the place for a later export
  private void protect(RunningJob<FeedJobSpec> job, long timestamp, boolean finished) {
    FeedJobSpec.Definition definition = job.specification().definition();
    HistoryProtection.Builder protection =
        HistoryProtection.newBuilder()
            .setName(definition.protectionName())
            .setTimestamp(timestamp)
            .setFeedRole(job.job().asker().user());
    if (finished) {
      protection.setExportRole(definition.role());
    }
    history.accept(HistoryChange.newBuilder().setProtect(protection).build());
  }

  /// Leaves the protection of a job that has failed or was canceled, if another can continue there.
  private void settleProtection(RunningJob<FeedJobSpec> job) {
    FeedJobSpec spec = job.specification();
    String cause = Objects.requireNonNull(job.job().stopping()).sqlState();
    HistoryProtection protection = protectionOf(spec.definition());
    // A timeout of one export must not cost a periodic job its place.
    boolean canceled =
        cause.equals(SqlState.QUERY_CANCELED)
            && (spec.until() == 0 || (protection != null && protection.getExports() == 0));
    // The sink is another feed's, and this one has no place there.
    boolean neverBegun =
        cause.equals(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE)
            && job.progress().checkpoint() == null
            && protection != null
            && protection.getExports() == 0
            && protection.getTimestamp() == neededFrom(spec.start());
    if (canceled || neverBegun || cause.equals(SqlState.SNAPSHOT_TOO_OLD)) {
      release(spec.definition());
    } else if (spec.until() != 0 && protection != null && !protection.hasExportRole()) {
      protect(job, protection.getTimestamp(), true);
    }
  }

  private void release(FeedJobSpec.Definition definition) {
    history.accept(HistoryChange.newBuilder().setRelease(definition.protectionName()).build());
  }

  @Override
  public void cleanUp(RunningJob<FeedJobSpec> job) {
    FeedJobSpec.Definition definition = job.specification().definition();
    settleProtection(job);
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
