package io.halcyon.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.store.Store;
import io.halcyon.backup.store.Stores;
import io.halcyon.core.backup.RecordWriter;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.testing.SeededTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordFilePropertyTest {
  @SeededTest(runs = 20)
  void whatWasWrittenIsReadAndAnyDamageIsFound(RandomGenerator random, @TempDir Path place)
      throws IOException {
    BackupDirectory directory = new BackupDirectory(store(place), key(random, place));
    directory.begin();
    DataFile file = written(directory, random);
    directory.finish(directory.encode(manifest(file)));

    DataFile listed = directory.manifest().files().getFirst();
    assertThat(read(directory, listed)).isEqualTo(file.records());

    Path data = Path.of(directory.show(file));
    byte[] whole = Files.readAllBytes(data);
    for (int i = 0; i < 20; i++) {
      byte[] damaged = whole.clone();
      damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
      assertRefused(directory, listed, damaged);
    }
    assertRefused(directory, listed, Arrays.copyOf(whole, random.nextInt(whole.length)));
    assertRefused(directory, listed, Arrays.copyOf(whole, whole.length + 1));
    Files.write(data, whole);
    assertThat(read(directory, listed)).isEqualTo(file.records());
  }

  private static Store store(Path place) {
    try (Stores stores = new Stores()) {
      return stores.at(place.resolve("backup").toString());
    }
  }

  private static @Nullable BackupKey key(RandomGenerator random, Path place) throws IOException {
    if (random.nextBoolean()) {
      return null;
    }
    byte[] key = new byte[32];
    random.nextBytes(key);
    Path file = Files.writeString(place.resolve("key"), HexFormat.of().formatHex(key) + "\n");
    return BackupKey.read(file);
  }

  private static DataFile written(BackupDirectory directory, RandomGenerator random)
      throws IOException {
    try (RecordFileWriter writer = directory.write("s1-00001.records", 1)) {
      int blocks = 1 + random.nextInt(4);
      for (int block = 0; block < blocks; block++) {
        RecordWriter records = new RecordWriter(16);
        int count = 1 + random.nextInt(20);
        for (int i = 0; i < count; i++) {
          byte[] key =
              StoredKey.kv("%d/%03d".formatted(block, i).getBytes(StandardCharsets.US_ASCII));
          if (random.nextInt(4) == 0) {
            records.deletion(key, 1 + random.nextLong(1L << 60));
          } else {
            byte[] value = new byte[random.nextInt(100)];
            random.nextBytes(value);
            records.version(key, 1 + random.nextLong(1L << 60), random.nextInt(3), value);
          }
        }
        writer.block(Arrays.copyOf(records.buffer(), records.size()));
      }
      return writer.finish();
    }
  }

  private static Manifest manifest(DataFile file) {
    return new Manifest(
        Manifest.FORMAT,
        "id",
        "cluster",
        "2026-01-01T00:00:00Z",
        77,
        null,
        new byte[] {1},
        new byte[] {3},
        1,
        List.of(file),
 null);
  }

  private static long read(BackupDirectory directory, DataFile file) throws IOException {
    try (RecordFileReader reader = RecordFileReader.open(directory, file)) {
      int blocks = 0;
      while (reader.block().length > 0) {
        blocks++;
      }
      assertThat(blocks).isPositive();
      return file.records();
    }
  }

  private static void assertRefused(BackupDirectory directory, DataFile file, byte[] bytes)
      throws IOException {
    Path data = Path.of(directory.show(file));
    Files.write(data, bytes);
    assertThatThrownBy(() -> read(directory, file))
        .isInstanceOf(BackupException.class)
        .hasMessageContaining(data.toString())
        .hasMessageContaining("is damaged");
  }

  @Test
  void anEncryptedBackupTellsNothingWithoutItsKey(@TempDir Path place) throws IOException {
    Path file = Files.writeString(place.resolve("key"), "5a".repeat(32));
    Path other = Files.writeString(place.resolve("other"), "6b".repeat(32));
    BackupDirectory directory = new BackupDirectory(store(place), BackupKey.read(file));
    byte[] key = StoredKey.kv("customer/4711".getBytes(StandardCharsets.US_ASCII));
    RecordWriter records = new RecordWriter(100);
    records.version(
        key, 5, 0, "a secret that compresses".repeat(9).getBytes(StandardCharsets.US_ASCII));
    try (RecordFileWriter writer = directory.write("s1-00001.records", 1)) {
      writer.block(Arrays.copyOf(records.buffer(), records.size()));
      directory.finish(directory.encode(manifest(writer.finish())));
    }
    String seen =
        Files.readString(
                Path.of(directory.store().show("MANIFEST.json")), StandardCharsets.ISO_8859_1)
            + Files.readString(
                Path.of(directory.store().show("data/s1-00001.records")),
                StandardCharsets.ISO_8859_1);
    assertThat(seen).doesNotContain("4711", "secret", HexFormat.of().formatHex(key), "firstKey");
    assertThat(directory.manifest().records()).isEqualTo(1);

    assertThatThrownBy(() -> new BackupDirectory(directory.store(), null).manifest())
        .hasMessageContaining("is encrypted: name the file with the key");
    assertThatThrownBy(
            () -> new BackupDirectory(directory.store(), BackupKey.read(other)).manifest())
        .hasMessageContaining("is encrypted with the key")
        .hasMessageContaining("and the one that was named is");
    assertThatThrownBy(() -> BackupKey.read(place.resolve("backup/MANIFEST.json")))
        .hasMessageContaining("has no key of 256 bits");
  }
}
