package io.halcyon.txn.coordinator;

import static io.halcyon.txn.coordinator.TestCommands.put;
import static io.halcyon.txn.coordinator.TestCommands.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.txn.fake.FakeCluster;
import io.halcyon.txn.fake.FakeCluster.Session;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A range that is read in pages by a transaction which has written much in it.
class ScansOverOwnWritesTest {
  private static final Span ALL = new Span(Key.of("a"), Key.of("d"));
  private static final int ROWS = 3_000;

  private final FakeCluster cluster = new FakeCluster();
  private final NavigableMap<String, String> model = new TreeMap<>();

  private Session afterLoading(int rows) {
    Session loader = cluster.begin(Isolation.SNAPSHOT);
    for (int row = 0; row < rows; row++) {
      write(loader, key(row, rows), "stored");
    }
    loader.say(FakeCluster.commit(), TxnResult.Committed.class);
    return cluster.begin(Isolation.SERIALIZABLE);
  }

  private static String key(int row, int rows) {
    return "%c%05d".formatted('a' + row * 3 / rows, row);
  }

  private void write(Session txn, String key, String value) {
    txn.say(put(key, value));
    model.put(key, value);
  }

  private void delete(Session txn, String key) {
    txn.say(new TxnCommand.Put(Key.of(key), null));
    model.remove(key);
  }

  private void pagesShowTheModel(Session txn, int limit, boolean reverse) {
    List<String> seen = new ArrayList<>();
    Span left = ALL;
    while (true) {
      TxnResult.Rows page =
          txn.say(new TxnCommand.Scan(left, limit, reverse), TxnResult.Rows.class);
      seen.addAll(rows(page));
      if (page.rows().size() < limit) {
        break;
      }
      Key last = page.rows().getLast().key();
      left = reverse ? new Span(left.start(), last) : new Span(last.next(), left.end());
    }
    List<String> expected = model.entrySet().stream().map(Object::toString).toList();
    assertThat(seen).isEqualTo(reverse ? expected.reversed() : expected);
  }

  @SeededTest(runs = 100)
  void pagesShowWhatIsStoredUnderWhatWasWritten(RandomGenerator random) {
    int rows = random.nextInt(1, 400);
    Session txn = afterLoading(rows);
    for (int runs = random.nextInt(6); runs > 0; runs--) {
      if (random.nextInt(3) == 0) {
        txn.spill();
      }
      int kind = random.nextInt(4);
      int end = random.nextInt(rows + 1);
      for (int row = random.nextInt(rows); row < end; row += random.nextInt(1, 3)) {
        switch (kind) {
          case 0 -> write(txn, key(row, rows), "changed");
          case 1 -> write(txn, key(row, rows) + "+", "new");
          default -> delete(txn, key(row, rows));
        }
      }
    }

    pagesShowTheModel(txn, random.nextInt(1, 50), random.nextBoolean());
  }

  @SeededTest(runs = 100)
  void readsBetweenWritesAndRollbacksShowTheModel(RandomGenerator random) {
    int rows = 300;
    Session txn = afterLoading(rows);
    txn.say(new TxnCommand.Savepoint("s"));
    var saved = new TreeMap<>(model);
    for (int step = 0; step < 120; step++) {
      int from = random.nextInt(rows);
      int to = random.nextInt(from, rows);
      switch (random.nextInt(30)) {
        case 0 -> txn.spill();
        case 1 -> {
          txn.say(new TxnCommand.Savepoint("s"));
          saved = new TreeMap<>(model);
        }
        case 2 -> {
          txn.say(new TxnCommand.RollbackTo("s"));
          model.clear();
          model.putAll(saved);
        }
        case 3, 4, 5, 6 ->
            List.copyOf(model.subMap(key(from, rows), key(to, rows)).keySet())
                .forEach(key -> delete(txn, key));
        case 7, 8, 9, 10 -> write(txn, key(from, rows) + (random.nextBoolean() ? "" : "+"), "new");
        default -> {
          String start = random.nextBoolean() ? "a" : key(from, rows);
          String end = random.nextBoolean() ? "d" : key(to, rows) + "~";
          firstRowsShowTheModel(txn, start, end, random);
        }
      }
    }
  }

  private void firstRowsShowTheModel(
      Session txn, String start, String end, RandomGenerator random) {
    int limit = random.nextInt(1, 6);
    boolean reverse = random.nextBoolean();
    Span span = new Span(Key.of(start), Key.of(end));
    List<String> seen = new ArrayList<>();
    if (random.nextBoolean()) {
      seen.addAll(rows(txn.say(new TxnCommand.Scan(span, limit, reverse))));
    } else {
      for (List<Span> left = List.of(span); !left.isEmpty() && seen.size() < limit; ) {
        var ranges = new TxnCommand.Ranges(left, 40, limit - seen.size(), reverse, false);
        TxnResult.Rows page = txn.say(ranges, TxnResult.Rows.class);
        seen.addAll(rows(page));
        left = page.rest();
      }
    }
    NavigableMap<String, String> within = model.subMap(start, true, end, false);
    assertThat(seen)
        .isEqualTo(
            (reverse ? within.descendingMap() : within)
                .entrySet().stream().limit(limit).map(Object::toString).toList());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSkippedSpanIsValidated(boolean asRanges) {
    var _ = afterLoading(90);
    Session txn = cluster.begin(Isolation.SNAPSHOT);
    List.copyOf(model.keySet()).forEach(key -> delete(txn, key));
    assertThat(rows(txn.say(new TxnCommand.Scan(ALL, 1, false)))).isEmpty();
    long sent = txn.sent(Request.Read.class);

    txn.say(
        asRanges
            ? new TxnCommand.Ranges(List.of(ALL), 1, 1, false, true)
            : new TxnCommand.Scan(ALL, 1, false, Long.MAX_VALUE, true, false, null, 0));
    assertThat((long) txn.sent(Request.Read.class)).isEqualTo(sent);
    cluster.put("b00040+", "new");
    // This later read of a deleted key pushes the commit timestamp above the insert.
    cluster.begin(Isolation.SERIALIZABLE).say(TestCommands.get("b00040+", "b00040"));

    assertThat(txn.say(FakeCluster.commit())).isInstanceOf(TxnResult.MustRestart.class);
  }

  @Test
  void aPageDoesNotFetchAllThatWasDeletedBehindIt() {
    Session txn = afterLoading(ROWS);
    for (int row = 0; row < ROWS; row += 2) {
      delete(txn, key(row, ROWS));
    }

    pagesShowTheModel(txn, 100, false);

    // Here the shards' keys do not interleave: what two of three tell is never used.
    assertThat(txn.rowsReceived()).isLessThan(4 * ROWS);
  }

  @Test
  void manyDeletedRowsArePassedInFewRounds() {
    Session txn = afterLoading(ROWS);
    for (int row = 0; row < ROWS - 1; row++) {
      delete(txn, key(row, ROWS));
    }

    assertThat(rows(txn.say(new TxnCommand.Scan(ALL, 1, false)))).containsExactly("c02999=stored");
    assertThat(txn.sent(Request.Read.class)).isLessThan(12);
  }
}
