package io.halcyon.backup.restore;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.CatalogKeys;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.LeasedKeys;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.parts.Execution;
import io.halcyon.backup.parts.TokenExports;
import io.halcyon.backup.rpc.Loads;
import io.halcyon.backup.series.ReadMarker;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.proto.v1.BeginExportRequest;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Restores a backup and its chain of bases into a cluster.
///
/// Nothing is written before every required file has been read and verified. Then the backups are
/// loaded oldest first, each in parts, followed by the log. Tables are written under invisible
/// storage ids and are published atomically at the end. Key-value pairs become visible as they are
/// written; an interrupted restore of them must be repeated with `overwrite`.
///
/// Used by one thread.
public final class RestoreRun {
  /// The parameters of a restore.
  ///
  /// @param from a continuous backup, or the newest backup of a chain
  /// @param at packed timestamp; 0: the latest
  /// @param range the keys to restore, if everything is selected
  /// @param overwrite whether key-value pairs may already exist
  public record Request(
      BackupDirectory from, long at, KeyRange range, Selection selection, boolean overwrite) {}

  /// The result of a restore.
  ///
  /// @param timestamp the packed timestamp of the restored data
  /// @param written the number of records written, including deletions
  /// @param notes sentences about what was skipped
  public record Result(long timestamp, long written, List<String> notes) {}

  /// The catalog and the leases, which are read before the files are verified.
  private static final KeyRange DESCRIPTIONS =
      new KeyRange(CatalogKeys.RANGE.start(), LeasedKeys.RANGE.end());

  private static final String WRITES_PAIRS = "writes pairs";
  private static final String LEASED = "leased keys";

  private final Execution<Loads> execution;
  private final Request request;

  public RestoreRun(Execution<Loads> execution, Request request) {
    this.execution = execution;
    this.request = request;
  }

  /// Returns whether an execution may have written key-value pairs, which a failure does not undo.
  public static boolean mayHaveWrittenPairs(Execution<?> execution) {
    return execution.recall(WRITES_PAIRS, Boolean.class) != null;
  }

  /// Returns the storage ids under which an execution loads tables.
  public static Collection<Integer> shadowIds(Execution<?> execution) {
    return Tables.allocatedBy(execution);
  }

  /// Runs the restore, or continues the one that the execution has begun.
  ///
  /// @throws BackupException if the backup is damaged, or the cluster is not empty; nothing was
  ///   written
  /// @throws io.halcyon.core.failure.HalcyonException if the cluster failed, or cannot accept the
  ///   tables; key-value pairs may have been written, but no table
  public Result run() throws IOException, InterruptedException {
    return run(_ -> {});
  }

  /// @param publishing gets the result just before the tables appear
  public Result run(Consumer<Result> publishing) throws IOException, InterruptedException {
    RestorePoint.Stored chosen = execution.once("restore", RestorePoint.Stored.class, this::choose);
    return ReadMarker.during(
        execution,
        execution.root().at(chosen.backup()),
        Instant.ofEpochMilli(SystemClock.INSTANCE.millis()),
        () -> restore(chosen.open(execution.root()), publishing));
  }

  private Result restore(RestorePoint point, Consumer<Result> publishing)
      throws IOException, InterruptedException {
    Manifest newest = point.chain().newest();
    KeyRange pairs = pairs(newest);
    LeasedKeys leased =
        pairs.isEmpty()
            ? LeasedKeys.NONE
            : execution.once(LEASED, LeasedKeys.class, point::leasedKeys);
    if (!range(newest).hasSql()) {
      load(point, new RestoreFilter(pairs, leased, new TreeMap<>()));
      return new Result(point.timestamp(), execution.records(), List.of());
    }
    Selection selection = selection(newest);
    try (Tables tables = beginTables(point, selection)) {
      requireRows(newest.database(), selection, tables.numbers().keySet());
      load(point, new RestoreFilter(pairs, leased, new TreeMap<>(tables.numbers())));
      List<String> notes = new ArrayList<>(tables.notes());
      if (!selection.equals(request.selection())) {
        notes.add("the backup has only the database " + selection.database());
      }
      Result result = new Result(point.timestamp(), execution.records(), notes);
      publishing.accept(result);
      tables.finish();
      return result;
    }
  }

  private Tables beginTables(RestorePoint point, Selection selection)
      throws IOException, InterruptedException {
    Manifest newest = point.chain().newest();
    try {
      return new Tables(
          execution, point.catalog(), selection, selection.isAll() ? newest.clusterId() : "");
    } catch (HalcyonException e) {
      Manifest.Database held = newest.database();
      if (held == null
          || !(e.failure() instanceof Failure.Invalid)
          || selection.tables().stream().allMatch(name -> name.startsWith(held.name() + "."))) {
        throw e;
      }
      throw new BackupException(
          e.getMessage() + "; the backup has only the database " + held.name(), e);
    }
  }

  private RestorePoint.Stored choose() throws IOException, InterruptedException {
    RestorePoint point = RestorePoint.of(request.from(), request.at());
    Manifest newest = point.chain().newest();
    KeyRange held = new KeyRange(newest.start(), newest.end());
    boolean chosen = !request.selection().isAll();
    if (chosen ? !held.hasSql() : !request.range().isAll() && !held.covers(request.range())) {
      throw new BackupException("the backup does not have all keys that are to be restored");
    }
    if (execution.isResumable()) {
      requireWithinRoot(point.chain());
    }
    if (!request.overwrite()) {
      TargetCheck.requireNone(execution.cluster(), pairs(newest));
    }
    return point.stored(execution);
  }

  /// A manifest must not lead a job out of its destination.
  private void requireWithinRoot(Chain chain) {
    for (Chain.Link link : chain.links()) {
      if (execution.locate(link.directory()).matches("(\\.\\.(/|$)|/|s3://).*")) {
        throw new BackupException(
            "the base backup %s is outside the destination"
                .formatted(link.directory().store().place()));
      }
    }
  }

  /// A backup of a prefix leaves the rest of the cluster alone.
  private KeyRange range(Manifest newest) {
    return request.range().isAll() ? new KeyRange(newest.start(), newest.end()) : request.range();
  }

  private KeyRange pairs(Manifest newest) {
    return request.selection().isAll() && newest.database() == null
        ? range(newest).pairs()
        : KeyRange.NONE;
  }

  /// A backup of one database restores that database. A trial needs its roles too, and therefore
  /// restores the whole catalog.
  private Selection selection(Manifest newest) {
    Manifest.Database database = newest.database();
    return database != null && request.selection().equals(Selection.ALL)
        ? new Selection(List.of(), database.name(), "")
        : request.selection();
  }

  /// A backup of 0.5.0 has the definitions of other databases, without their rows.
  private static void requireRows(
      Manifest.@Nullable Database held, Selection selection, Set<Integer> storageIds) {
    if (held != null
        && !selection.isAll()
        && !Set.copyOf(held.storageIds()).containsAll(storageIds)) {
      throw new BackupException("the backup has only the database " + held.name());
    }
  }

  /// @param point a restore point whose log has been verified
  private void load(RestorePoint point, RestoreFilter filter)
      throws IOException, InterruptedException {
    List<Chain.Link> links = point.chain().links();
    VerifyTask.verify(
        execution,
        point.chain(),
        file -> filter.mayMatch(file) || DESCRIPTIONS.meets(file.firstKey(), file.lastKey()));
    if (!filter.pairs().isEmpty()) {
      var _ = execution.once(WRITES_PAIRS, Boolean.class, () -> true);
    }
    // A later backup's record for a key replaces an earlier backup's.
    for (Chain.Link link : links) {
      boolean full = link.manifest().base() == null;
      SelectedFiles selected = SelectedFiles.of(execution, link, filter::mayMatch);
      List<DataFile> files = selected.in(link.manifest());
      execution.run(
          new LoadTask(selected, full, filter),
          SelectedFiles.slices(files, execution),
          files.stream().mapToLong(DataFile::records).sum());
      if (full && execution.isResumable()) {
        // A former owner's batch takes no locks, and must not be applied after a newer value.
        Loads cluster = execution.cluster();
        new TokenExports(cluster)
            .awaitResolved(cluster.begin(BeginExportRequest.getDefaultInstance()));
      }
    }
    if (!point.log().segments().isEmpty()) {
      ReplayTask.replay(execution, point.log(), filter);
    }
  }
}
