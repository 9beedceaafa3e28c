package io.halcyon.raftstorage.engine.ingest;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.rocks.BatchBuffer;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.StoreProperties;
import io.halcyon.raftstorage.entry.SstFile;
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
/// safe because a file that overlaps a memtable is never linked, so no earlier entry that is
/// replayed writes its keys. Replaying the file's own entry writes the same records again. Until
/// then reads skip them, since they are above every timestamp that earlier entries have closed.
///
/// Used by the apply thread.
public final class SstIngester {
  /// Far below the count at which RocksDB delays writes.
  static final int LEVEL_0_FILES_MAX = 12;

  private SstIngester() {}

  /// @param mayLink false if the records must pass through the batch
  /// @throws HalcyonException with `Corrupted` if the file is missing or damaged
  public static void apply(Database database, SstFile file, boolean mayLink, BatchBuffer batch) {
    Path path = StagedFiles.path(StagedFiles.directoryOf(database.directory()), file);
    var _ = StagedFiles.read(database.shard(), path, file);
    try {
      boolean linked = mayLink && level0Files(database) < LEVEL_0_FILES_MAX && link(database, path);
      if (!linked) {
        copy(database, path, batch);
      }
    } catch (RocksDBException e) {
      throw database.fatal(e);
    } catch (IOException e) {
      throw new HalcyonException(new Failure.Unavailable("cannot link " + path + ": " + e), e);
    }
  }

  private static int level0Files(Database database) throws RocksDBException {
    return Integer.parseInt(
        database
            .rocks()
            .getProperty(database.handle(ColumnFamily.NEWEST), StoreProperties.filesAtLevel(0)));
  }

  /// Returns false if the file overlaps a memtable: the shard's writes would wait for its flush.
  private static boolean link(Database database, Path path) throws RocksDBException, IOException {
    // RocksDB deletes the path that it ingests, and the log still needs the file, so pass it a hard
    // link.
    Path link = Files.createLink(path.resolveSibling(path.getFileName() + ".link"), path);
    try (var options = new IngestExternalFileOptions()) {
      options.setMoveFiles(true).setAllowBlockingFlush(false).setWriteGlobalSeqno(false);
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

  private static void copy(Database database, Path path, BatchBuffer batch)
      throws RocksDBException {
    try (Options options = database.optionsOf(ColumnFamily.NEWEST);
        ReadOptions reads = new ReadOptions();
        SstFileReader reader = new SstFileReader(options)) {
      reader.open(path.toString());
      try (SstFileReaderIterator records = reader.newIterator(reads.setFillCache(false))) {
        for (records.seekToFirst(); records.isValid(); records.next()) {
          batch.put(ColumnFamily.NEWEST, records.key(), records.value());
        }
        records.status();
      }
    }
  }
}
