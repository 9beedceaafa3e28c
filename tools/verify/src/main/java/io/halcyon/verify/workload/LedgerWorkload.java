package io.halcyon.verify.workload;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.Elements;
import io.halcyon.verify.database.Deposits;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/// Clients append to a ledger with serial keys, each time with the last balance plus one. A
/// transaction that commits with a key that is older than its snapshot forks the ledger, and the
/// deposit is then not counted.
final class LedgerWorkload implements Workload {
  /// The set of the deposits' tokens.
  static final String DEPOSITS = "deposits";

  /// The list of the balances, in the order of the keys.
  static final String BALANCES = "balances";

  private final TxnLog log;
  private final AtomicLong tokens = new AtomicLong();

  LedgerWorkload(WorkloadContext context) {
    log = new TxnLog(context.operationsMax());
  }

  @Override
  public List<Step> opening() {
    return List.of(client -> OperationOutcome.of(deposits(client)::create));
  }

  @Override
  public OperationOutcome step(Client client) {
    long token = tokens.incrementAndGet();
    return log.write(
        client,
        new Action.Append(DEPOSITS, token),
        writer -> {
          deposits(writer).deposit(token);
          return List.of();
        });
  }

  @Override
  public List<Step> closing() {
    return List.of(this::audit);
  }

  private OperationOutcome audit(Client client) {
    return log.tell(
        client,
        actions -> {
          List<Deposits.Entry> entries = deposits(client).entries();
          actions.add(read(DEPOSITS, entries, Deposits.Entry::token));
          actions.add(read(BALANCES, entries, Deposits.Entry::balance));
        });
  }

  private static Action read(
      String key, List<Deposits.Entry> entries, ToLongFunction<Deposits.Entry> column) {
    return new Action.ReadList(key, Elements.of(entries.stream().mapToLong(column).toArray()));
  }

  private static Deposits deposits(Client client) {
    return client.session().tables().deposits();
  }

  @Override
  public WorkloadHistory history() {
    return new WorkloadHistory.Transactions(log.history());
  }
}
