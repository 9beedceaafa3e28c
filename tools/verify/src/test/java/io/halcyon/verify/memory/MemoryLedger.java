package io.halcyon.verify.memory;

import io.halcyon.checker.workloads.LedgerState;
import io.halcyon.verify.database.Ledger;
import io.halcyon.verify.database.Session;
import org.jspecify.annotations.Nullable;

/// A ledger in one key, whose subscribers never lag. Each loses its slot after some transactions.
record MemoryLedger(Session session) implements Ledger {
  private static final String HEAD = "ledger";
  private static final int TRANSACTIONS_PER_SLOT = 25;

  @Override
  public void create() {}

  @Override
  public long append() {
    return session.transact(txn -> {
      long next = head(txn.get(HEAD)) + 1;
      txn.put(HEAD, Long.toString(next));
      return next;
    });
  }

  private static long head(@Nullable String value) {
    return value == null ? 0 : Long.parseLong(value);
  }

  @Override
  public LedgerState state() {
    return LedgerState.after(head(session.get(HEAD)));
  }

  @Override
  public String position() {
    return "";
  }

  @Override
  public Subscriber subscriber(int number) {
    long last = (long) number * TRANSACTIONS_PER_SLOT;
    return new Subscriber() {
      @Override
      public void create() {}

      @Override
      public void subscribe() {}

      @Override
      public boolean isReady() {
        return true;
      }

      @Override
      public boolean hasApplied(String position) {
        return !hasLostSlot();
      }

      @Override
      public boolean hasLostSlot() {
        return MemoryLedger.this.state().head() > last;
      }

      @Override
      public LedgerState state() {
        return LedgerState.after(Math.min(last, MemoryLedger.this.state().head()));
      }

      @Override
      public void unsubscribe() {}
    };
  }
}
