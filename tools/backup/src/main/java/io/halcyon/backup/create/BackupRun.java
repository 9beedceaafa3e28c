package io.halcyon.backup.create;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.CatalogKeys;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.LeasedKeys;
import io.halcyon.backup.format.BackupClaim;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.parts.Execution;
import io.halcyon.backup.parts.Part;
import io.halcyon.backup.parts.TokenExports;
import io.halcyon.backup.rpc.Exports;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes one backup: it exports all tokens at one timestamp, in one part for each shard. Memory is
/// bounded by a few pages for each part in progress. The target contains a backup only after the
/// run has succeeded.
///
/// Used by one thread.
public final class BackupRun {
  /// The parameters of a backup.
  ///
  /// @param to an empty location
  /// @param at packed timestamp; 0: now
  /// @param base the base of an incremental backup; null for a full backup
  /// @param range the keys to back up
  /// @param database the only database to back up, named as in SQL; empty for all
  public record Request(
      BackupDirectory to,
      long at,
      @Nullable BackupDirectory base,
      KeyRange range,
      String database) {}

  private static final Logger log = LoggerFactory.getLogger(BackupRun.class);
  private static final long FILE_BYTES = 64L << 20;
  private static final String PLAN = "backup";
  private static final String CLAIMED = "backup claim";
  private static final String END = "backup end";

  /// @param manifest without files and completion time
  private record Plan(Manifest manifest, ExportTask export) {}

  /// @param sealed the manifest's file if it is encrypted, because each encryption gives other
  ///   bytes
  private record End(String time, byte[] sealed) {}

  private final Execution<? extends Exports> execution;
  private final Request request;
  private final BackupDirectory target;
  private final long fileBytes;

  public BackupRun(Execution<? extends Exports> execution, Request request) {
    this(execution, request, FILE_BYTES);
  }

  BackupRun(Execution<? extends Exports> execution, Request request, long fileBytes) {
    this.execution = execution;
    this.request = request;
    this.target = request.to();
    this.fileBytes = fileBytes;
  }

  /// Takes the backup, or continues the one that the execution has begun.
  ///
  /// @throws BackupException if the target is not empty, or the base is incompatible
  /// @throws HalcyonException if the cluster cannot deliver the data
  /// @throws IOException if a file cannot be written
  public Manifest run() throws IOException, InterruptedException {
    Plan plan = execution.once(PLAN, Plan.class, this::plan);
    // A claim is taken only once, because a location that has lost it has lost files too.
    long id = plan.export().claim();
    var _ = execution.once(CLAIMED, Boolean.class, () -> BackupClaim.take(target, id).isHeld());
    BackupClaim claim = new BackupClaim(target, id);
    claim.requireHeld();
    if (execution.recall(END, End.class) == null) {
      try {
        export(plan);
      } catch (IOException | HalcyonException | BackupException e) {
        if (!execution.isResumable() && execution.files().isEmpty()) {
          release(claim, e);
        }
        throw e;
      }
    }
    claim.requireHeld();
    return finish(execution, plan);
  }

  private static void release(BackupClaim claim, Exception failure) {
    try {
      claim.release();
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  private void export(Plan plan) throws IOException, InterruptedException {
    Manifest manifest = plan.manifest();
    long oldest = manifest.base() == null ? manifest.timestamp() : manifest.since();
    execution.protect(oldest);
    byte[] start = plan.export().ranges().getFirst().keys().start();
    List<Part.Tokens> parts =
        new TokenExports(execution.cluster())
            .confirmedParts(begin(manifest.timestamp(), ""), start, target.store().place());
    execution.run(plan.export(), parts, 0);
    // Fails if the protection has ended meanwhile; a dropped tablespace may then have been skipped.
    execution.protect(oldest);
  }

  /// Every owner of a job writes the same bytes, so a former one cannot damage the backup.
  private static Manifest finish(Execution<?> execution, Plan plan)
      throws IOException, InterruptedException {
    BackupDirectory target = execution.root().at(plan.export().location());
    List<DataFile> files = new ArrayList<>(execution.files());
    files.sort(
        Comparator.comparingInt(DataFile::shard)
            .thenComparing(DataFile::firstKey, Arrays::compareUnsigned));
    End end =
        execution.once(
            END,
            End.class,
            () -> {
              String now = Instant.ofEpochMilli(SystemClock.INSTANCE.millis()).toString();
              Manifest whole = plan.manifest().finished(now, files);
              return new End(now, target.isEncrypted() ? target.encode(whole) : new byte[0]);
            });
    Manifest manifest = plan.manifest().finished(end.time(), files);
    List<String> damage = execution.isResumable() ? target.damage(manifest) : List.of();
    if (!damage.isEmpty()) {
      throw new IOException(damage.getFirst());
    }
    target.finish(target.isEncrypted() ? end.sealed() : target.encode(manifest));
    if (execution.isResumable()) {
      removeUnlisted(target, manifest);
    }
    return manifest;
  }

  /// A backup needs no permission to delete.
  private static void removeUnlisted(BackupDirectory target, Manifest manifest) {
    try {
      target.removeUnlisted(manifest);
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("problem", e.getMessage())
          .log("the files of interrupted parts stay in a finished backup");
    }
  }

  /// Deletes the backup that an execution has begun. If all its data has been written, it is
  /// completed instead, because a former owner of the job may be writing its manifest.
  public static void discard(Execution<?> execution) throws IOException, InterruptedException {
    execution.stopParts();
    Plan plan = execution.recall(PLAN, Plan.class);
    if (plan == null) {
      return;
    }
    BackupDirectory target = execution.root().at(plan.export().location());
    BackupClaim claim = new BackupClaim(target, plan.export().claim());
    if (claim.isHeld() && !target.isBackup() && execution.recall(END, End.class) != null) {
      try {
        var _ = finish(execution, plan);
      } catch (IOException e) {
        log.atInfo().addKeyValue("problem", e.getMessage()).log("a backup cannot be completed");
      }
    }
    claim.discardUnfinished();
  }

  private Plan plan() throws IOException, InterruptedException {
    Manifest base = base();
    target.begin();
    BeginExportResponse now = begin(request.at(), request.database());
    Manifest.Database database = database(now);
    check(now, base, database);
    // A backup of all keys has the leases' own records, which a restore applies.
    LeasedKeys.Builder leases = request.range().hasSql() ? new LeasedKeys.Builder() : leases(now);
    if (base != null && leases.hasRenewed(request.range(), base.timestamp())) {
      // An incremental backup would leave such a pair with the base's deadline.
      base = null;
    }
    KeyRange range = database == null ? request.range() : KeyRange.SQL;
    var manifest =
        new Manifest(
            Manifest.FORMAT,
            "%016x%016x".formatted(Randomness.identity(), Randomness.identity()),
            now.getClusterId(),
            "",
            now.getAtTimestamp(),
            base == null ? null : new Manifest.Base(base.id(), location(), base.timestamp()),
            range.start(),
            range.end(),
            now.getShardsCount(),
            List.of(),
            database);
    List<ExportTask.Range> ranges =
        database == null
            ? List.of(new ExportTask.Range(range, manifest.since()))
            : ranges(database, base);
    return new Plan(
        manifest,
        new ExportTask(
            execution.locate(target),
            Randomness.identity(),
            now.getAtTimestamp(),
            ranges,
            now.getDatabase().getObjectIdsList(),
            leases.build(),
            fileBytes));
  }

  private Manifest.@Nullable Database database(BeginExportResponse now) {
    if (request.database().isEmpty()) {
      return null;
    }
    if (!now.hasDatabase()) {
      throw new BackupException("a router is too old for --database; upgrade all routers");
    }
    return new Manifest.Database(
        now.getDatabase().getName(),
        now.getDatabase().getStorageIdsList(),
        now.getDatabase().getObjectIdsCount() > 0);
  }

  /// A storage id that the base lacks is exported in full: it may have been filled before the base,
  /// and published after it. So is the database's own catalog, because another database may have
  /// had its name in the base.
  private static List<ExportTask.Range> ranges(
      Manifest.Database database, @Nullable Manifest base) {
    long since = base == null ? 0 : base.timestamp();
    Manifest.Database before = base == null ? null : base.database();
    Set<Integer> known = Set.copyOf((before == null ? database : before).storageIds());
    List<ExportTask.Range> ranges = new ArrayList<>();
    ranges.add(new ExportTask.Range(CatalogKeys.RANGE, database.ownCatalog() ? 0 : since));
    for (int id : database.storageIds()) {
      var next = new ExportTask.Range(KeyRange.storage(id), known.contains(id) ? since : 0);
      ExportTask.Range last = ranges.getLast();
      if (last.since() == next.since() && Arrays.equals(last.keys().end(), next.keys().start())) {
        KeyRange both = new KeyRange(ranges.removeLast().keys().start(), next.keys().end());
        next = new ExportTask.Range(both, next.since());
      }
      ranges.add(next);
    }
    return ranges;
  }

  private LeasedKeys.Builder leases(BeginExportResponse now)
      throws IOException, InterruptedException {
    var leased = new LeasedKeys.Builder();
    new TokenExports(execution.cluster())
        .forEachPage(
            now,
            TokenExports.request(LeasedKeys.RANGE, now.getAtTimestamp())
                .setPlace(target.store().place())
                .build(),
            page -> {
              synchronized (leased) {
                for (var record = new RecordReader(page.records()); record.next(); ) {
                  leased.add(record);
                }
              }
            });
    return leased;
  }

  private BeginExportResponse begin(long at, String database) {
    return execution
        .cluster()
        .begin(BeginExportRequest.newBuilder().setAtTimestamp(at).setDatabase(database).build());
  }

  private @Nullable Manifest base() throws IOException {
    BackupDirectory place = request.base();
    return place == null ? null : place.manifest();
  }

  private void check(
      BeginExportResponse plan, @Nullable Manifest base, Manifest.@Nullable Database database) {
    if (base == null || request.base() == null) {
      return;
    }
    String place = request.base().store().place();
    Manifest.Database held = base.database();
    KeyRange range = database == null ? request.range() : KeyRange.SQL;
    if (!new KeyRange(base.start(), base.end()).covers(range)
        || (held != null && (database == null || !held.name().equals(database.name())))) {
      throw new BackupException(
          place + " has fewer keys than are to be backed up; take a full backup");
    }
    if (!base.clusterId().equals(plan.getClusterId())) {
      throw new BackupException(
          place + " is a backup of another cluster (" + base.clusterId() + "); take a full backup");
    }
    if (base.timestamp() >= plan.getAtTimestamp()) {
      throw new BackupException(
          place
              + " is of "
              + base.moment()
              + ", which is not before "
              + new HlcTimestamp(plan.getAtTimestamp()));
    }
  }

  /// Returns the base's location relative to the new backup, so that both can be moved together.
  private String location() {
    BackupDirectory place = request.base();
    if (place == null) {
      throw new IllegalStateException("a full backup has no base");
    }
    return target.store().locate(place.store());
  }
}
