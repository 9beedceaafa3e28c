package io.halcyon.raftstorage.engine.rocks;

import io.halcyon.raftstorage.engine.format.ColumnFamily;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/// Estimates the size of the newest versions in a key range. Stateless; the caller is inside the
/// database's gate.
///
/// RocksDB's own estimate is used for files only. For a memtable, it multiplies the range's record
/// count by the mean record size of the whole memtable, so the result depends on what else was
/// written recently and can be wrong by orders of magnitude.
public final class RangeSizes {
  private static final byte[] NOTHING = new byte[0];

  private RangeSizes() {}

  /// @param recordsMax how many records in memtables are measured; the others are assumed to have
  ///   the same mean size
  public static long bytesOf(Database database, byte[] start, byte[] end, int recordsMax) {
    ColumnFamilyHandle newest = database.handle(ColumnFamily.NEWEST);
    try (Slice first = new Slice(start);
        Slice behind = new Slice(end)) {
      Range range = new Range(first, behind);
      // Memtables first: in the other order, records that are flushed in between would be missed.
      long inMemtables = inMemtables(database, newest, start, range, behind, recordsMax);
      return inMemtables + bytesInFiles(database, start, end);
    }
  }

  /// Returns the size of the blocks of files that end in a range. It reads only their indexes.
  public static long bytesInFiles(Database database, byte[] start, byte[] end) {
    try (Slice first = new Slice(start);
        Slice behind = new Slice(end)) {
      return database.rocks()
          .getApproximateSizes(
              database.handle(ColumnFamily.NEWEST),
              List.of(new Range(first, behind)),
              SizeApproximationFlag.INCLUDE_FILES)[0];
    }
  }

  /// Estimates the number of a range's records in memtables, from the upper levels of their skip
  /// lists. Small numbers are exact.
  public static long recordsInMemtables(Database database, byte[] start, byte[] end) {
    try (Slice first = new Slice(start);
        Slice behind = new Slice(end)) {
      return database
          .rocks()
          .getApproximateMemTableStats(
              database.handle(ColumnFamily.NEWEST), new Range(first, behind))
          .count;
    }
  }

  private static long inMemtables(
      Database database,
      ColumnFamilyHandle family,
      byte[] start,
      Range range,
      Slice behind,
      int recordsMax) {
    try (ReadOptions options = new ReadOptions()) {
      options.setReadTier(ReadTier.MEMTABLE_TIER).setIterateUpperBound(behind);
      try (RocksIterator records = database.rocks().newIterator(family, options)) {
        long measured = 0;
        long bytes = 0;
        for (records.seek(start); records.isValid() && measured < recordsMax; records.next()) {
          measured++;
          bytes += records.key(NOTHING) + records.value(NOTHING);
        }
        if (!records.isValid()) {
          records.status();
          return bytes;
        }
        long all = database.rocks().getApproximateMemTableStats(family, range).count;
        return bytes * Math.max(all, measured) / measured;
      } catch (RocksDBException e) {
        throw database.failure(e);
      }
    }
  }
}
