package io.halcyon.node.replica.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.node.testing.Requests;
import io.halcyon.node.testing.TestShard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpirerTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"3500, 10", "600, 8000"})
  void allThatIsDueGoesInEntriesThatTheLogTakes(int count, int keyBytes) throws IOException {
    try (TestShard shard = TestShard.led(directory, 1)) {
      for (int i = 0; i < count; i++) {
        shard.submit(1, Requests.put("k".repeat(keyBytes) + i, "v", 100, Requests.id()));
      }
      shard.settle();
      shard.pass(5_000);
      List<Integer> entryBytes = new ArrayList<>();
      shard.node(1).onApplied(entry -> entryBytes.add(entry.buffer().length));

      shard.replica(1).expirer().run(Runnable::run);
      shard.settle();

      assertThat(entryBytes)
          .isNotEmpty()
          .allMatch(bytes -> bytes < TestShard.REPLICA.entryBytesMax());
      assertThat(shard.node(1).store().expired(shard.node(1).time().millis(), 1, _ -> true))
          .isEmpty();
    }
  }
}
