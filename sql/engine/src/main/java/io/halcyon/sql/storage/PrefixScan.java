package io.halcyon.sql.storage;

import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiConsumer;

/// Reads all keys with a prefix, a page at a time. Stateless.
public final class PrefixScan {
  /// The number of keys of one request.
  public static final int PAGE = 500;

  private static final byte[] NO_PART = new byte[0];

  private PrefixScan() {}

  /// Returns the range of the keys with a prefix and without a distribution part.
  public static KeyRange range(byte[] prefix) {
    return new KeyRange(prefix, StoredKey.prefixEnd(prefix), NO_PART);
  }

  /// Passes the keys and their values to a consumer, in key order.
  ///
  /// @param prefix the prefix of keys without a distribution part, which are all on one shard
  public static void forEach(
      StorageReads transaction, byte[] prefix, BiConsumer<byte[], byte[]> consumer) {
    byte[] start = prefix;
    byte[] end = Objects.requireNonNull(StoredKey.prefixEnd(prefix));
    while (true) {
      ScanPage page = transaction.scan(new ScanRequest(start, end, NO_PART, PAGE, false));
      for (int row = 0; row < page.keys().size(); row++) {
        consumer.accept(page.keys().get(row), page.values().get(row));
      }
      if (!page.more()) {
        return;
      }
      byte[] last = page.keys().getLast();
      start = Arrays.copyOf(last, last.length + 1);
    }
  }
}
