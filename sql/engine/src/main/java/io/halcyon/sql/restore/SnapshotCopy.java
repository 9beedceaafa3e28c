package io.halcyon.sql.restore;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.ErasureFloor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobProgress;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.engine.job.RunningJob;
import io.halcyon.sql.engine.schemachange.BackfillThrottle;
import io.halcyon.sql.engine.schemachange.DatabaseCopy;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.table.backfill.StorageCopy;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Copies a template as of one snapshot to shadow storage, and publishes it in the commit that ends
/// the job (docs/internals/database-copies.md). The snapshot stays open throughout, which protects
/// its history. Owned by the job's thread.
final class SnapshotCopy {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration RENEWAL_INTERVAL = Duration.ofMinutes(1);
  private static final int CONFLICTS_MAX = 30;
  private static final int SEQUENCES_PER_READ = 500;

  /// A smaller copy does not ask the nodes for their disk space.
  private static final long CHECKED_BYTES_MIN = 16 << 20;

  /// The tables of a smaller copy are not analyzed if the template's were not.
  private static final int ANALYZED_KEYS_MIN = 1_000;

  private final DatabaseCopyRunner engine;
  private final Storage storage;
  private final RunningJob<DatabaseCopy> job;
  private final StorageTransaction snapshot;
  private final long timestamp;
  private final TemplateCopy template;
  private final Map<Integer, Integer> storageIds = new HashMap<>();
  private JobProgress progress;
  private boolean resumed;
  private long keepAliveDueNanos;
  private long renewalDueNanos;

  /// Signals that the copy can no longer be published, although one of a later snapshot may be.
  static final class Outdated extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Outdated(String reason) {
      super(reason, null, false, false);
    }

    String reason() {
      return Objects.requireNonNull(getMessage());
    }
  }

  private SnapshotCopy(
      DatabaseCopyRunner engine,
      RunningJob<DatabaseCopy> job,
      StorageTransaction snapshot,
      long timestamp,
      TemplateCopy template) {
    this.engine = engine;
    this.storage = engine.storage();
    this.job = job;
    this.snapshot = snapshot;
    this.timestamp = timestamp;
    this.template = template;
    this.progress = job.progress();
    this.keepAliveDueNanos = nanos() + KEEP_ALIVE_INTERVAL.toNanos();
  }

  /// Runs a job from its checkpoint, and returns when it has succeeded.
  ///
  /// @throws Outdated if the job must start over
  /// @throws HalcyonException with `OutOfRange` likewise
  static void run(DatabaseCopyRunner engine, RunningJob<DatabaseCopy> job) {
    long timestamp = CopyCheckpoint.of(job).timestamp();
    StorageTransaction snapshot =
        timestamp == 0
            ? engine.storage().begin(TransactionMode.READ_ONLY_SNAPSHOT)
            : engine.storage().beginAt(timestamp);
    try {
      CatalogSnapshot catalog = engine.catalogs().snapshot(snapshot);
      DatabaseCopy wanted = job.specification();
      if (catalog.find(wanted.template()) == null) {
        throw new SqlError(SqlState.INVALID_CATALOG_NAME, "the template database was dropped");
      }
      var _ = wanted.authorizeIn(catalog);
      var template = new TemplateCopy(catalog.in(wanted.template()), wanted.created());
      if (timestamp == 0) {
        new SnapshotCopy(engine, job, snapshot, snapshot.readTimestamp(), template).start();
      } else {
        new SnapshotCopy(engine, job, snapshot, timestamp, template).resume();
      }
    } finally {
      snapshot.rollback();
    }
  }

  private void start() {
    int restarts = checkpoint().restarts();
    save(transaction -> {
      var allocated = StorageIdAllocator.allocateShadows(transaction, template.locations());
      storageIds.putAll(allocated);
      return progress.withCheckpoint(
          new CopyCheckpoint(timestamp, List.copyOf(allocated.values()), 0, restarts));
    });
    renewalDueNanos = nanos() + RENEWAL_INTERVAL.toNanos();
    copyKeys();
    publish();
  }

  /// An earlier attempt, also one of this owner, may still have writes in flight. They repeat what
  /// this attempt writes, but must not overwrite a row of the published database.
  private void resume() {
    resumed = true;
    long earlierWritesUntil = job.leasedUntil();
    Iterator<Integer> shadowIds = checkpoint().shadowIds().iterator();
    template.locations().keySet().forEach(id -> storageIds.put(id, shadowIds.next()));
    renewShadowIds();
    copyKeys();
    while (engine.catalogs().now() <= earlierWritesUntil) {
      sleep(KEEP_ALIVE_INTERVAL);
    }
    StorageCopy.awaitLoads(storage, checkpoint().shadowIds(), this::heartbeat);
    publish();
  }

  private void copyKeys() {
    List<TableDescriptor> tables = template.tables();
    if (!tables.isEmpty()) {
      copyTables(tables);
    }
    try (KeyLoad load = storage.load(job::leasedUntil)) {
      for (List<SequenceDescriptor> some :
          template.sequences().stream()
              .gather(Gatherers.windowFixed(SEQUENCES_PER_READ))
              .toList()) {
        heartbeat();
        engine.sequences().copyPositions(some, snapshot, this::shadowOf, load);
      }
      load.finish();
    }
  }

  private void copyTables(List<TableDescriptor> tables) {
    var throttle =
        BackfillThrottle.of(
            job.job().asker().session().services().settings(), job.lease().run().setbacks());
    KeyLoad load = storage.load(job::leasedUntil);
    if (throttle.isLimited()) {
      load.expectShortRuns();
    }
    try (var copy =
        new StorageCopy(
            storage,
            tables,
            this::shadowOf,
            load,
            engine.memory(),
            job::leasedUntil,
            this::heartbeat)) {
      byte[] next =
          checkpoint().cursorAt() == 0
              ? copy.source().start()
              : storage
                  .readSnapshot(now -> Optional.ofNullable(checkpoint().cursor(now)))
                  .orElseThrow(SnapshotCopy::expired);
      while (next != null) {
        awaitRunning();
        long since = nanos();
        long keysBefore = progress.rows();
        next = copyRun(copy, next, throttle);
        if (next != null) {
          saveCursor(copy.targetOf(next), next, tables);
          sleep(
              throttle.pauseAfter(progress.rows() - keysBefore, Duration.ofNanos(nanos() - since)));
        }
      }
    }
  }

  /// Returns the first key of the next run; null after the last.
  private byte @Nullable [] copyRun(StorageCopy copy, byte[] from, BackfillThrottle throttle) {
    long since = nanos();
    long keysBefore = copy.keysRead();
    long bytesBefore = copy.bytesRead();
    byte[] next =
        copy.readRun(
            snapshot,
            from,
            throttle.pageRows(),
            // The keys come in order, so a long run would gain nothing.
            () ->
                copy.isFull()
                    || job.isPaused()
                    || throttle.endsRun(
                        copy.keysRead() - keysBefore, Duration.ofNanos(nanos() - since), false),
            _ -> heartbeat());
    JobProgress reached =
        progress.withCounts(
            progress.rows() + copy.keysRead() - keysBefore,
            progress.bytes() + copy.bytesRead() - bytesBefore);
    if (reached.bytes() >= CHECKED_BYTES_MIN) {
      storage.placement().checkDiskSpace(Set.copyOf(template.locations().values()));
    }
    copy.writeRun(snapshot, this::heartbeat);
    progress = reached;
    return next;
  }

  private void saveCursor(int shadowId, byte[] next, List<TableDescriptor> tables) {
    long expected = 0;
    for (TableDescriptor table : tables) {
      TableStatistics known = engine.statistics().of(table.id());
      expected += known == null || table.partitioned() ? 0 : known.rows() * table.indexes().size();
    }
    // Statistics may be stale or missing.
    Double fraction =
        expected == 0 ? null : Math.min(0.99, (double) progress.rows() / (double) expected);
    save(transaction ->
        progress
            .withFraction(fraction)
            .withCheckpoint(checkpoint().moveCursor(transaction, shadowId, next)));
  }

  private void publish() {
    TemplateCopy.Loaded loaded = template.inspect(storage, snapshot, storageIds, this::heartbeat);
    for (int conflicts = 1; ; conflicts++) {
      awaitRunning();
      try {
        List<TableDescriptor> unanalyzed =
            engine.changer().changeCatalog(transaction -> write(transaction, loaded));
        if (progress.rows() >= ANALYZED_KEYS_MIN) {
          engine.analyzeSoon().accept(Lists.map(unanalyzed, TableDescriptor::id));
        }
        break;
      } catch (HalcyonException e) {
        if (!e.failure().isConflict() || conflicts == CONFLICTS_MAX) {
          throw e;
        }
        sleep(POLL_INTERVAL.multipliedBy(conflicts - 1));
      }
    }
    if (loaded.hasStatistics()) {
      engine.statistics().read();
    }
  }

  private List<TableDescriptor> write(StorageTransaction transaction, TemplateCopy.Loaded loaded) {
    // Concurrent copies queue here instead of aborting each other.
    var _ = CatalogStore.lockVersion(transaction);
    CatalogSnapshot current = engine.catalogs().snapshot(transaction);
    if (job.lease().readOwnedJob(transaction).state() == Job.State.PAUSED) {
      throw new RunningJob.Stopped();
    }
    job.succeedIn(transaction, JobProgress.NONE.withCounts(progress.rows(), progress.bytes()));
    RoleDescriptor owner = job.specification().authorizeIn(current);
    requireNoErasure(transaction);
    if (!template.fits(current)) {
      throw new Outdated("a role or a tablespace that the template used was dropped");
    }
    if (!StorageIdAllocator.publishAll(transaction, storageIds.values())) {
      throw expired();
    }
    if (resumed) {
      checkpoint().removeAllCursors(transaction);
    } else {
      checkpoint().removeCursor(transaction);
    }
    return loaded.write(transaction, current, owner, storage.clusterVersion());
  }

  /// Stores the progress that a transaction returns.
  private void save(Function<StorageTransaction, JobProgress> work) {
    job.saveProgressWith(transaction -> {
      requireNoErasure(transaction);
      return work.apply(transaction);
    });
    progress = job.progress();
  }

  private void requireNoErasure(StorageReads transaction) {
    if (!ErasureFloor.DATABASE_COPIES.allows(transaction, timestamp)) {
      throw new Outdated("an erasure removed data from the template");
    }
  }

  private void renewShadowIds() {
    // The counts of the current run are stored only with its cursor.
    job.saveProgressWith(transaction -> {
      requireNoErasure(transaction);
      if (!StorageIdAllocator.renewAll(transaction, storageIds.values())) {
        throw expired();
      }
      return job.progress();
    });
    renewalDueNanos = nanos() + RENEWAL_INTERVAL.toNanos();
  }

  private static Outdated expired() {
    return new Outdated("no router ran it for too long");
  }

  /// Keeps the snapshot and the shadow ids alive.
  ///
  /// @throws RunningJob.Stopped if the job is canceled or lost
  private void heartbeat() {
    if (job.mustStop()) {
      throw new RunningJob.Stopped();
    }
    long now = nanos();
    if (now - keepAliveDueNanos >= 0) {
      snapshot.keepAlive();
      keepAliveDueNanos = now + KEEP_ALIVE_INTERVAL.toNanos();
    }
    if (now - renewalDueNanos >= 0) {
      renewShadowIds();
    }
  }

  private void awaitRunning() {
    for (heartbeat(); job.isPaused(); sleep(POLL_INTERVAL)) {
      job.lease().forgetSetbacks();
    }
  }

  private void sleep(Duration time) {
    for (Duration left = time; left.isPositive(); left = left.minus(POLL_INTERVAL)) {
      job.sleep(POLL_INTERVAL);
      heartbeat();
    }
  }

  private CopyCheckpoint checkpoint() {
    return CopyCheckpoint.of(job);
  }

  private int shadowOf(int storageId) {
    return Objects.requireNonNull(storageIds.get(storageId));
  }

  private long nanos() {
    return engine.clock().monotonicNanos();
  }
}
