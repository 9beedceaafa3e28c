package io.halcyon.sql.engine;

import io.halcyon.sql.catalog.TableDescriptor;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Of which tables a transaction has read ranges, rather than single keys. Owned by its thread.
final class Scans {
  private final Supplier<Stream<TableDescriptor>> used;

  /// The numbers that their keys are stored under.
  private final Set<Integer> numbers = new HashSet<>();

  /// @param used returns the tables that the transaction shares with others
  Scans(Supplier<Stream<TableDescriptor>> used) {
    this.used = used;
  }

  /// @param start a range's first stored key
  void note(byte[] start) {
    number(start, 1).ifPresent(numbers::add);
  }

  /// Returns the table that a key belongs to, if ranges of it were read; else null.
  ///
  /// @param key without its keyspace, as conflicts name it
  @Nullable TableDescriptor tableOf(byte[] key) {
    return number(key, 0)
        .filter(numbers::contains)
        .flatMap(number -> used.get().filter(table -> stores(table, number)).findAny())
        .orElse(null);
  }

  private static boolean stores(TableDescriptor table, int number) {
    return table.storage() == number
        || table.indexes().stream().anyMatch(index -> index.storage() == number);
  }

  private static Optional<Integer> number(byte[] key, int offset) {
    return key.length < offset + Integer.BYTES
        ? Optional.empty()
        : Optional.of(ByteBuffer.wrap(key).getInt(offset));
  }
}
