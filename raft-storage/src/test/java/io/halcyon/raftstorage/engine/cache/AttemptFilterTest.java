package io.halcyon.raftstorage.engine.cache;

import static org.assertj.core.api.Assertions.assertThat;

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

class AttemptFilterTest {
  private static final long MINUTE = 60_000;
  private static final int KEYS = 60;
  private static final byte[] VALUE = {1};

  @Test
  void whatIsKnownOfAnAttemptIsFoundHoweverItCame(@TempDir Path directory) {
    var random = Randomness.seeded(5);
    Set<Integer> decided = new HashSet<>();
    Set<Integer> remembered = new HashSet<>();
    try (StoreFixture db = new StoreFixture(directory)) {
      for (int step = 0; step < 300; step++) {
        int number = random.nextInt(KEYS);
        byte[] key = key(number);
        byte[] moved = Layout.rememberedKey(created(number), key);
        int kind = random.nextInt(6);
        db.apply(entry -> {
          switch (kind) {
            case 0 -> entry.putTxn(key, VALUE);
            case 1 -> entry.putRecord(ColumnFamily.TXNS.code(), key, key.length, VALUE);
            case 2 -> entry.removeTxn(key);
            case 3 -> entry.removeRecord(ColumnFamily.TXNS.code(), key, key.length);
            case 4 -> entry.remember(key, created(number), VALUE);
            default -> entry.putRecord(ColumnFamily.REMEMBERED.code(), moved, moved.length, VALUE);
          }
        });
        var _ =
            kind < 2
                ? decided.add(number)
                : kind < 4 ? decided.remove(number) : remembered.add(number);
        if (step % 100 == 99) {
          db.store.flush();
          db.reopen();
        }
        for (int each = 0; each < KEYS; each++) {
          assertThat(db.store.txn(key(each)) != null).isEqualTo(decided.contains(each));
          assertThat(db.store.remembered(created(each), key(each)) != null)
              .isEqualTo(remembered.contains(each));
        }
      }
    }
  }

  @Test
  void aYoungerRequestIsNotLookedUp(@TempDir Path directory) {
    try (StorageEnvironment environment = StorageEnvironment.open(StoreFixture.CONFIG);
        Database database = Database.open(StoreFixture.SHARD, directory, environment.rocks())) {
      AttemptFilter filter = new AttemptFilter(database);
      filter.noteRemembered(MINUTE, key(1), 0, key(1).length);

      assertThat(filter.mayContainRemembered(MINUTE, key(1))).isTrue();
      assertThat(filter.mayContainRemembered(MINUTE + 1, key(1))).isFalse();
      assertThat(filter.mayContainTxn(key(1))).isFalse();
    }
  }

  private static byte[] key(int number) {
    return StoreFixture.bytes("an attempt, number " + number);
  }

  private static long created(int number) {
    return number * MINUTE / 7;
  }
}
