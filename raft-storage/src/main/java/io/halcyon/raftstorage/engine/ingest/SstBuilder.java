package io.halcyon.raftstorage.engine.ingest;

import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.rocks.BatchRecord;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/// Writes a load or a run of puts as an SST file of the `newest` family. Called inside the
/// database's gate.
public final class SstBuilder {
  private SstBuilder() {}

  /// Returns whether a key has a current version, which an ingestion would not move to history.
  public static boolean supersedesAny(Database database, SortedPairs sorted) {
    try (var range =
        new BoundedIterator(
            database, ColumnFamily.NEWEST, null, sorted.first(), Layout.successor(sorted.last()))) {
      return range.seekToFirst()
          && sorted.pairs().stream()
              .anyMatch(pair -> database.get(ColumnFamily.NEWEST, sorted.key(pair)) != null);
    }
  }

  /// Writes and syncs the file. A failure leaves the store unaffected.
  public static void write(Database database, SortedPairs sorted, long timestamp, Path target)
      throws IOException {
    try (Options options = database.optionsOf(ColumnFamily.NEWEST);
        EnvOptions environment = new EnvOptions();
        SstFileWriter writer = new SstFileWriter(environment, options);
        Arena arena = Arena.ofConfined()) {
      int valueBytesMax =
          sorted.pairs().stream().mapToInt(SortedPairs.Pair::valueLength).max().orElseThrow();
      ByteBuffer key = arena.allocate(EntryWriter.KEY_BYTES_MAX).asByteBuffer();
      ByteBuffer record =
          arena.allocate((long) Layout.NEWEST_HEADER + valueBytesMax).asByteBuffer();
      record.putLong(timestamp).putLong(0);
      writer.open(target.toString());
      for (SortedPairs.Pair pair : sorted.pairs()) {
        key.clear().put(sorted.buffer(), pair.keyOffset(), pair.keyLength()).flip();
        record.clear().position(Layout.NEWEST_HEADER);
        record.put(sorted.buffer(), pair.valueOffset(), pair.valueLength()).flip();
        writer.put(key, record);
      }
      writer.finish();
    } catch (RocksDBException e) {
      throw new IOException("cannot write " + target + ": " + e.getMessage(), e);
    }
  }

  /// Writes and syncs a file of puts with ascending keys.
  static void write(Database database, List<BatchRecord> puts, Path target)
      throws RocksDBException {
    try (Options options = database.optionsOf(ColumnFamily.NEWEST);
        EnvOptions environment = new EnvOptions();
        SstFileWriter writer = new SstFileWriter(environment, options);
        Arena arena = Arena.ofConfined()) {
      int valueBytesMax = puts.stream().mapToInt(BatchRecord::valueLength).max().orElseThrow();
      ByteBuffer key = arena.allocate(EntryWriter.KEY_BYTES_MAX).asByteBuffer();
      ByteBuffer record = arena.allocate(valueBytesMax).asByteBuffer();
      writer.open(target.toString());
      for (BatchRecord put : puts) {
        writer.put(
            key.clear().put(put.buffer(), put.keyAt(), put.keyLength()).flip(),
            record.clear().put(put.buffer(), put.valueAt(), put.valueLength()).flip());
      }
      writer.finish();
    }
  }
}
