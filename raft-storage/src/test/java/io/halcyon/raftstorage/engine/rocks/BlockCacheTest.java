package io.halcyon.raftstorage.engine.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Machine;
import io.halcyon.raftstorage.engine.StorageConfig;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

class BlockCacheTest {
  private static final int MIB = 1 << 20;
  private static final int RECORD_BYTES = 4096;
  private static final int RECORDS = 8192;
  private static final int HOT = 200;

  @Test
  void aScanDoesNotEvictTheBlocksThatAreReadAgain(@TempDir Path directory) throws RocksDBException {
    var config = new StorageConfig(16 * MIB, 2 * MIB, 4 * MIB, 0, 0, 0, 2, 2048, false);
    try (var resources = RocksResources.open(config, Machine.SMALL);
        var options = new Options();
        var flush = new FlushOptions();
        var cached = new ReadOptions()) {
      options
          .setCreateIfMissing(true)
          .setTableFormatConfig(new BlockBasedTableConfig().setBlockCache(resources.cache()));
      cached.setReadTier(ReadTier.BLOCK_CACHE_TIER);
      try (RocksDB rocks = RocksDB.open(options, directory.toString())) {
        for (int i = 0; i < RECORDS; i++) {
          rocks.put(key(i), new byte[RECORD_BYTES]);
        }
        rocks.flush(flush);
        for (int i = 0; i < 2 * HOT; i++) {
          assertThat(rocks.get(key(i % HOT))).hasSize(RECORD_BYTES);
        }

        try (RocksIterator records = rocks.newIterator()) {
          for (records.seek(key(HOT + 1)); records.isValid(); records.next()) {
            assertThat(records.value()).hasSize(RECORD_BYTES);
          }
        }

        for (int i = 0; i < HOT; i++) {
          assertThat(rocks.get(cached, key(i))).hasSize(RECORD_BYTES);
        }
      }
    }
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }
}
