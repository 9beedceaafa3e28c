package io.halcyon.raftstorage.engine.maintenance;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.format.MetaKeys;
import io.halcyon.raftstorage.engine.rocks.BatchBuffer;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.StoreOptions;
import io.halcyon.raftstorage.engine.write.StoreWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;

/// Rewrites a store's files so that they hold nothing but its current records: no overwritten
/// values, no tombstones, and no old keys in the MANIFEST or the LOG.
///
/// The store then records the erasure's generation. A checkpoint inherits it together with the
/// files, so a copy of an unpurged store counts as unpurged.
///
/// One thread at a time calls {@link #run}. Failures are as for {@link ShardStore}.
public final class FilePurge {
  private static final Duration POLL = Duration.ofMillis(50);
  private static final Duration DELETION_WAIT = Duration.ofMinutes(10);

  /// A replica comparison holds its snapshot while it reads the whole store at the scrub's rate
  /// limit.
  private static final Duration SNAPSHOT_WAIT = Duration.ofHours(12);

  private final Database database;
  private final StoreWriter writer;
  private final long id = Randomness.identity();

  public FilePurge(Database database, StoreWriter writer) {
    this.database = database;
    this.writer = writer;
  }

  /// Returns an id that changes each time the store is opened.
  public long storeId() {
    return id;
  }

  /// Returns the generation of the last finished purge; 0 if there was none.
  public long generation() {
    return guarded(() -> {
      byte[] stored = database.get(ColumnFamily.META, MetaKeys.PURGED);
      return stored == null ? 0L : (long) Layout.LONG.get(stored, 0);
    });
  }

  /// Purges all data deleted so far. Blocks for a long time; reads and writes continue meanwhile.
  public void run(long generation) {
    database.fileDrops().lock();
    try {
      new ErasableRecords(database, writer).deleteOldBuckets();
      purge(generation);
    } finally {
      database.fileDrops().unlock();
    }
  }

  private void purge(long generation) {
    long sequence = guarded(() -> database.rocks().getLatestSequenceNumber());
    long previous = generation();
    await("an old snapshot is in use", SNAPSHOT_WAIT, () -> !database.hasSnapshotBefore(sequence));
    List<Path> replaced = guarded(() -> rewrite(sequence, previous));
    await(
        "replaced files are in use",
        DELETION_WAIT,
        () -> {
          Set<Path> live = liveFiles();
          for (Path file : replaced) {
            if (!live.contains(file) && StrictFiles.exists(file)) {
              return false;
            }
          }
          return true;
        });
    var _ =
        guarded(() -> {
          emptyInfoLogs();
          DurableFiles.force(database.directory());
          record(generation);
          return true;
        });
  }

  /// Compacts all files. Returns the files that must end up either live or deleted.
  private List<Path> rewrite(long sequence, long previous) throws IOException, RocksDBException {
    writer.flush();
    Set<Path> before = liveFiles();
    BlobFiles.setRewriting(database, true);
    try {
      database.rewrite();
    } finally {
      BlobFiles.setRewriting(database, false);
    }
    if (!Collections.disjoint(before, BlobFiles.live(database))) {
      throw new IOException("a blob file in " + database.directory() + " was not rewritten");
    }
    for (LiveFileMetaData table : database.rocks().getLiveFilesMetaData()) {
      // A record that has reached the last level, and hides nothing, has sequence number 0.
      if (before.contains(path(table))
          || (table.smallestSeqno() > 0 && table.smallestSeqno() <= sequence)) {
        throw new IOException(path(table) + " was not fully compacted");
      }
    }
    List<Path> files = list("{*.sst,*.blob,MANIFEST-*}");
    // The MANIFEST contains the first and last key of every SST file that ever existed.
    database.rocks().setDBOptions(StoreOptions.manifestRolling(true));
    try {
      record(previous);
    } finally {
      database.rocks().setDBOptions(StoreOptions.manifestRolling(false));
    }
    return files;
  }

  private void record(long generation) {
    BatchBuffer batch = BatchBuffer.of(database);
    batch.put(
        ColumnFamily.META,
        MetaKeys.PURGED,
        ByteBuffer.allocate(Long.BYTES).putLong(generation).array());
    database.write(batch.serialize());
    writer.flush();
  }

  /// RocksDB's warnings and errors can quote keys.
  private void emptyInfoLogs() throws IOException {
    for (Path file : list("LOG*")) {
      try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.truncate(0).force(true);
      }
    }
  }

  private Set<Path> liveFiles() throws RocksDBException {
    Set<Path> live = new HashSet<>(BlobFiles.live(database));
    database.rocks().getLiveFilesMetaData().forEach(table -> live.add(path(table)));
    return live;
  }

  private Path path(LiveFileMetaData table) {
    return database.directory().resolve(table.fileName().replace("/", ""));
  }

  private List<Path> list(String glob) throws IOException {
    List<Path> found = new ArrayList<>();
    try (var files = Files.newDirectoryStream(database.directory(), glob)) {
      files.forEach(found::add);
    }
    return found;
  }

  private void await(String obstacle, Duration limit, Work<Boolean> condition) {
    for (long polls = limit.dividedBy(POLL); !guarded(condition); polls--) {
      if (polls == 0) {
        throw new HalcyonException(
            new Failure.Unavailable(obstacle + " in " + database.directory()));
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  private interface Work<T> {
    T get() throws IOException, RocksDBException;
  }

  private <T> T guarded(Work<T> work) {
    database.gate().enter();
    try {
      return work.get();
    } catch (RocksDBException e) {
      throw database.failure(e);
    } catch (IOException e) {
      throw new HalcyonException(new Failure.Unavailable("the store cannot be purged: " + e), e);
    } finally {
      database.gate().leave();
    }
  }
}
