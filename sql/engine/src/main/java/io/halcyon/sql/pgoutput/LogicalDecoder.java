package io.halcyon.sql.pgoutput;

import io.halcyon.sql.engine.catalog.ChangefeedSchema;
import io.halcyon.sql.engine.catalog.LayoutCache;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.value.Bytes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Turns the changes of stored keys into the transactions of `pgoutput`. The caller watches the
/// {@link #prefixes}, and passes their changes in the order of timestamp and key.
///
/// The catalog's version sorts before all rows, so a transaction's rows are decoded with the tables
/// and publications that it commits. All changes of one timestamp form one transaction. Owned by
/// one thread.
public final class LogicalDecoder implements AutoCloseable {
  private static final byte[] VERSION = ChangefeedSchema.versionKey();

  /// What a decoder reads.
  ///
  /// @param catalogs returns the catalog at a timestamp, as seen from the publications' database;
  ///   the timestamps ascend
  public record Source(
      Storage storage, LongFunction<LayoutCache> catalogs, List<String> publications) {}

  private final Source source;
  private final ValueFormat format;
  private final ProcessMemory memory;
  private final DecoderOutput output;
  private final Map<Integer, RelationMessages> described = new HashMap<>();
  private PublishedCatalog catalog;
  private @Nullable PendingTransaction pending;

  /// The tables whose rows the pending transaction has read from new storage.
  private Set<Integer> scanned = Set.of();

  /// @param after the timestamp above which changes will be passed
  public LogicalDecoder(
      Source source, long after, ValueFormat format, ProcessMemory memory, DecoderOutput output) {
    this.source = source;
    this.format = format;
    this.memory = memory;
    this.output = output;
    this.catalog = catalogAt(after);
  }

  private PublishedCatalog catalogAt(long timestamp) {
    return new PublishedCatalog(
        source.catalogs().apply(timestamp), source.publications(), source.storage(), format);
  }

  /// Returns the names of the publications that do not exist at the decoder's position.
  public List<String> missingPublications() {
    return List.copyOf(catalog.missing());
  }

  /// Returns the prefixes of the keys to watch.
  public List<byte[]> prefixes() {
    return catalog.prefixes().stream().map(Bytes::array).toList();
  }

  /// Takes the next change.
  ///
  /// @param value null if the key was deleted
  /// @param replaced null if the key was absent
  /// @return whether the {@link #prefixes} have changed; they apply to the rest of this timestamp
  public boolean change(
      long timestamp, byte[] key, byte @Nullable [] value, byte @Nullable [] replaced) {
    resolve(timestamp - 1);
    PendingTransaction transaction =
        pending == null ? new PendingTransaction(timestamp, memory.space()) : pending;
    pending = transaction;
    if (Arrays.equals(key, VERSION)) {
      return changeCatalog(transaction);
    }
    Integer table = catalog.tableOf(key);
    if (table == null || scanned.contains(table)) {
      return false;
    }
    TableEncoder encoder = catalog.encoder(table);
    StoredRows rows = encoder.rows();
    if (value != null && replaced != null) {
      if (!rows.isMaintenance(key, value, replaced, timestamp)) {
        encoder.update(
            rows.decode(key, replaced, timestamp - 1),
            rows.decode(key, value, timestamp),
            transaction);
      }
    } else if (value != null) {
      encoder.insert(rows.decode(key, value, timestamp), transaction);
    } else if (replaced != null) {
      encoder.delete(rows.decode(key, replaced, timestamp - 1), transaction);
    }
    return false;
  }

  private boolean changeCatalog(PendingTransaction transaction) {
    PublishedCatalog before = catalog;
    catalog = catalogAt(transaction.timestamp());
    for (String name : catalog.missing()) {
      if (!before.missing().contains(name)) {
        output.warn(
            new SqlError(
                SqlState.WARNING,
                "publication \"%s\" was dropped or renamed, and publishes no more changes"
                    .formatted(name)));
      }
    }
    described.keySet().removeIf(id -> catalog.snapshot().find(id) == null);
    scanned = new StorageChanges(before, catalog, transaction, format, memory, output).decode();
    return !catalog.prefixes().equals(before.prefixes());
  }

  /// Declares that all changes at or below a timestamp have been passed, and sends them.
  public void resolve(long timestamp) {
    PendingTransaction transaction = pending;
    if (transaction != null && transaction.timestamp() <= timestamp) {
      transaction.send(output, described);
      close();
    }
  }

  /// Discards the pending transaction.
  @Override
  public void close() {
    PendingTransaction transaction = pending;
    pending = null;
    scanned = Set.of();
    if (transaction != null) {
      transaction.close();
    }
  }
}
