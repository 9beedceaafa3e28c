package io.halcyon.verify.memory;

import io.halcyon.verify.database.BulkCounter;
import io.halcyon.verify.database.Session;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A bulk counter of a few keys; an absent key is 0.
record MemoryBulkCounter(Session session) implements BulkCounter {
  private static final List<String> KEYS = List.of("bulk/0", "bulk/1", "bulk/2", "bulk/3");

  @Override
  public void create() {}

  @Override
  public long increment() {
    return session.transact(txn -> {
      long next = value(txn.get(KEYS.getFirst())) + 1;
      KEYS.forEach(key -> txn.put(key, Long.toString(next)));
      return next;
    });
  }

  @Override
  public long readAll() {
    // The lowest value, so that a partial increment shows as a counter that goes back.
    return session.transact(
        txn -> KEYS.stream().mapToLong(key -> value(txn.get(key))).min().orElseThrow());
  }

  @Override
  public long readOne(int choice) {
    return value(session.get(KEYS.get(choice % KEYS.size())));
  }

  private static long value(@Nullable String text) {
    return text == null ? 0 : Long.parseLong(text);
  }
}
