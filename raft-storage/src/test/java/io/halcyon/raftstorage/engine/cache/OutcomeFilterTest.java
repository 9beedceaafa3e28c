package io.halcyon.raftstorage.engine.cache;

import static io.halcyon.raftstorage.engine.StoreFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.engine.StoreFixture;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutcomeFilterTest {
  private static final long MINUTE = 60_000;

  @Test
  void t3AnOutcomeIsFoundHoweverItCameAndInWhateverOrder(@TempDir Path directory) {
    var random = Randomness.seeded(11);
    Set<RequestId> stored = new HashSet<>();
    try (StoreFixture db = new StoreFixture(directory)) {
      for (int step = 0; step < 600; step++) {
        long sequence = random.nextInt(10) == 0 ? random.nextLong() : step + random.nextLong(20);
        long created = (step / 100 + random.nextLong(3)) * 2 * MINUTE;
        RequestId id = new RequestId(random.nextInt(50), sequence, created);
        assertThat(db.store.outcome(id) != null).isEqualTo(stored.contains(id));
        if (random.nextBoolean()) {
          db.apply(entry -> entry.outcome(id, 0, bytes("answer")));
        } else {
          byte[] key = Layout.outcomeKey(id);
          db.apply(
              entry -> entry.putRecord(ColumnFamily.OUTCOMES.code(), key, key.length, new byte[9]));
        }
        stored.add(id);
        if (step % 150 == 149) {
          db.store.flush();
          db.reopen();
        }
        assertThat(stored).allMatch(known -> db.store.outcome(known) != null);
      }
    }
  }

  @Test
  void theNextRequestOfASessionIsNotLookedUp(@TempDir Path directory) {
    try (StorageEnvironment environment = StorageEnvironment.open(StoreFixture.CONFIG);
        Database database = Database.open(StoreFixture.SHARD, directory, environment.rocks())) {
      OutcomeFilter filter = new OutcomeFilter(database);

      filter.add(Layout.outcomeKey(new RequestId(7, 41, MINUTE)), 0);

      assertThat(filter.mayContain(Layout.outcomeKey(new RequestId(7, 41, MINUTE)))).isTrue();
      assertThat(filter.mayContain(Layout.outcomeKey(new RequestId(7, 42, MINUTE)))).isFalse();
    }
  }
}
