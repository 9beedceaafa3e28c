package io.halcyon.raftstorage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.raftstorage.engine.format.AppliedPosition;
import io.halcyon.raftstorage.engine.move.RecordPage;
import io.halcyon.raftstorage.entry.EntryReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreSplitsTest {
  private static final ShardId CHILD = new ShardId(9);

  @TempDir Path directory;

  @Test
  void aStoreOwesItsChildOnlyAtTheSplitEntryAlsoAfterACrash() {
    try (StoreFixture parent = new StoreFixture(directory.resolve("parent"))) {
      parent.put("a", 1, "before");
      parent.apply(entry -> entry.split(CHILD));
      parent.store.flush();

      try (StoreFixture restarted =
          new StoreFixture(parent.crashCopy(directory.resolve("crash")))) {
        assertThat(restarted.store.splits().child()).contains(CHILD);
        restarted.put("a", 2, "after");
        assertThat(restarted.store.splits().child()).isEmpty();
      }
    }
  }

  @Test
  void theChildSharesItsParentsFilesAndPosition() throws IOException {
    Path linked = directory.resolve("child");
    try (StoreFixture parent = new StoreFixture(directory.resolve("parent"))) {
      parent.put("a", 1, "before");
      parent.apply(entry -> entry.split(CHILD));

      parent.store.splits().link(linked);
      parent.put("a", 2, "after");

      assertThat(StoreFixture.tables(linked)).isNotEmpty();
      for (Path table : StoreFixture.tables(linked)) {
        assertThat(Files.isSameFile(table, parent.directory.resolve(table.getFileName()))).isTrue();
      }
      try (ShardStore child = ShardStore.open(CHILD, linked, parent.environment)) {
        assertThat(child.durable()).isEqualTo(new AppliedPosition(1, 2));
        assertThat(StoreFixture.value(child.newest(StoreFixture.bytes("a")))).isEqualTo("before");
        assertThat(child.splits().child()).isEmpty();
      }
    }
  }

  @Test
  void compactionFreesTheSpaceOfAFewLargePurgedValues() {
    try (StoreFixture db = new StoreFixture(directory)) {
      byte[] value = new byte[20_000];
      Randomness.seeded(1).nextBytes(value);
      db.apply(entry -> {
        for (int i = 0; i < 200; i++) {
          entry.put(StoreFixture.bytes("\1k" + i), 1, 0, value, 0, value.length);
        }
      });
      TokenSet half = TokenSet.of(new long[] {0}, new long[] {Long.MAX_VALUE});
      db.store.flush();
      for (byte[] cursor = {}; cursor != null; ) {
        RecordPage page = db.store.splits().planPurge(half, cursor, 1 << 20);
        db.apply(entry -> entry.append(new EntryReader(page.effects(), 0, page.effects().length)));
        cursor = page.next();
      }

      db.store.splits().compact();

      db.reopen();
      assertThat(db.store.measurements().stats().sstBytes()).isBetween(1_500_000L, 2_500_000L);
    }
  }
}
