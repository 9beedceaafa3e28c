package io.halcyon.raftstorage.engine.ingest;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.rocks.BatchBuffer;
import io.halcyon.raftstorage.engine.rocks.BatchRecord;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/// Moves the rows that a write batch appends to an index out of the batch, and links them into the
/// store as an SST file. The content is the same either way, so each replica decides independently.
///
/// A flushed memtable spans all tables that were written, so compactions rewrite it several times
/// before its rows are apart from the others. A file of one run enters the lowest level at once in
/// which no file spans its range. If that is level 0, a few small files would start a compaction
/// each time, so the index uses the memtable for a while.
///
/// A *run* is a sequence of puts with ascending keys of one index, in a range that has no keys yet.
/// It supersedes no version, so it needs no record of the batch to be valid. Like any linked file
/// it is durable before the applied index is; {@link SstIngester} explains why that is safe. It is
/// also readable before the rest of its batch, which is why only SQL keys qualify: until the entry
/// is applied, their readers see the intent or wait for the write.
///
/// Used by the apply thread.
public final class AppendedRuns {
  /// A run needs this many bytes or this many records to be worth the three syncs of a file.
  static final int BYTES_MIN = 256 << 10;

  static final int RECORDS_MIN = 1000;

  private static final String FILE_NAME = "appended.partial";

  /// How many runs of an index go through the memtable after a file of it was not placed well.
  static final int PAUSE_RUNS = 128;

  private static final int PAUSED_INDEXES_MAX = 256;

  private final Database database;
  private final Map<ByteBuffer, Integer> skipsLeft = new HashMap<>();
  private final LongAdder linkedBytes = new LongAdder();

  public AppendedRuns(Database database) {
    this.database = database;
  }

  /// Returns the size of the files linked so far. Any thread may call this.
  public long linkedBytes() {
    return linkedBytes.sum();
  }

  /// Returns whether a batch is large enough to have a run. Costs nothing.
  public static boolean mayBeIn(BatchBuffer batch) {
    return isWorthAFile(batch.count(), batch.bytes());
  }

  private static boolean isWorthAFile(int records, long bytes) {
    return records >= RECORDS_MIN || bytes >= BYTES_MIN;
  }

  /// Links the runs of a batch and removes their records from it.
  ///
  /// @param beforeLink called before each file is linked; must leave the batch alone
  public void link(BatchBuffer batch, Runnable beforeLink) {
    List<BatchRecord> records = batch.records(ColumnFamily.NEWEST);
    List<BatchRecord> linked = new ArrayList<>();
    for (int from = 0, to; from < records.size(); from = to) {
      to = from + 1;
      while (to < records.size() && continues(records.get(to - 1), records.get(to))) {
        to++;
      }
      List<BatchRecord> run = records.subList(from, to);
      if (isLarge(run) && isAlone(run, records) && tryLink(run, beforeLink)) {
        linked.addAll(run);
      }
    }
    batch.remove(linked);
  }

  private static boolean isSqlPut(BatchRecord record) {
    return record.kind() == BatchRecord.Kind.PUT
        && record.keyLength() >= StoredKey.SQL_PREFIX_BYTES
        && record.buffer()[record.keyAt()] == StoredKey.SQL;
  }

  private static boolean continues(BatchRecord previous, BatchRecord next) {
    return isSqlPut(previous)
        && isSqlPut(next)
        && previous.sharesKeyPrefix(next, StoredKey.SQL_PREFIX_BYTES)
        && previous.compareKey(next) < 0;
  }

  private static boolean isLarge(List<BatchRecord> run) {
    long bytes = 0;
    for (BatchRecord record : run) {
      bytes += record.keyLength() + record.valueLength();
    }
    return isSqlPut(run.getFirst()) && isWorthAFile(run.size(), bytes);
  }

  /// Returns whether no other record of the batch writes in the run's range. The batch is written
  /// after the file, so an earlier record of the same key would win.
  private static boolean isAlone(List<BatchRecord> run, List<BatchRecord> all) {
    int inside = 0;
    for (BatchRecord record : all) {
      if (record.kind() == BatchRecord.Kind.DELETE_RANGE) {
        return false;
      }
      if (run.getFirst().compareKey(record) <= 0 && record.compareKey(run.getLast()) <= 0) {
        inside++;
      }
    }
    return inside == run.size();
  }

  private boolean tryLink(List<BatchRecord> run, Runnable beforeLink) {
    Path directory = StagedFiles.directoryOf(database.directory());
    Path file = directory.resolve(FILE_NAME);
    var index = ByteBuffer.wrap(run.getFirst().key(), 0, StoredKey.SQL_PREFIX_BYTES);
    try {
      int level0Files = SstIngester.level0Files(database);
      if (level0Files >= SstIngester.LEVEL_0_FILES_MAX || skips(index) || !isVacant(run)) {
        return false;
      }
      beforeLink.run();
      DurableFiles.createDirectories(directory);
      try {
        SstBuilder.write(database, run, file);
        long bytes = Files.size(file);
        boolean linked = SstIngester.link(database, file);
        linkedBytes.add(linked ? bytes : 0);
        if (!linked || isHeldInLevel0(run, level0Files)) {
          pause(index);
        }
        return linked;
      } finally {
        Files.deleteIfExists(file);
      }
    } catch (RocksDBException e) {
      throw database.fatal(e);
    } catch (IOException e) {
      throw new HalcyonException(new Failure.Unavailable("cannot link " + file + ": " + e), e);
    }
  }

  /// Returns whether the run's file entered level 0 because a file of the last level spans it. A
  /// compaction in progress has the same effect, but only on a few runs.
  private boolean isHeldInLevel0(List<BatchRecord> run, int filesBefore) throws RocksDBException {
    // Listing the files is slow, so the count is checked first.
    if (SstIngester.level0Files(database) == filesBefore) {
      return false;
    }
    byte[] first = run.getFirst().key();
    List<LevelMetaData> levels =
        database.rocks().getColumnFamilyMetaData(database.handle(ColumnFamily.NEWEST)).levels();
    return Lists.any(levels.getFirst().files(), file -> Arrays.equals(file.smallestKey(), first))
        && Lists.any(levels.getLast().files(), file -> spans(file, first));
  }

  private static boolean spans(SstFileMetaData file, byte[] key) {
    return Arrays.compareUnsigned(file.smallestKey(), key) <= 0
        && Arrays.compareUnsigned(key, file.largestKey()) <= 0;
  }

  private void pause(ByteBuffer index) {
    if (skipsLeft.size() >= PAUSED_INDEXES_MAX) {
      skipsLeft.clear();
    }
    skipsLeft.put(index, PAUSE_RUNS);
  }

  /// Returns whether the index is paused, and counts one run against the pause.
  private boolean skips(ByteBuffer index) {
    return skipsLeft.computeIfPresent(index, (_, left) -> left == 0 ? null : left - 1) != null;
  }

  private boolean isVacant(List<BatchRecord> run) {
    byte[] end = Layout.successor(run.getLast().key());
    try (var range =
        new BoundedIterator(database, ColumnFamily.NEWEST, null, run.getFirst().key(), end)) {
      return !range.seekToFirst();
    }
  }
}
