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
