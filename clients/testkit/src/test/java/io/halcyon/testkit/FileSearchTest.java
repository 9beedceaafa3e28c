package io.halcyon.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.StorageConfig;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileSearchTest {
  private static final String VALUE = "secret-value-".repeat(20);
  private static final String KEY = "customer/jane.doe@example.org/500";

  @TempDir Path directory;

  @Test
  void findsCompressedValuesAndTheKeysOfTombstonesThatAPlainSearchMisses() throws IOException {
    EntryWriter entry = new EntryWriter().begin(1);
    for (int i = 100; i < 999; i++) {
      entry.removeIntent(("customer/jane.doe@example.org/" + i).getBytes(StandardCharsets.UTF_8));
      byte[] value = (i == 700 ? VALUE : "other".repeat(20)).getBytes(StandardCharsets.UTF_8);
      entry.put(("k" + i).getBytes(StandardCharsets.UTF_8), 1, 0, value, 0, value.length);
    }
    byte[] bytes = entry.finish(0, 0);
    try (var environment = StorageEnvironment.open(StorageConfig.DEFAULT);
        var store = ShardStore.open(new ShardId(1), directory, environment)) {
      store.apply(1, 1, new EntryReader(bytes, 0, bytes.length));
      store.flush();
    }

    for (String marker : List.of(VALUE, KEY)) {
      List<Path> found = FileSearch.filesContaining(directory, marker);
      assertThat(found).as(marker).hasSize(1);
      assertThat(Files.readString(found.getFirst(), StandardCharsets.ISO_8859_1).contains(marker))
          .isFalse();
    }
    assertThat(FileSearch.filesContaining(directory, "example.org/999")).isEmpty();
  }
}
