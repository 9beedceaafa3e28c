package io.halcyon.cluster.interleaving;

import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.TransactionHistory;
import io.halcyon.checker.transactions.TransactionRecorder.Open;
import io.halcyon.checker.workloads.RunningBalanceCheck;
import io.halcyon.checker.workloads.SequenceCheck;
import io.halcyon.checker.workloads.WorkloadVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Transactions that add 1 to the balance of a ledger's newest entry, which is the one with the
/// greatest id. So the ids must increase in the order of the commits, also across attempts.
final class LedgerWorkload implements Workload {
  private static final String IDS = "ids";
  private static final String BALANCES = "balances";
  private static final String NEXT_BALANCE =
      "coalesce((SELECT balance FROM ledger WHERE balance > 0 ORDER BY id DESC LIMIT 1), 0) + 1";

  private int entries;

  @Override
  public List<Session.Level> levels() {
    return List.of(Session.Level.SERIALIZABLE);
  }

  @Override
  public void createTables(Session session, String options) {
    session.run("CREATE TABLE ledger (id bigserial PRIMARY KEY, balance bigint) " + options);
  }

  @Override
  public void runTransaction(Session session) {
    switch (session.random().nextInt(5)) {
      case 0 -> session.autocommit(history -> insert(session, history, "DEFAULT", NEXT_BALANCE));
      case 1 ->
          session.autocommit(
              history -> insert(session, history, "nextval('ledger_id_seq')", NEXT_BALANCE));
      case 2 ->
          session.inBlock(history -> {
            String balance = session.query("SELECT " + NEXT_BALANCE).getFirst().getFirst();
            insert(session, history, "DEFAULT", balance);
          });
      case 3 ->
          session.inBlock(_ -> session.run("INSERT INTO ledger (balance) SELECT " + NEXT_BALANCE));
      default ->
          session.inBlock(_ -> {
            session.run("INSERT INTO ledger (balance) VALUES (0)");
            session.run(
                "UPDATE ledger SET balance = %s WHERE id = currval('ledger_id_seq')"
                    .formatted(NEXT_BALANCE));
          });
    }
  }

  private static void insert(Session session, Open history, String id, String balance) {
    List<List<String>> rows =
        session.query("INSERT INTO ledger VALUES (%s, %s) RETURNING id".formatted(id, balance));
    history.append(IDS, Long.parseLong(rows.getFirst().getFirst()));
  }

  @Override
  public void readAll(Session session) {
    session.autocommit(history -> {
      List<List<String>> rows = session.query("SELECT balance FROM ledger ORDER BY id");
      entries = rows.size();
      history.readList(
          BALANCES, rows.stream().mapToLong(row -> Long.parseLong(row.getFirst())).toArray());
    });
  }

  @Override
  public List<String> check(TransactionHistory history, int deadlocks) {
    List<String> violations = new ArrayList<>();
    Stream.of(new RunningBalanceCheck(BALANCES), new SequenceCheck(IDS, true))
        .map(check -> check.check(history))
        .filter(verdict -> !verdict.valid())
        .map(WorkloadVerdict::explanation)
        .forEach(violations::add);
    int writers = history.count(ClientOutcome.COMMITTED) - 1;
    if (entries != writers) {
      violations.add(writers + " commits have left " + entries + " entries");
    }
    return violations;
  }
}
