package io.halcyon.cluster.interleaving;

import io.halcyon.checker.transactions.IsolationModel;
import io.halcyon.checker.transactions.TransactionChecker;
import io.halcyon.checker.transactions.TransactionHistory;
import io.halcyon.checker.transactions.TransactionRecorder.Open;
import io.halcyon.checker.transactions.Verdict;
import java.util.ArrayList;
import java.util.List;

/// Transactions that append to the list in one row, which they find by either of its unique keys.
/// Each statement locks the row before its index entry, so none may meet a deadlock.
final class UpsertWorkload implements Workload {
  private static final String LIST = "list";
  private static final List<String> APPENDS =
      List.of(
          "INSERT INTO account AS a VALUES (2, 'a', ' %d') ON CONFLICT (email) DO UPDATE SET v = a.v || excluded.v",
          "INSERT INTO account AS a VALUES (1, 'a', ' %d') ON CONFLICT (id) DO UPDATE SET v = a.v || excluded.v",
          "UPDATE account SET v = v || ' %d' WHERE email = 'a'",
          "UPDATE account SET v = v || ' %d' WHERE id = 1");

  private long elements;

  @Override
  public List<Session.Level> levels() {
    return List.of(Session.Level.READ_COMMITTED);
  }

  @Override
  public void createTables(Session session, String options) {
    session.run("CREATE TABLE account (id int PRIMARY KEY, email text UNIQUE, v text) " + options);
    session.run("INSERT INTO account VALUES (1, 'a', '')");
  }

  @Override
  public void runTransaction(Session session) {
    if (session.random().nextInt(3) == 0) {
      session.autocommit(history -> append(session, history));
      return;
    }
    session.inBlock(history -> {
      switch (session.random().nextInt(3)) {
        case 0 -> session.run("SELECT FROM account WHERE id = 1 FOR UPDATE");
        case 1 -> append(session, history);
        default -> {
          session.run("UPDATE account SET email = 'b' WHERE id = 1");
          session.run("UPDATE account SET email = 'a' WHERE id = 1");
        }
      }
      append(session, history);
    });
  }

  private void append(Session session, Open history) {
    String statement = APPENDS.get(session.random().nextInt(APPENDS.size()));
    history.append(LIST, ++elements);
    String list =
        session.query(statement.formatted(elements) + " RETURNING v").getFirst().getFirst();
    history.readList(LIST, ListWorkload.elementsOf(list));
  }

  @Override
  public void readAll(Session session) {
    session.autocommit(history ->
        history.readList(
            LIST,
            ListWorkload.elementsOf(session.query("SELECT v FROM account").getFirst().getFirst())));
  }

  @Override
  public List<String> check(TransactionHistory history, int deadlocks) {
    List<String> violations = new ArrayList<>();
    // Transactions that first lock the only row run one after the other, at any level.
    Verdict verdict = new TransactionChecker().check(history, IsolationModel.STRICT_SERIALIZABLE);
    if (!verdict.valid()) {
      violations.add(verdict.explanation());
    }
    if (deadlocks > 0) {
      violations.add(deadlocks + " needless deadlocks");
    }
    return violations;
  }
}
