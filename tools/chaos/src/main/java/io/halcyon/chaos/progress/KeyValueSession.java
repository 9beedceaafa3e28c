package io.halcyon.chaos.progress;

import io.halcyon.client.HalcyonClient;
import io.halcyon.client.Scan;
import io.halcyon.client.Transaction;
import io.halcyon.client.TransactionOptions;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// Runs key-value transactions on the keys under a prefix of its own.
final class KeyValueSession implements UncontendedSession {
  private final TransactionOptions options;
  private final String level;
  private final String prefix;

  KeyValueSession(TransactionOptions.Isolation isolation) {
    this.options = TransactionOptions.DEFAULT.isolation(isolation);
    this.level = isolation.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    this.prefix = "chaos/uncontended/" + isolation.name() + "/";
  }

  @Override
  public String name() {
    return "key-value " + level;
  }

  @Override
  public void setUp(HalcyonClient router) {
    router.transact(txn -> {
      keys(0, KEYS).forEach(key -> txn.put(key, key));
      return true;
    });
  }

  @Override
  public void transact(HalcyonClient router, Shape shape, int first) {
    List<byte[]> keys = keys(first, shape == Shape.ONE_SHARD ? 1 : SEVERAL);
    try (Transaction txn = router.begin(options)) {
      switch (shape) {
        case ONE_SHARD -> txn.lock(keys.getFirst());
        case SEVERAL_SHARDS -> txn.getAll(keys);
        case SCAN -> txn.scan(Scan.prefix(prefix));
      }
      keys.forEach(key -> txn.put(key, key));
      txn.commit();
    }
  }

  private List<byte[]> keys(int first, int count) {
    return IntStream.range(first, first + count)
        .mapToObj(number -> (prefix + number).getBytes(StandardCharsets.UTF_8))
        .toList();
  }

  @Override
  public void close() {}
}
