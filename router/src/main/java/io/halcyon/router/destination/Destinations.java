package io.halcyon.router.destination;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.BackupKey;
import io.halcyon.backup.store.Store;
import io.halcyon.backup.store.Stores;
import io.halcyon.core.failure.SqlState;
import io.halcyon.proto.internal.v1.RouterAnswer;
import io.halcyon.proto.internal.v1.RouterQuestion;
import io.halcyon.router.peers.PeerRouters;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobListing;
import io.halcyon.sql.engine.job.JobErrors;
import io.halcyon.sql.error.SqlError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A router's destinations. A job is submitted only if all routers that respond mean the same by
/// its destination's name. Each router checks that again before it works for the job, so one that
/// was absent or has joined since never writes elsewhere, or with another key. Thread-safe; blocks.
public final class Destinations implements AutoCloseable {
  private final Map<String, Destination> byName;
  private final PeerRouters peers;
  private final Supplier<String> routerName;
  private final Supplier<List<Job>> unfinishedJobs;
  private final Map<String, Stores> stores = new ConcurrentHashMap<>();

  /// @param routerName names this router in messages
  public Destinations(
      DestinationsConfig config,
      PeerRouters peers,
      Supplier<String> routerName,
      Supplier<List<Job>> unfinishedJobs) {
    this.unfinishedJobs = unfinishedJobs;
    this.byName = config.parsed();
    this.peers = peers;
    this.routerName = routerName;
  }

  /// Returns the rows of `halcyon_destinations`.
  public List<JobListing.Destination> list() {
    return byName.entrySet().stream()
        .map(each ->
            new JobListing.Destination(
                each.getKey(), each.getValue().kind(), each.getValue().keyFile() != null))
        .toList();
  }

  /// Checks a destination with all routers, for a job that is about to be submitted.
  ///
  /// @throws SqlError 42704 if there is no such destination; 22023 for an invalid path; 55000 if a
  ///   router does not share it
  public DestinationPath resolve(String name, String path) {
    Destination destination = byName.get(name);
    if (destination == null) {
      throw new SqlError(
              SqlState.UNDEFINED_OBJECT, "destination \"%s\" does not exist".formatted(name))
          .withHint("halcyon_destinations lists those of router.destinations.locations.");
    }
    var _ = new DestinationPath(name, path, "");
    try {
      if (!(destination instanceof Destination.Directory directory)) {
        return new DestinationPath(name, path, sharedIdentity(name, destination, 0));
      }
      SharedDirectory shared = new SharedDirectory(directory.root());
      if (shared.marker().isEmpty() && Files.isWritable(directory.root())) {
        requireUnused(name);
      }
      long probe = shared.createProbe();
      try {
        var _ = within(directory, name, path);
        return new DestinationPath(name, path, sharedIdentity(name, destination, probe));
      } finally {
        shared.deleteProbe(probe);
      }
    } catch (IOException | BackupException e) {
      throw new SqlError(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, unusable(name, e));
    }
  }

  /// A directory that lacks the marker of a job's destination may be the bare mount point.
  private void requireUnused(String name) {
    for (Job job : unfinishedJobs.get()) {
      if (job.task() != null && (job.task().target() + "/").startsWith(name + "/")) {
        throw new SqlError(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "on router %s, destination \"%s\" is not the directory that job %d uses"
                    .formatted(routerName.get(), name, job.id()))
            .withHint("Mount that directory again, or cancel its jobs.");
      }
    }
  }

  private String sharedIdentity(String name, Destination destination, long probe)
      throws IOException {
    String own = identity(destination);
    RouterQuestion.Builder question = RouterQuestion.newBuilder();
    question.getCheckDestinationBuilder().setName(name).setIdentity(own).setProbe(probe);
    for (RouterAnswer answer : peers.broadcast(question.build(), _ -> false).responses()) {
      if (!answer.getDestinationProblem().isEmpty()) {
        throw new SqlError(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, answer.getDestinationProblem())
            .withHint(
                "All routers need the same router.destinations, and must share each directory.");
      }
    }
    return own;
  }

  /// Serves another router's check. Returns the problem; empty if there is none.
  public String check(RouterQuestion.CheckDestination question) {
    String problem = problem(question.getName(), question.getIdentity(), question.getProbe());
    return problem == null ? "" : problem;
  }

  /// Returns why this router must not work at a job's destination; null if it may.
  public @Nullable String obstacle(DestinationPath at) {
    return problem(at.name(), at.identity(), 0);
  }

  private @Nullable String problem(String name, String identity, long probe) {
    Destination destination = byName.get(name);
    if (destination == null) {
      return "router %s has no destination \"%s\"".formatted(routerName.get(), name);
    }
    try {
      boolean same =
          identity(destination).equals(identity)
              && (!(destination instanceof Destination.Directory directory)
                  || new SharedDirectory(directory.root()).hasProbe(probe));
      return same
          ? null
          : "router %s does not share destination \"%s\": it has another %s%s"
              .formatted(
                  routerName.get(),
                  name,
                  destination instanceof Destination.Kafka ? "topic prefix" : destination.kind(),
                  destination instanceof Destination.Kafka ? "" : " or encryption key");
    } catch (IOException | BackupException e) {
      return unusable(name, e);
    }
  }

  private String unusable(String name, Exception cause) {
    return "router %s cannot use destination \"%s\": %s: %s"
        .formatted(routerName.get(), name, cause.getClass().getSimpleName(), cause.getMessage());
  }

  /// Omits mount points, brokers, endpoints and credentials, which may change while a job runs.
  private static String identity(Destination destination) throws IOException {
    String place =
        switch (destination) {
          case Destination.Directory directory -> new SharedDirectory(directory.root()).marker();
          case Destination.Bucket bucket -> bucket.place();
          case Destination.Kafka kafka -> kafka.topicPrefix();
        };
    Path keyFile = destination.keyFile();
    String key =
        keyFile == null ? "" : Files.readString(keyFile, StandardCharsets.ISO_8859_1).strip();
    byte[] text =
        String.join("\n", destination.kind(), place, key).getBytes(StandardCharsets.UTF_8);
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text), 0, 12);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /// Returns a job's destination.
  ///
  /// @throws SqlError a transient one if there is an {@link #obstacle}
  public Destination open(DestinationPath at) {
    String obstacle = obstacle(at);
    if (obstacle != null) {
      throw JobErrors.transientError(obstacle);
    }
    return Objects.requireNonNull(byName.get(at.name()));
  }

  /// Returns a path within a directory.
  ///
  /// @throws SqlError 22023 if a symbolic link leads out of it
  public static Path within(Destination.Directory directory, String name, String path)
      throws IOException {
    Path resolved = directory.root().resolve(path);
    if (!new SharedDirectory(directory.root()).contains(resolved)) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "path \"%s\" leads out of destination \"%s\"".formatted(path, name));
    }
    return resolved;
  }

  /// Returns the place of a backup, with the destination's key.
  ///
  /// @throws SqlError as {@link #open} does; 42809 for Kafka
  public BackupDirectory backups(DestinationPath at) throws IOException {
    Destination destination = open(at);
    Store store =
        switch (destination) {
          case Destination.Directory directory ->
              stores
                  .computeIfAbsent(
                      at.name(),
                      _ -> Stores.requiring(new SharedDirectory(directory.root()).markerFile()))
                  .at(within(directory, at.name(), at.path()).toString());
          case Destination.Bucket bucket ->
              stores
                  .computeIfAbsent(at.name(), _ -> new Stores(bucket.access()))
                  .at(bucket.place() + "/" + at.path());
          case Destination.Kafka _ ->
              throw new SqlError(
                  SqlState.WRONG_OBJECT_TYPE,
                  "destination \"%s\" is Kafka, which cannot hold backups".formatted(at.name()));
        };
    Path keyFile = destination.keyFile();
    return new BackupDirectory(store, keyFile == null ? null : BackupKey.read(keyFile));
  }

  @Override
  public void close() {
    stores.values().forEach(Stores::close);
  }
}
