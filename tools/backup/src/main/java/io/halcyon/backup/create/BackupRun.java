package io.halcyon.backup.create;

import com.google.protobuf.ByteString;
import io.halcyon.backup.BackupException;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.LeasedKeys;
import io.halcyon.backup.Watcher;
import io.halcyon.backup.format.BackupClaim;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.rpc.Exports;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.proto.v1.BeginExportRequest;
import io.halcyon.proto.v1.BeginExportResponse;
import io.halcyon.proto.v1.ExportRequest;
import io.halcyon.proto.v1.ExportResponse;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Takes one backup: it exports all shards at one timestamp, several at a time, each into its own
/// files. Memory is bounded by a few pages for each shard in progress. The target contains a backup
/// only after the run has succeeded.
///
/// If tokens move between shards meanwhile, the run resumes at the same timestamp from the key that
/// all shards have reached (docs/internals/mvcc-storage.md#garbage-collection).
///
/// Used by one thread.
public final class BackupRun {
  /// The parameters of a backup.
  ///
  /// @param to an empty location
  /// @param at packed timestamp; 0: now
  /// @param base the base of an incremental backup; null for a full backup
  /// @param range the keys to back up
  public record Request(
      BackupDirectory to, long at, @Nullable BackupDirectory base, KeyRange range) {}

  private static final int PAGE_BYTES = 2 << 20;
  private static final long FILE_BYTES = 64L << 20;

  /// The limit on consecutive ring changes without progress.
  private static final int FRUITLESS_MAX = 20;

  private final Exports cluster;
  private final Request request;
  private final Watcher watcher;
  private final BackupDirectory target;
  private final long fileBytes;

  public BackupRun(Exports cluster, Request request, Watcher watcher) {
    this(cluster, request, watcher, FILE_BYTES);
  }

  BackupRun(Exports cluster, Request request, Watcher watcher, long fileBytes) {
    this.cluster = cluster;
    this.request = request;
    this.watcher = watcher;
    this.target = request.to();
    this.fileBytes = fileBytes;
  }

  /// Takes the backup.
  ///
  /// @throws BackupException if the target is not empty, or the base is incompatible
  /// @throws HalcyonException if the cluster cannot deliver the data
  /// @throws IOException if a file cannot be written
  public Manifest run() throws IOException, InterruptedException {
    Manifest base = base();
    target.begin();
    BeginExportResponse plan = plan(request.at(), base);
    BackupClaim claim = BackupClaim.take(target);
    WrittenFiles files = new WrittenFiles(target);
    Manifest manifest;
    try {
      manifest = export(plan, base, files);
    } catch (IOException | HalcyonException | BackupException e) {
      if (files.all().isEmpty()) {
        release(claim, e);
      }
      throw e;
    }
    claim.requireHeld();
    target.finish(manifest);
    return manifest;
  }

  private static void release(BackupClaim claim, Exception failure) {
    try {
      claim.release();
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  private Manifest export(BeginExportResponse first, @Nullable Manifest base, WrittenFiles files)
      throws IOException, InterruptedException {
    BeginExportResponse plan = first;
    // A backup of all keys has the leases' own records, which a restore applies.
    LeasedKeys leased = request.range().hasSql() ? LeasedKeys.NONE : leasedKeys(plan);
    ByteString from = ByteString.copyFrom(request.range().start());
    for (int fruitless = 0; fruitless < FRUITLESS_MAX; ) {
      long before = files.records();
      Optional<ByteString> reached =
          new RingExport(cluster, files, leased, fileBytes)
              .run(
                  page(plan, base, from),
                  plan.getShardsList(),
                  records -> watcher.at(before + records, -1));
      if (reached.isEmpty()) {
        return manifest(plan, base, files.all());
      }
      fruitless = reached.get().equals(from) ? fruitless + 1 : 0;
      from = reached.get();
      files.keep(new KeyRange(request.range().start(), from.toByteArray()));
      plan = plan(plan.getAtTimestamp(), base);
    }
    throw tooManyMoves();
  }

  private static BackupException tooManyMoves() {
    return new BackupException(
        "rebalancing moves data faster than the backup can read it; retry after halcyon "
            + "admin rebalance pause");
  }

  private LeasedKeys leasedKeys(BeginExportResponse first) {
    BeginExportResponse plan = first;
    for (int attempt = 0; attempt < FRUITLESS_MAX; attempt++) {
      var leased = new LeasedKeys.Builder();
      ExportRequest page =
          page(plan, null, ByteString.copyFrom(LeasedKeys.RANGE.start())).toBuilder()
              .setEnd(ByteString.copyFrom(LeasedKeys.RANGE.end()))
              .build();
      if (plan.getShardsList().stream()
          .allMatch(shard -> readLeases(page.toBuilder().setShard(shard), leased))) {
        return leased.build();
      }
      plan = plan(plan.getAtTimestamp(), null);
    }
    throw tooManyMoves();
  }

  /// Returns false if the ring has changed.
  private boolean readLeases(ExportRequest.Builder next, LeasedKeys.Builder leased) {
    while (true) {
      ExportResponse page = cluster.export(next.build());
      for (var record = new RecordReader(page.getRecords().toByteArray()); record.next(); ) {
        leased.add(record);
      }
      if (page.getRingMoved() || page.getResume().isEmpty()) {
        return !page.getRingMoved();
      }
      next.setStart(page.getResume());
    }
  }

  private BeginExportResponse plan(long at, @Nullable Manifest base) {
    BeginExportResponse plan =
        cluster.begin(BeginExportRequest.newBuilder().setAtTimestamp(at).build());
    check(plan, base);
    return plan;
  }

  private ExportRequest page(BeginExportResponse plan, @Nullable Manifest base, ByteString from) {
    return ExportRequest.newBuilder()
        .setPlace(target.store().place())
        .setEpoch(plan.getEpoch())
        .setStart(from)
        .setEnd(ByteString.copyFrom(request.range().end()))
        .setAtTimestamp(plan.getAtTimestamp())
        .setSinceTimestamp(base == null ? 0 : base.timestamp())
        .setLimitBytes(PAGE_BYTES)
        .build();
  }

  private @Nullable Manifest base() throws IOException {
    BackupDirectory place = request.base();
    if (place == null) {
      return null;
    }
    Manifest base = place.manifest();
    if (!new KeyRange(base.start(), base.end()).covers(request.range())) {
      throw new BackupException(
          place.store().place() + " has fewer keys than are to be backed up; take a full backup");
    }
    return base;
  }

  private void check(BeginExportResponse plan, @Nullable Manifest base) {
    if (base == null || request.base() == null) {
      return;
    }
    String place = request.base().store().place();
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

  private Manifest manifest(
      BeginExportResponse plan, @Nullable Manifest base, List<DataFile> files) {
    return new Manifest(
        Manifest.FORMAT,
        "%016x%016x".formatted(Randomness.identity(), Randomness.identity()),
        plan.getClusterId(),
        Instant.ofEpochMilli(SystemClock.INSTANCE.millis()).toString(),
        plan.getAtTimestamp(),
        base == null ? null : new Manifest.Base(base.id(), location(), base.timestamp()),
        request.range().start(),
        request.range().end(),
        plan.getShardsCount(),
        files);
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
