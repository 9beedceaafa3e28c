package io.halcyon.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.format.RecordFileWriter;
import io.halcyon.backup.store.Stores;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.backup.RecordWriter;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.testing.SeededTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;

class MergedRecordsTest {
  private static final List<String> KEYS =
      IntStream.range(0, 300).mapToObj(Integer::toString).sorted().toList();

  @SeededTest(runs = 20)
  void everyRecordOfEveryShardComesOnceAndInOrder(RandomGenerator random, @TempDir Path place)
      throws Exception {
    BackupDirectory directory = directory(place);

    assertThat(values(directory, spread(directory, random))).isEqualTo(KEYS);
  }

  @SeededTest(runs = 10)
  void damagedFileIsNamed(RandomGenerator random, @TempDir Path place) throws Exception {
    BackupDirectory directory = directory(place);
    List<List<DataFile>> shards = spread(directory, random);
    List<DataFile> files = shards.stream().flatMap(List::stream).toList();
    DataFile file = files.get(random.nextInt(files.size()));
    Path path = place.resolve("backup/data").resolve(file.name());
    byte[] bytes = Files.readAllBytes(path);
    bytes[random.nextInt(bytes.length)] ^= 1;
    Files.write(path, bytes);

    assertThatThrownBy(() -> values(directory, shards))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining(file.name());
  }

  private static BackupDirectory directory(Path place) throws IOException {
    try (Stores stores = new Stores()) {
      var directory = new BackupDirectory(stores.at(place.resolve("backup").toString()), null);
      directory.begin();
      return directory;
    }
  }

  /// Deals the keys out to shards, of which the first gets none; each key is its own value.
  private static List<List<DataFile>> spread(BackupDirectory directory, RandomGenerator random)
      throws IOException {
    List<List<String>> keys = new ArrayList<>();
    IntStream.range(0, 2 + random.nextInt(5)).forEach(_ -> keys.add(new ArrayList<>()));
    KEYS.forEach(key -> keys.get(random.nextInt(1, keys.size())).add(key));
    List<List<DataFile>> shards = new ArrayList<>();
    for (List<String> own : keys) {
      List<DataFile> files = new ArrayList<>();
      for (List<String> ofFile : parts(own, random.nextInt(20, 200))) {
        String name = "s%d-%d.records".formatted(shards.size(), files.size());
        try (RecordFileWriter writer = directory.write(name, shards.size())) {
          for (List<String> ofBlock : parts(ofFile, random.nextInt(1, 30))) {
            writer.block(block(ofBlock));
          }
          files.add(writer.finish());
        }
      }
      shards.add(files);
    }
    return shards;
  }

  private static List<List<String>> parts(List<String> keys, int size) {
    return keys.stream().gather(Gatherers.windowFixed(size)).toList();
  }

  private static byte[] block(List<String> keys) {
    RecordWriter records = new RecordWriter(16);
    for (String key : keys) {
      byte[] bytes = key.getBytes(StandardCharsets.US_ASCII);
      records.version(StoredKey.kv(bytes), 1, 0, bytes);
    }
    return Arrays.copyOf(records.buffer(), records.size());
  }

  private static List<String> values(BackupDirectory directory, List<List<DataFile>> shards)
      throws IOException, InterruptedException {
    List<String> values = new ArrayList<>();
    try (MergedRecords records = new MergedRecords(directory, shards)) {
      for (RecordReader record = records.next(); record != null; record = records.next()) {
        values.add(new String(record.value(), StandardCharsets.US_ASCII));
      }
    }
    return values;
  }
}
