package io.halcyon.cluster.interleaving;

import io.halcyon.checker.transactions.IsolationModel;
import io.halcyon.checker.transactions.TransactionChecker;
import io.halcyon.checker.transactions.TransactionHistory;
import io.halcyon.checker.transactions.TransactionRecorder.Open;
import io.halcyon.checker.transactions.Verdict;
import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/// Transactions that read and append to lists, each of which is a row. They use a few keys at a
/// time, and move on to new ones, so that reads often find no row.
final class ListWorkload implements Workload {
  private static final int KEYS = 3;
  private static final int TRANSACTIONS_PER_KEY = 4;

  private final IsolationModel model;
  private final List<Session.Level> levels;
  private int transactions;
  private long elements;

  /// @param model that of the weakest level
  ListWorkload(IsolationModel model, Session.Level... levels) {
    this.model = model;
    this.levels = List.of(levels);
  }

  @Override
  public List<Session.Level> levels() {
    return levels;
  }

  @Override
  public void createTables(Session session, String options) {
    session.run("CREATE TABLE list (k int PRIMARY KEY, v text) " + options);
  }

  @Override
  public void runTransaction(Session session) {
    RandomGenerator random = session.random();
    int first = transactions++ / TRANSACTIONS_PER_KEY;
    if (random.nextInt(4) == 0) {
      session.autocommit(history -> append(session, history, first + random.nextInt(KEYS)));
      return;
    }
    session.inBlock(history -> {
      for (int rounds = random.nextInt(1, 3); rounds > 0; rounds--) {
        int read = first + random.nextInt(KEYS);
        switch (random.nextInt(8)) {
          case 0, 1 -> read(session, history, read, "");
          case 2, 3, 4 -> scan(session, history, first, first + KEYS - 1);
          case 5, 6 -> readByError(session, history, read);
          default ->
              read(session, history, read, random.nextBoolean() ? "FOR SHARE" : "FOR UPDATE");
        }
        int written = first + random.nextInt(KEYS);
        if (random.nextInt(5) == 0) {
          readModifyWrite(session, history, written);
        } else {
          append(session, history, written);
        }
      }
    });
  }

  private void append(Session session, Open history, int key) {
    history.append("list " + key, ++elements);
    session.run(
        "INSERT INTO list VALUES (%d, ' %d') ON CONFLICT (k) DO UPDATE SET v = list.v || excluded.v"
            .formatted(key, elements));
  }

  private void readModifyWrite(Session session, Open history, int key) {
    boolean locks = session.level() == Session.Level.READ_COMMITTED;
    String list = read(session, history, key, locks ? "FOR UPDATE" : "");
    if (list.isEmpty()) {
      append(session, history, key);
    } else {
      history.append("list " + key, ++elements);
      session.run("UPDATE list SET v = '%s %d' WHERE k = %d".formatted(list, elements, key));
    }
  }

  private static String read(Session session, Open history, int key, String lock) {
    List<List<String>> rows = session.query("SELECT v FROM list WHERE k = " + key + " " + lock);
    String list = rows.isEmpty() ? "" : rows.getFirst().getFirst();
    history.readList("list " + key, elementsOf(list));
    return list;
  }

  private static void scan(Session session, Open history, int first, int last) {
    Map<String, String> found = new HashMap<>();
    session
        .query("SELECT k, v FROM list WHERE k BETWEEN %d AND %d ORDER BY k".formatted(first, last))
        .forEach(row -> found.put(row.getFirst(), row.getLast()));
    for (int key = first; key <= last; key++) {
      history.readList("list " + key, elementsOf(found.getOrDefault(String.valueOf(key), "")));
    }
  }

  /// Learns a list from the message of a statement that fails.
  private static void readByError(Session session, Open history, int key) {
    session.run("SAVEPOINT s");
    try {
      session.run("SELECT concat('<', (SELECT v FROM list WHERE k = %d), '>')::int".formatted(key));
    } catch (SqlError e) {
      if (!e.sqlState().equals(SqlState.INVALID_TEXT_REPRESENTATION)) {
        throw e;
      }
      history.readList("list " + key, elementsOf(e.message().replaceAll(".*<|>.*", "")));
    }
    session.run("ROLLBACK TO s");
  }

  static long[] elementsOf(String list) {
    return Arrays.stream(list.split(" ", -1)).skip(1).mapToLong(Long::parseLong).toArray();
  }

  @Override
  public void readAll(Session session) {
    int last = transactions / TRANSACTIONS_PER_KEY + KEYS;
    session.autocommit(history -> scan(session, history, 0, last));
  }

  @Override
  public List<String> check(TransactionHistory history, int deadlocks) {
    Verdict verdict = new TransactionChecker().check(history, model);
    return verdict.valid() ? List.of() : List.of(verdict.explanation());
  }
}
