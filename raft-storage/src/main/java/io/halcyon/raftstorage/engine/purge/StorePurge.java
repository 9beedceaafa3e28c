package io.halcyon.raftstorage.engine.purge;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.StoreProperties;
import io.halcyon.raftstorage.engine.rocks.ThreadCompactionFilter;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LevelMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.Status;

/// Drops the records of {@link DiscardedTokens} from one store's files, by compactions with a
/// filter. It reads each file once, and writes the remaining records once.
///
/// RocksDB installs each compaction atomically, and merges it with concurrent writes. The progress
/// is stored afterwards, so a crash at worst repeats steps.
///
/// One platform thread at a time calls {@link #step}. Failures are as for the store.
public final class StorePurge {
  /// The usual input of one step.
  public static final long STEP_BYTES = 256 << 20;

  /// The work between two offers to pause: a few milliseconds.
  private static final int SLICE_BYTES = 512 << 10;

  private final Database database;
  private final DiscardedTokens discarded;
  private final Runnable flush;
  private final long stepBytes;
  private final boolean filters;

  /// {@link DiscardedTokens.State#sequence} of the pass in progress; -1 before the first.
  private long passOf = -1;

  /// Files whose records are all newer than this sequence number need no purge.
  private long oldSequence;

  /// The picker for the family of the last step; null at the start of a family.
  private @Nullable CompactionPicker picker;

  /// @param flush makes all applied entries durable
  /// @param filters false if the platform lacks {@link ThreadCompactionFilter}; the records are
  ///   then deleted one by one
  public StorePurge(
      Database database,
      DiscardedTokens discarded,
      Runnable flush,
      long stepBytes,
      boolean filters) {
    this.database = database;
    this.discarded = discarded;
    this.flush = flush;
    this.stepBytes = stepBytes;
    this.filters = filters;
  }

  /// Purges the next few files. Returns false if nothing is left, or if it must wait for an old
  /// snapshot or another compaction.
  ///
  /// @param pause called every few milliseconds; may sleep briefly
  /// @throws HalcyonException with `Unavailable` if the disk lacks room for the step's output
  public boolean step(Runnable pause) {
    database.gate().enter();
    try {
      DiscardedTokens.State state = discarded.state();
      if (state.progress().tokens().isEmpty() || !begin(state)) {
        return false;
      }
      boolean advanced = filters ? compact(state, pause) : delete(state);
      if (discarded.unpurged().isEmpty()) {
        flush.run();
      }
      return advanced;
    } finally {
      database.gate().leave();
    }
  }

  /// Begins a pass unless one is in progress for this state. Returns false if it cannot yet.
  private boolean begin(DiscardedTokens.State state) {
    if (passOf != state.sequence()) {
      // A filter ignores snapshots, and the checksum of an earlier index includes the records.
      if (database.hasSnapshotBefore(state.sequence())) {
        return false;
      }
      oldSequence = database.rocks().getLatestSequenceNumber();
      // Otherwise a crash could return the store to an index at which it had the records.
      flush.run();
      passOf = state.sequence();
      picker = null;
    }
    return true;
  }

  private boolean compact(DiscardedTokens.State state, Runnable pause) {
    ColumnFamily family = state.progress().family();
    List<LevelMetaData> levels = levels(family);
    List<TableFile> files = files(levels);
    int lastLevel = levels.size() - 1;
    CompactionPicker current =
        picker == null ? new CompactionPicker(files, lastLevel, stepBytes) : picker;
    picker = current;
    CompactionPicker.Step step = current.pick(files, state.progress().key());
    if (!step.files().isEmpty()) {
      requireRoom(step.bytes());
      if (!run(family, step, new Filter(state, step.filtered(), pause))) {
        return false;
      }
      current.completed(step);
    }
    if (step.next() == null) {
      picker = null;
    }
    discarded.advance(state, step.next(), step.level() == lastLevel ? step.bytes() : 0);
    return true;
  }

  private boolean delete(DiscardedTokens.State state) {
    PurgeProgress progress = state.progress();
    byte[] next = discarded.deletePage(progress.tokens(), progress.family(), progress.key(), null);
    if (next == null && progress.family() == PurgedRecords.FAMILIES.getLast()) {
      database.compact();
    }
    discarded.advance(state, next, 0);
    return true;
  }

  private List<LevelMetaData> levels(ColumnFamily family) {
    return database.rocks().getColumnFamilyMetaData(database.handle(family)).levels();
  }

  private List<TableFile> files(List<LevelMetaData> levels) {
    List<TableFile> files = new ArrayList<>();
    for (LevelMetaData level : levels) {
      for (SstFileMetaData file : level.files()) {
        files.add(
            new TableFile(
                file.fileName(),
                level.level(),
                file.size(),
                file.numEntries(),
                file.smallestKey(),
                file.largestKey(),
                file.smallestSeqno() <= oldSequence));
      }
    }
    return files;
  }

  /// A compaction that fills the disk would stop the store's writes.
  private void requireRoom(long bytes) {
    try {
      long free = Files.getFileStore(database.directory()).getUsableSpace();
      if (free < bytes) {
        throw new HalcyonException(
            new Failure.Unavailable(
                "the purge of %s needs %d free bytes, and the disk has %d"
                    .formatted(database.directory(), bytes, free)));
      }
    } catch (IOException e) {
      throw new HalcyonException(
          new Failure.Unavailable("cannot measure the disk of " + database.directory() + ": " + e),
          e);
    }
  }

  /// Returns false if another compaction has taken one of the files.
  private boolean run(ColumnFamily family, CompactionPicker.Step step, Filter filter) {
    List<String> names = step.files().stream().map(TableFile::name).toList();
    try (Options usual = database.optionsOf(family);
        var options = new CompactionOptions()) {
      options
          .setCompression(CompressionType.DISABLE_COMPRESSION_OPTION) // as the family's options say
          .setMaxSubcompactions(1)
          .setOutputFileSizeLimit(
              step.fileBytesMax() == 0 ? usual.targetFileSizeBase() : step.fileBytesMax());
      var _ =
          ThreadCompactionFilter.run(
              filter, () -> database.compactFiles(family, names, step.level(), options));
      return true;
    } catch (RocksDBException e) {
      Status.Code code = e.getStatus() == null ? null : e.getStatus().getCode();
      if (code == Status.Code.Aborted
          || (code == Status.Code.InvalidArgument && !areUnchanged(family, step.files()))) {
        return false;
      }
      throw database.failure(e);
    }
  }

  private boolean areUnchanged(ColumnFamily family, List<TableFile> picked) {
    Map<String, Integer> levelOf =
        files(levels(family)).stream().collect(Collectors.toMap(TableFile::name, TableFile::level));
    return picked.stream().allMatch(file -> levelOf.getOrDefault(file.name(), -1) == file.level());
  }

  private final class Filter implements ThreadCompactionFilter.Decision {
    private final DiscardedTokens.State begun;
    private final boolean drops;
    private final Runnable pause;
    private long sliceBytes;

    Filter(DiscardedTokens.State begun, boolean drops, Runnable pause) {
      this.begun = begun;
      this.drops = drops;
      this.pause = pause;
    }

    @Override
    public boolean drops(byte[] key, int keyLength, byte[] head, long valueLength) {
      sliceBytes += PurgedRecords.RECORD_BYTES + keyLength + valueLength;
      if (sliceBytes >= SLICE_BYTES) {
        sliceBytes = 0;
        // The store's other compactions wait for this one, and its writes for them.
        if (database.property(StoreProperties.COMPACTION_PENDING) == 0) {
          pause.run();
        }
      }
      // Tokens may have returned since the step began. Added ones begin a new pass.
      DiscardedTokens.State now = discarded.state();
      return drops
          && now.sequence() == begun.sequence()
          && PurgedRecords.matches(
              now.progress().tokens(), begun.progress().family(), key, keyLength, head);
    }
  }
}
