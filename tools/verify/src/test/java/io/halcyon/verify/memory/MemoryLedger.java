package io.halcyon.verify.memory;

import io.halcyon.checker.workloads.LedgerState;
import io.halcyon.verify.database.Ledger;
import io.halcyon.verify.database.Session;
import io.halcyon.verify.database.Txn;

/// A ledger in one key, whose subscriber never lags.
record MemoryLedger(Session session) implements Ledger {
  private static final String HEAD = "ledger";

  @Override
  public void create() {}

  @Override
  public boolean subscribe() {
    return true;
  }

  @Override
  public long append() {
    return session.transact(txn -> {
      long next = head(txn) + 1;
      txn.put(HEAD, Long.toString(next));
      return next;
    });
  }

  private static long head(Txn txn) {
    String head = txn.get(HEAD);
    return head == null ? 0 : Long.parseLong(head);
  }

  @Override
  public LedgerState publisher() {
    return session.transact(txn -> LedgerState.after(head(txn)));
  }

  @Override
  public LedgerState subscriber() {
    return publisher();
  }

  @Override
  public String position() {
    return "";
  }

  @Override
  public boolean hasApplied(String position) {
    return true;
  }
}
