package io.halcyon.sql.engine.schemachange;

import io.halcyon.sql.storage.KeyLoad;
import java.util.function.LongConsumer;

/// A bulk load that reports the size of each key and value first.
///
/// @param onBytes may refuse the key by throwing
record MeteredLoad(KeyLoad target, LongConsumer onBytes) implements KeyLoad {
  @Override
  public void put(byte[] key, byte[] value) {
    onBytes.accept(key.length + value.length);
    target.put(key, value);
  }

  @Override
  public void expectShortRuns() {
    target.expectShortRuns();
  }

  @Override
  public void finish() {
    target.finish();
  }

  @Override
  public void close() {
    target.close();
  }
}
