package io.halcyon.raftstorage.engine.ingest;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.key.StoredKey;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.rocks.BatchBuffer;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.StoreProperties;
import io.halcyon.raftstorage.entry.Ingestion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.rocksdb.Status;

/// Applies an ingestion: links its file into the store, or copies the records into the entry's
/// batch. The content is the same either way, so each replica decides independently.
///
/// A linked file is durable before the applied index is, which is the one exception to S1. That is
/// safe because a file is never linked while it overlaps a memtable, so no earlier entry that is
/// replayed writes its keys. Replaying the file's own entry writes the same records again. Until
/// then reads skip them, since they are above every timestamp that earlier entries have closed.
///
/// Used by the apply thread.
public final class SstIngester {
  /// Leaves room for the flushes of other writes below the count at which RocksDB delays them.
  static final int LEVEL_0_FILES_MAX = 28;

  private SstIngester() {}

  /// Returns the number of copied records.
  ///
  /// @param mayLink false if the records must pass through the batch
  /// @param flush flushes the store
  /// @throws HalcyonException with `Corrupted` if the file is missing or damaged
  public static int apply(
      Database database, Ingestion ingestion, boolean mayLink, Runnable flush, BatchBuffer batch) {
    Path path = StagedFiles.path(StagedFiles.directoryOf(database.directory()), ingestion.file());
    StagedFiles.verify(database.shard(), path, ingestion.file());
    try {
      if (!mayLink || level0Files(database) >= LEVEL_0_FILES_MAX) {
        return copy(database, path, batch);
      }
      if (link(database, path)) {
        return 0;
      }
      // Only its loader writes a table, so one flush clears the way for a whole run of files.
      // Clients may keep writing between key-value pairs.
      if (ingestion.first()[0] == StoredKey.SQL) {
        flush.run();
        if (link(database, path)) {
          return 0;
        }
      }
      return copy(database, path, batch);
    } catch (RocksDBException e) {
      throw database.fatal(e);
    } catch (IOException e) {
      throw new HalcyonException(new Failure.Unavailable("cannot link " + path + ": " + e), e);
    }
  }

  static int level0Files(Database database) throws RocksDBException {
    return Integer.parseInt(
        database
            .rocks()
            .getProperty(database.handle(ColumnFamily.NEWEST), StoreProperties.filesAtLevel(0)));
  }

  /// Returns false if the file overlaps a memtable.
  static boolean link(Database database, Path path) throws RocksDBException, IOException {
    // RocksDB deletes the path that it ingests, and the log still needs the file, so pass it a hard
    // link.
    Path link = Files.createLink(path.resolveSibling(path.getFileName() + ".link"), path);
    try (var options = new IngestExternalFileOptions()) {
      options.setMoveFiles(true).setAllowBlockingFlush(false);
      database
          .rocks()
          .ingestExternalFile(
              database.handle(ColumnFamily.NEWEST), List.of(link.toString()), options);
      return true;
    } catch (RocksDBException e) {
      Status status = e.getStatus();
      if (status != null && status.getCode() == Status.Code.InvalidArgument) {
        return false;
      }
      throw e;
    } finally {
      Files.deleteIfExists(link);
    }
  }

  private static int copy(Database database, Path path, BatchBuffer batch) throws RocksDBException {
    try (Options options = database.optionsOf(ColumnFamily.NEWEST);
        ReadOptions reads = new ReadOptions();
        SstFileReader reader = new SstFileReader(options)) {
      reader.open(path.toString());
      try (SstFileReaderIterator records = reader.newIterator(reads.setFillCache(false))) {
        int count = 0;
        for (records.seekToFirst(); records.isValid(); records.next()) {
          batch.put(ColumnFamily.NEWEST, records.key(), records.value());
          count++;
        }
        records.status();
        return count;
      }
    }
  }
}
