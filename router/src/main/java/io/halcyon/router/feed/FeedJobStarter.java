package io.halcyon.router.feed;

import io.halcyon.core.config.DurationText;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.proto.v1.FollowRequest;
import io.halcyon.router.destination.Destination;
import io.halcyon.router.destination.DestinationPath;
import io.halcyon.router.destination.Destinations;
import io.halcyon.router.feed.sink.FeedDirectory;
import io.halcyon.router.feed.sink.KafkaAddress;
import io.halcyon.sql.auth.privilege.KeyPrivileges;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobKind;
import io.halcyon.sql.catalog.store.JobReport;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.engine.job.JobRequest;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.error.SqlError;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks `CREATE FEED`, fixes the feed's start, and submits its job. Thread-safe; blocks.
record FeedJobStarter(Feeds feeds, Destinations destinations, JobControl jobs)
    implements JobRequest.Starter {
  private static final List<String> OPTIONS =
      List.of("initial_scan", "before", "from", "until", "resolved", "file_time");
  private static final Duration INTERVAL_MIN = Duration.ofMillis(10);
  private static final Duration RESOLVED_MAX = Duration.ofMinutes(1);
  private static final Duration FILE_TIME_MAX = Duration.ofHours(1);

  /// As many as can have a protection.
  private static final int JOBS_MAX = 100;

  @Override
  public int start(JobRequest request) {
    FeedJobSpec.Definition definition = definition(request);
    boolean ends = request.options().containsKey("until");
    // The tables of a running feed may have been renamed since, so it is not opened again.
    Integer running = equalJob(jobs.unfinished(FeedJobSpec.KIND), definition, ends);
    if (running != null) {
      return running;
    }
    FeedJobSpec spec = pinned(definition, request);
    JobKind<FeedJobSpec> kind =
        ends ? FeedJobSpec.KIND.with(JobKind.Lifetime.FINITE) : FeedJobSpec.KIND;
    int id =
        jobs.transact(transaction -> {
          Integer equal =
              equalJob(JobStore.unfinished(transaction, FeedJobSpec.KIND), definition, ends);
          return equal != null
              ? equal
              : jobs.submitIn(
                  transaction,
                  request.statement(),
                  request.submitter(),
                  kind.task(spec, definition.to().target(), request.role()));
        });
    jobs.runners().start(id);
    return id;
  }

  /// Returns the id of the unfinished job with a definition; null if its place is free.
  private static @Nullable Integer equalJob(
      List<JobReport> unfinished, FeedJobSpec.Definition definition, boolean ends) {
    for (JobReport each : unfinished) {
      Job job = each.job();
      FeedJobSpec other = FeedJobSpec.KIND.specificationOf(job);
      if (other.definition().to().target().equals(definition.to().target())) {
        if (other.definition().equals(definition)
            && !ends
            && other.until() == 0
            && job.stopping() == null) {
          return job.id();
        }
        throw new SqlError(
                SqlState.DUPLICATE_OBJECT,
                "job %d already writes a feed to %s".formatted(job.id(), definition.to().target()))
            .withHint("Choose another path, or cancel that job and wait until it has ended.");
      }
    }
    if (unfinished.size() >= JOBS_MAX) {
      throw new SqlError(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a cluster runs at most %d feeds as jobs".formatted(JOBS_MAX));
    }
    return null;
  }

  private FeedJobSpec.Definition definition(JobRequest request) {
    for (String option : request.options().keySet()) {
      if (!OPTIONS.contains(option)) {
        throw invalid("unrecognized option \"%s\" of a feed".formatted(option))
            .withHint("The options are %s and detached.".formatted(String.join(", ", OPTIONS)));
      }
    }
    Duration resolved = duration(request, "resolved", "1s", RESOLVED_MAX);
    Duration fileTime = duration(request, "file_time", "10s", FILE_TIME_MAX);
    DestinationPath to = destinations.resolve(request.destination(), request.path());
    Duration portion =
        switch (destinations.open(to)) {
          case Destination.Directory directory -> {
            requirePlain(directory, to);
            requireFeedFolder(directory, to);
            yield fileTime;
          }
          case Destination.Kafka kafka -> {
            requireTopic(kafka, request);
            yield resolved;
          }
          case Destination.Bucket _ ->
              throw SqlError.unsupported("a feed to a bucket")
                  .withHint("Name a directory or Kafka as the destination.");
        };
    return new FeedJobSpec.Definition(
        to,
        request.tables(),
        request.prefixes().stream().map(KeyPrivileges::parsePrefix).toList(),
        request.isOn("initial_scan"),
        request.isOn("before"),
        request.role(),
        (int) resolved.toMillis(),
        portion.toMillis());
  }

  /// @throws SqlError 0A000 if the destination is shown as encrypted, which a feed's files are not
  static void requirePlain(Destination.Directory directory, DestinationPath to) {
    if (directory.keyFile() != null) {
      throw SqlError.unsupported("a feed to the encrypted destination \"%s\"".formatted(to.name()))
          .withHint("A feed's files are plain text. Name a destination without a key.");
    }
  }

  /// A feed must not add its files to a backup, or to anything else.
  private static void requireFeedFolder(Destination.Directory directory, DestinationPath to) {
    try {
      if (to.path().isEmpty()) {
        throw invalid("a feed needs a path within destination \"%s\"".formatted(to.name()));
      }
      if (!FeedDirectory.mayOpen(Destinations.within(directory, to.name(), to.path()))) {
        throw invalid("%s holds files that are not a feed's".formatted(to.target()));
      }
    } catch (IOException e) {
      throw new SqlError(SqlState.IO_ERROR, "cannot read %s: %s".formatted(to.target(), e));
    }
  }

  private static void requireTopic(Destination.Kafka kafka, JobRequest request) {
    if (request.options().containsKey("file_time")) {
      throw invalid("file_time applies only to a directory");
    }
    // A feed's position is in the topic with this suffix.
    if (!request.path().matches("[A-Za-z0-9._-]+") || request.path().endsWith(".position")) {
      throw invalid("a feed to Kafka needs a topic as its path")
          .withHint("A topic has letters, digits and . _ -, and does not end in .position.");
    }
    if (!KafkaAddress.hasClient()) {
      throw new SqlError(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, KafkaAddress.NO_CLIENT);
    }
  }

  /// Opens the feed once, which checks its tables and privileges, and resolves "now".
  private FeedJobSpec pinned(FeedJobSpec.Definition definition, JobRequest request) {
    FollowRequest.Builder follow = definition.request();
    String from = request.options().getOrDefault("from", "now");
    if (from.matches("[0-9]+|.*[.:].*")) {
      follow.setAfterTimestamp(timestamp(from));
    } else if (!from.equals("now")) {
      // Positions have neither a dot nor a colon.
      follow.setPosition(from);
    }
    String until = request.options().get("until");
    long end = until == null || until.equals("now") ? 0 : timestamp(until);
    try {
      String start = Feed.startOf(feeds, follow.build(), feeds.privilegesOf(definition));
      return new FeedJobSpec(definition, start, "now".equals(until) ? feeds.engine().now() : end);
    } catch (HalcyonException e) {
      throw FeedJobRunner.errorOf(e);
    }
  }

  private static long timestamp(String text) {
    try {
      return Math.max(1, HlcTimestamp.parse(text).packed());
    } catch (IllegalArgumentException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  private static Duration duration(JobRequest request, String option, String usual, Duration max) {
    Duration value;
    try {
      value = DurationText.parse(request.options().getOrDefault(option, usual));
    } catch (IllegalArgumentException e) {
      throw invalid(option + ": " + e.getMessage());
    }
    if (value.compareTo(INTERVAL_MIN) < 0 || value.compareTo(max) > 0) {
      throw invalid("%s must be from 10ms to %s".formatted(option, DurationText.format(max)));
    }
    return value;
  }

  private static SqlError invalid(String message) {
    return new SqlError(SqlState.INVALID_PARAMETER_VALUE, message);
  }
}
