package io.halcyon.txn.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.command.Command;
import io.halcyon.core.command.CommandSet;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.txn.fake.MemorySpillStore;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import io.halcyon.txn.spill.BufferedWrite;
import io.halcyon.txn.spill.SpillConfig;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SpilledBufferPropertyTest {
  private static final int KEYS = 12;

  private final MemorySpillStore store = new MemorySpillStore();
  private final WriteBuffer buffer = new WriteBuffer();

  private record Expected(Key key, @Nullable Value value, long snapshot, boolean keepsKey) {
    Expected then(Expected next) {
      return new Expected(
          key, next.value, snapshot == 0 ? next.snapshot : snapshot, keepsKey && next.keepsKey);
    }
  }

  @SeededTest(runs = 200)
  void spillsAndFailedSpillsChangeNothingThatCanBeObserved(RandomGenerator random) {
    MemorySpillStore files = new MemorySpillStore();
    WriteBuffer writes = new WriteBuffer();
    SpillConfig config = new SpillConfig(random.nextInt(1, 120), random.nextInt(2, 5), 1, 1);
    NavigableMap<Key, Expected> model = new TreeMap<>();
    List<Map<Key, Expected>> savepoints = new ArrayList<>(List.of(Map.of()));
    writes.savepoint("s0");
    // What each open reader saw when it began, by its command.
    NavigableMap<Long, NavigableMap<Key, Expected>> seen = new TreeMap<>();
    List<Long> saved = new ArrayList<>(List.of(0L));
    CommandSet readers = CommandSet.EMPTY;
    for (int step = 0; step < 100; step++) {
      long command = 1_000L * (step + 1);
      if (random.nextInt(6) == 0) {
        readers = readers.with(command);
        seen.put(command, new TreeMap<>(model));
      }
      Long ended = seen.floorKey(random.nextLong(command));
      if (ended != null && random.nextInt(6) == 0) {
        readers = readers.without(ended);
        seen.remove(ended);
      }
      int at = random.nextInt(savepoints.size());
      int action = random.nextInt(14);
      if (action < 2) {
        writes.savepoint("s" + savepoints.size());
        savepoints.add(Map.copyOf(model));
        saved.add(savepoints.size() - 1, command);
      } else if (action == 2 && at > 0) {
        assertThat(writes.rollbackTo("s" + at)).isTrue();
        model = new TreeMap<>(savepoints.get(at));
        readers = readers.upTo(saved.get(at));
        seen.tailMap(saved.get(at), false).clear();
        savepoints.subList(at + 1, savepoints.size()).clear();
      } else if (action == 3 && at > 0) {
        assertThat(writes.release("s" + at)).isTrue();
        savepoints.subList(at, savepoints.size()).clear();
      } else if (action < 6) {
        files.failAfter(random.nextInt(20));
        try {
          var _ = writes.spill(files, config);
        } catch (UncheckedIOException full) {
          assertThat(writes.keys()).isNotEmpty();
        }
      } else {
        Value value =
            random.nextInt(4) == 0 ? null : new Value(new byte[] {(byte) step}, random.nextInt(2));
        Expected write =
            new Expected(
                key(random.nextInt(KEYS)),
                value,
                random.nextBoolean() ? 0 : step,
                random.nextInt(4) > 0);
        writes.put(write.key, value, write.snapshot, write.keepsKey, new Command(command, readers));
        model.merge(write.key, write, Expected::then);
      }
      if (random.nextInt(10) == 0) {
        var _ = writes.compact(BufferedWrite::bytes);
      }
      seen.forEach((reader, rows) -> readsMatch(writes, reader, rows, random));
      matches(writes, model, random);
    }
    assertThat(writes.rollbackTo("s0")).isTrue();
    assertThat(writes.isEmpty()).isTrue();
    assertThat(files.openFiles()).isZero();
  }

  private static void matches(
      WriteBuffer writes, NavigableMap<Key, Expected> model, RandomGenerator random) {
    List<Expected> all = new ArrayList<>();
    writes
        .all()
        .forEachRemaining(each ->
            all.add(new Expected(each.key(), each.value(), each.snapshot(), each.keepsKey())));
    assertThat(all).isEqualTo(List.copyOf(model.values()));
    readsMatch(writes, Command.LATEST, model, random);
  }

  private static void readsMatch(
      WriteBuffer writes, long command, NavigableMap<Key, Expected> model, RandomGenerator random) {
    writes.readAsOf(command);
    int from = random.nextInt(KEYS);
    Expected one = model.get(key(from));
    assertThat(writes.get(key(from))).isEqualTo(one == null ? null : new Version(0, one.value));
    Span span = new Span(key(from), key(random.nextInt(from, KEYS + 1)));
    List<Row> rows =
        model.values().stream()
            .filter(each -> each.value != null && span.contains(each.key))
            .map(each -> new Row(each.key, new Version(1, each.value)))
            .toList();
    boolean reverse = random.nextBoolean();
    assertThat(writes.overlay(List.of(), span, 1, reverse, KEYS, Long.MAX_VALUE).rows())
        .isEqualTo(reverse ? rows.reversed() : rows);
  }

  @Test
  void aKeyThatEachStatementWritesKeepsOnlyTheVersionsThatAreNeeded() {
    CommandSet cursor = CommandSet.EMPTY.with(10);
    buffer.put(key(0), Value.EMPTY, 0, false, new Command(5, CommandSet.EMPTY));
    buffer.savepoint("outer");
    for (long command = 100; command < 100_000; command += 10) {
      buffer.savepoint("block");
      buffer.put(key(0), null, 0, false, new Command(command, cursor.with(command)));
      assertThat(buffer.release("block")).isTrue();
    }

    assertThat(buffer.all().next().history())
        .extracting(BufferedWrite::command)
        .containsExactly(99_990L, 99_980L, 5L);
    assertThat(buffer.rollbackTo("outer")).isTrue();
    assertThat(buffer.get(key(0))).isEqualTo(new Version(0, Value.EMPTY));
  }

  @Test
  void spilledKeysTakeLittleMemoryAndAbsentOnesSeldomCostARead() {
    long memory = 0;
    for (int run = 0; run < 16; run++) {
      for (int i = 0; i < 2_000; i++) {
        buffer.put(key(32 * i + 2 * run), Value.EMPTY, 0, false, Command.NONE);
      }
      memory = buffer.spill(store, SpillConfig.DEFAULT);
    }
    int before = store.reads();

    for (int i = 0; i < 10_000; i++) {
      assertThat(buffer.contains(key(2 * (i * 7_919 % 32_000) + 1))).isFalse();
    }

    assertThat(store.reads() - before).isLessThan(200);
    assertThat(store.openFiles()).isEqualTo(2);
    assertThat(memory).isLessThan(4 * 32_000);
  }

  @Test
  void ascendingWritesAreSpilledOnceIntoOneFile() {
    buffer.savepoint("statement");
    for (int i = 0; i < 20_000; i++) {
      buffer.put(key(2 * i), Value.EMPTY, 0, false, Command.NONE);
      if (i % 1_000 == 999) {
        var _ = buffer.spill(store, SpillConfig.DEFAULT);
      }
    }

    assertThat(store.reads()).as("a merge reads").isZero();
    assertThat(store.openFiles()).isOne();
    for (int i = 0; i < 40_100; i++) {
      assertThat(buffer.contains(key(i))).as("key %d", i).isEqualTo(i % 2 == 0 && i < 40_000);
    }
  }

  private static Key key(int number) {
    return Key.of("k" + (100_000 + number));
  }
}
