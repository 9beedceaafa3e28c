package io.halcyon.chaos.progress;

import io.halcyon.client.HalcyonClient;

/// The only user of some keys or of a table. It retries nothing. Owned by one thread.
interface UncontendedSession extends AutoCloseable {
  /// The number of its keys or rows, which is constant.
  int KEYS = 32;

  /// How many of them a transaction on several shards writes.
  int SEVERAL = 6;

  /// What a transaction does.
  enum Shape {
    ONE_SHARD("one key"),
    SEVERAL_SHARDS("several keys"),
    SCAN("a scan and several keys");

    private final String title;

    Shape(String title) {
      this.title = title;
    }

    String title() {
      return title;
    }
  }

  String name();

  /// Creates what the transactions need. Idempotent.
  void setUp(HalcyonClient router);

  /// Runs one transaction, and throws what the client library throws.
  ///
  /// @param first the first key to write, at most `KEYS - SEVERAL`
  void transact(HalcyonClient router, Shape shape, int first);

  @Override
  void close();
}
