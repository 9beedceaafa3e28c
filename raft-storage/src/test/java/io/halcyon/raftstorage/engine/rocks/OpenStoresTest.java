package io.halcyon.raftstorage.engine.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Machine;
import io.halcyon.raftstorage.engine.StorageConfig;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class OpenStoresTest {
  private static final int MIB = 1 << 20;
  private static final int STORES = 8;

  @TempDir Path directory;

  @Test
  void storesDivideTheMemtablesAndTheFilesOfTheProcess() throws RocksDBException {
    var config = new StorageConfig(128 * MIB, 8 * MIB, 16 * MIB, 0, 0, 0, 2, 2048, false);
    List<Database> stores = new ArrayList<>();
    try (var resources = RocksResources.open(config, Machine.SMALL)) {
      try {
        for (int shard = 1; shard <= STORES; shard++) {
          stores.add(Database.open(new ShardId(shard), directory.resolve("s" + shard), resources));
        }
        for (Database store : stores) {
          writeToEachFamily(store);
          store.flush(); // the first memtables are older than the share
          writeToEachFamily(store);
        }

        assertThat(stores.stream().mapToLong(s -> s.property(StoreProperties.MEMTABLE_BYTES)).sum())
            .as("memtables of one record each")
            .isLessThan(config.writeBufferBytesMax() / 2);
        for (Database store : stores) {
          assertThat(store.rocks().getDBOptions().maxOpenFiles())
              .isEqualTo(Machine.SMALL.openFilesMax() / 2 / STORES);
        }
      } finally {
        stores.forEach(Database::close);
      }
    }
  }

  private static void writeToEachFamily(Database store) {
    BatchBuffer batch = BatchBuffer.of(store);
    for (ColumnFamily family : store.families()) {
      batch.put(family, new byte[32], new byte[32]);
    }
    store.write(batch.serialize());
  }
}
