package io.halcyon.backup.operation;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.continuous.Archive;
import io.halcyon.backup.create.BackupRun;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.parts.Execution;
import io.halcyon.backup.rpc.BackupRegistry;
import io.halcyon.backup.rpc.Exports;
import io.halcyon.backup.series.ReadMarker;
import io.halcyon.backup.series.Retention;
import io.halcyon.backup.series.Scope;
import io.halcyon.backup.series.Series;
import io.halcyon.backup.series.SeriesFolders;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.RecordBackupRequest;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/// Takes one backup, alone or in a series, and registers it with the cluster. A failure to register
/// is only a warning, because the backup is complete.
///
/// Single-use; not thread-safe.
public final class Backups {
  private static final String NEXT = "next of series";

  /// A series of backups and its retention.
  ///
  /// @param database as in {@link BackupRun.Request}, like `range`
  /// @param every the time between backups; zero if a scheduler decides
  public record Rotation(
      BackupDirectory place,
      KeyRange range,
      String database,
      Duration fullEvery,
      Duration keep,
      Duration every) {}

  /// The locations of a series' next backup and of its base.
  private record Next(String location, @Nullable String base) {}

  private final Execution<? extends Exports> execution;
  private final BackupRegistry registry;
  private final List<String> warnings = new ArrayList<>();

  public Backups(Execution<? extends Exports> execution, BackupRegistry registry) {
    this.execution = execution;
    this.registry = registry;
  }

  /// Takes a backup that no rotation deletes.
  ///
  /// @param schedule the name of the protection for the next incremental backup; empty for none
  public BackupSummary create(BackupRun.Request request, String schedule)
      throws IOException, InterruptedException {
    BackupDirectory base = request.base();
    if (base == null) {
      return takeManual(request, schedule);
    }
    if (SeriesFolders.isNamedLikeContinuous(base) && new Archive(base.at("../..")).exists()) {
      throw new BackupException(
          base.store().place()
              + " belongs to a continuous backup, which will delete it; take a full backup");
    }
    return ReadMarker.during(execution, base, now(), () -> takeManual(request, schedule));
  }

  private BackupSummary takeManual(BackupRun.Request request, String schedule)
      throws IOException, InterruptedException {
    BackupDirectory target = request.to();
    Manifest manifest = new BackupRun(execution, request).run();
    SeriesFolders.keepManual(target);
    if (!schedule.isEmpty()) {
      protect(schedule, manifest);
    }
    record(target, manifest, manifest.timestamp(), Duration.ZERO);
    BackupDirectory base = request.base();
    if (base != null) {
      keepBase(base, target);
    }
    return BackupSummary.of(target, manifest, List.of(), warnings);
  }

  /// The base may be read-only, which must not fail a finished backup.
  private void keepBase(BackupDirectory base, BackupDirectory target) {
    try {
      SeriesFolders.keepBase(base, target);
    } catch (IOException e) {
      warnings.add(
          "warning: backup rotate may delete the base of this backup unless you create %s: %s"
              .formatted(base.store().show(BackupDirectory.KEEP), e.getMessage()));
    }
  }

  /// Takes the next backup of a series, and deletes expired ones.
  public BackupSummary rotate(Rotation rotation) throws IOException, InterruptedException {
    Series series = new Series(rotation.place());
    Next next = execution.once(NEXT, Next.class, () -> next(series, rotation));
    Manifest manifest;
    try {
      manifest = take(next, rotation);
    } catch (HalcyonException e) {
      if (next.base() == null || !(e.failure() instanceof Failure.OutOfRange)) {
        throw e;
      }
      warnings.add("taking a full backup, because " + e.getMessage());
      BackupRun.discard(execution);
      ReadMarker.remove(execution);
      execution.reset();
      next = new Next(next.location(), null);
      execution.remember(NEXT, next);
      manifest = take(next, rotation);
    }
    protect(rotation.place().store().place(), manifest);
    // By the cluster's time, so that a wrong local clock cannot cause deletions.
    Instant taken = Instant.ofEpochMilli(HlcTimestamp.millisOf(manifest.timestamp()));
    Retention.Outcome expiry = series.expire(rotation.keep(), taken);
    warnings.addAll(expiry.warnings());
    record(rotation.place(), manifest, new Archive(rotation.place()).oldest(), rotation.every());
    return BackupSummary.of(
        execution.root().at(next.location()), manifest, expiry.deleted(), warnings);
  }

  /// Returns how long it is until a recurring series needs its next backup; zero if it does now, or
  /// if the execution has begun one.
  public Duration untilDue(Rotation rotation) throws IOException {
    if (execution.recall(NEXT, Next.class) != null) {
      return Duration.ZERO;
    }
    BeginExportResponse cluster = describe(rotation);
    return new Series(rotation.place())
        .members().stream()
            .filter(member -> member.isOf(cluster.getClusterId(), scope(rotation, cluster)))
            .map(member -> Duration.between(now(), member.time().plus(rotation.every())))
            .reduce(Duration.ZERO, BinaryOperator.maxBy(Comparator.naturalOrder()));
  }

  private Next next(Series series, Rotation rotation) throws IOException {
    BeginExportResponse cluster = describe(rotation);
    new Archive(rotation.place()).requireOwn(cluster.getClusterId(), registry::wasRestored);
    BackupDirectory base =
        series.base(cluster.getClusterId(), scope(rotation, cluster), rotation.fullEvery(), now());
    return new Next(
        execution.locate(series.next(now())), base == null ? null : execution.locate(base));
  }

  private BeginExportResponse describe(Rotation rotation) {
    return execution
        .cluster()
        .begin(BeginExportRequest.newBuilder().setDatabase(rotation.database()).build());
  }

  /// The cluster spells a database's name as manifests do.
  private static Scope scope(Rotation rotation, BeginExportResponse cluster) {
    return new Scope(rotation.range(), cluster.getDatabase().getName());
  }

  private Manifest take(Next next, Rotation rotation) throws IOException, InterruptedException {
    BackupDirectory root = execution.root();
    String base = next.base();
    var request =
        new BackupRun.Request(
            root.at(next.location()),
            0,
            base == null ? null : root.at(base),
            rotation.range(),
            rotation.database());
    BackupRun run = new BackupRun(execution, request);
    return base == null ? run.run() : ReadMarker.during(execution, root.at(base), now(), run::run);
  }

  private static Instant now() {
    return Instant.ofEpochMilli(SystemClock.INSTANCE.millis());
  }

  private void protect(String schedule, Manifest manifest) {
    send(
        () -> registry.protect(schedule, manifest.timestamp()),
        "the history for the next incremental backup is not protected");
  }

  private void record(BackupDirectory place, Manifest newest, long oldest, Duration every) {
    var request =
        RecordBackupRequest.newBuilder()
            .setPlace(place.store().place())
            .setOldestTimestamp(oldest)
            .setTimestamp(newest.timestamp())
            .setPartial(newest.partial())
            .setIntervalMillis(every.toMillis())
            .build();
    send(() -> registry.record(request), "the cluster has not recorded this backup");
  }

  private void send(Runnable call, String consequence) {
    try {
      call.run();
    } catch (HalcyonException e) {
      warnings.add("warning: " + consequence + ": " + e.getMessage());
    }
  }
}
