package io.halcyon.sql.table.write;

import io.halcyon.sql.encoding.EntryWrites;
import io.halcyon.sql.storage.ReadsAndWrites;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes index entries directly to a transaction, without buffering.
public record DirectWrites(ReadsAndWrites transaction) implements EntryWrites {
  @Override
  public void put(byte[] key, byte[] value) {
    transaction.put(key, value);
  }

  @Override
  public void delete(byte[] key) {
    transaction.delete(key);
  }

  @Override
  public List<byte @Nullable []> get(List<byte[]> keys) {
    return transaction.get(keys);
  }

  @Override
  public List<byte @Nullable []> peek(List<byte[]> keys) {
    return transaction.peek(keys);
  }
}
