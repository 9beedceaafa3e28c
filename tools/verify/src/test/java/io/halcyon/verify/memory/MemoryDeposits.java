package io.halcyon.verify.memory;

import io.halcyon.verify.database.Deposits;
import io.halcyon.verify.database.Session;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/// A ledger with one key for each entry, whose value is `token balance`.
///
/// @param sequence draws a key outside the depositing transaction
record MemoryDeposits(Session session, LongSupplier sequence) implements Deposits {
  private static final String PREFIX = "deposit/";

  @Override
  public void create() {}

  @Override
  public void deposit(long token) {
    session.transact(txn -> {
      List<Entry> entries = entries(txn.scan(PREFIX));
      long balance = entries.isEmpty() ? 0 : entries.getLast().balance();
      txn.put(PREFIX + "%019d".formatted(sequence.getAsLong()), token + " " + (balance + 1));
      return true;
    });
  }

  @Override
  public List<Entry> entries() {
    return session.transact(txn -> entries(txn.scan(PREFIX)));
  }

  private static List<Entry> entries(Map<String, String> pairs) {
    return pairs.values().stream()
        .map(value -> value.split(" ", -1))
        .map(words -> new Entry(Long.parseLong(words[0]), Long.parseLong(words[1])))
        .toList();
  }
}
