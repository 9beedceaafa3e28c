package io.halcyon.verify.memory;

import io.halcyon.verify.database.BulkCounter;
import io.halcyon.verify.database.Session;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A bulk counter of a few keys; an absent key is 0.
record MemoryBulkCounter(Session session, String name) implements BulkCounter {
  private List<String> keys() {
    return List.of(name + "/0", name + "/1", name + "/2", name + "/3");
  }

  @Override
  public void create() {}

  @Override
  public long increment() {
    return session.transact(txn -> {
      long next = value(txn.get(keys().getFirst())) + 1;
      keys().forEach(key -> txn.put(key, Long.toString(next)));
      return next;
    });
  }

  @Override
  public long readAll() {
    // The lowest value, so that a partial increment shows as a counter that goes back.
    return session.transact(
        txn -> keys().stream().mapToLong(key -> value(txn.get(key))).min().orElseThrow());
  }

  @Override
  public long readOne(int choice) {
    return value(session.get(keys().get(choice % keys().size())));
  }

  private static long value(@Nullable String text) {
    return text == null ? 0 : Long.parseLong(text);
  }
}
