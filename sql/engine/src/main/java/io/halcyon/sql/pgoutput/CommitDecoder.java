package io.halcyon.sql.pgoutput;

import static java.util.Objects.requireNonNull;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.table.write.ChangeRecords;
import io.halcyon.sql.table.write.EntrySorter;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decodes the changed keys of one timestamp: first the change records of its transactions, then
/// the net changes of the rows that no record accounts for
/// (docs/internals/logical-decoding.md#change-records). Not thread-safe.
final class CommitDecoder implements AutoCloseable {
  // The last byte of a key in `rows`, so a row's records sort directly before its change.
  private static final byte RECORDED = 0;
  private static final byte CHANGED = 1;

  /// The transaction that has changed the catalog, if it writes change records.
  ///
  /// @param unpublished the tables that it has written while they were not published
  private record CatalogCommit(long transaction, Set<Integer> unpublished) {}

  /// What is collected once the timestamp has a change record.
  ///
  /// @param records by position
  /// @param rows the keys in the records, and the changes of rows
  private record Sorters(EntrySorter records, EntrySorter rows) {}

  private final long timestamp;
  private final PublishedCatalog before;
  private final ValueFormat format;
  private final ProcessMemory memory;
  private final DecoderOutput output;
  private final PendingTransaction transaction;
  private final UnorderedChanges netChanges;
  private PublishedCatalog after;
  private @Nullable CatalogCommit catalogCommit;
  private @Nullable Sorters sorters;

  /// The tables whose rows were read from new storage; null until that is decided.
  private @Nullable Set<Integer> scanned = Set.of();

  private byte[] lastRecorded = {};

  /// @param before the catalog below the timestamp
  CommitDecoder(
      long timestamp,
      PublishedCatalog before,
      ValueFormat format,
      ProcessMemory memory,
      DecoderOutput output) {
    this.timestamp = timestamp;
    this.before = before;
    this.after = before;
    this.format = format;
    this.memory = memory;
    this.output = output;
    this.transaction = new PendingTransaction(timestamp, memory.space());
    this.netChanges = new UnorderedChanges(memory.space());
  }

  long timestamp() {
    return timestamp;
  }

  /// Takes the catalog that is committed at this timestamp, before any other change.
  void onCatalog(PublishedCatalog committed) {
    after = committed;
    scanned = null;
  }

  /// Takes a change record. It sorts before the rows of its placement group.
  void onRecord(byte[] key, byte[] value) {
    byte[] position = ChangeRecords.position(key);
    if (ChangeRecords.kind(value) == ChangeRecords.Kind.CATALOG_COMMIT) {
      catalogCommit =
          new CatalogCommit(
              ChangeRecords.transaction(position),
              Set.copyOf(ChangeRecords.unpublishedTables(value)));
      return;
    }
    if (sorters == null) {
      sorters = new Sorters(new EntrySorter(memory), new EntrySorter(memory));
    }
    add(position, value, sorters.records());
  }

  /// Takes the change of any other key.
  void onKey(byte[] key, byte @Nullable [] value, byte @Nullable [] replaced) {
    Integer table = after.tableOf(key);
    if (table == null
        || scanned().contains(table)
        || (catalogCommit != null
            && (before.tableOf(key) == null || catalogCommit.unpublished().contains(table)))) {
      return;
    }
    if (sorters == null) {
      decodeRow(key, value, replaced);
      return;
    }
    // A stored row is never empty.
    ByteSink both = new ByteSink();
    both.unsigned(value == null ? 0 : value.length);
    both.bytes(value == null ? new byte[0] : value);
    both.bytes(replaced == null ? new byte[0] : replaced);
    add(marked(key, CHANGED), both.toBytes(), sorters.rows());
  }

  private Set<Integer> scanned() {
    if (scanned == null) {
      scanned =
          catalogCommit != null
              ? Set.of()
              : new StorageChanges(before, after, timestamp, netChanges, format, memory, output)
                  .decode();
    }
    return scanned;
  }

  private static byte[] marked(byte[] key, byte mark) {
    byte[] marked = Arrays.copyOf(key, key.length + 1);
    marked[key.length] = mark;
    return marked;
  }

  private static void add(byte[] key, byte[] value, EntrySorter sorter) {
    sorter.add(key, value);
    if (sorter.isOutOfSpace()) {
      throw new SqlError(SqlState.DISK_FULL, "there is no spill space to decode a transaction")
          .withHint("Raise router.sql.spill-bytes-max.");
    }
  }

  private void decodeRow(byte[] key, byte @Nullable [] value, byte @Nullable [] replaced) {
    TableEncoder encoder = after.encoder(requireNonNull(after.tableOf(key)));
    StoredRows rows = encoder.rows();
    if (value != null && replaced != null) {
      if (!rows.isMaintenance(key, value, replaced, timestamp)) {
        encoder.update(
            rows.decode(key, replaced, timestamp - 1),
            rows.decode(key, value, timestamp),
            netChanges);
      }
    } else if (value != null) {
      encoder.insert(rows.decode(key, value, timestamp), netChanges);
    } else if (replaced != null) {
      encoder.delete(rows.decode(key, replaced, timestamp - 1), netChanges);
    }
  }

  /// Sends the timestamp's transaction, after all its keys have been passed.
  ///
  /// @param described the relations as the client knows them, by id; updated
  void send(Map<Integer, RelationMessages> described) {
    var _ = scanned();
    Sorters sorted = sorters;
    if (sorted != null) {
      Map<Long, RecordedChanges> transactions = new HashMap<>();
      sorted
          .records()
          .drain(
              (position, value) ->
                  transactions
                      .computeIfAbsent(
                          ChangeRecords.transaction(position), id -> recorded(id, sorted.rows()))
                      .add(value),
              output::onProgress);
      sorted.rows().drain(this::decodeUnlessRecorded, output::onProgress);
    }
    netChanges.moveTo(transaction, output::onProgress);
    transaction.send(output, described);
  }

  /// The other transactions of the timestamp may already have seen its catalog. If they have not,
  /// their tables are the same in both.
  private RecordedChanges recorded(long id, EntrySorter rows) {
    return new RecordedChanges(
        catalogCommit != null && catalogCommit.transaction() == id ? before : after,
        timestamp,
        transaction,
        key -> add(marked(key, RECORDED), new byte[0], rows),
        memory.space(),
        output);
  }

  private void decodeUnlessRecorded(byte[] marked, byte[] both) {
    byte[] key = Arrays.copyOf(marked, marked.length - 1);
    if (marked[key.length] == RECORDED) {
      lastRecorded = key;
    } else if (!Arrays.equals(key, lastRecorded)) {
      ByteSource in = new ByteSource(both);
      byte[] value = in.slice((int) in.unsigned()).rest();
      byte[] replaced = in.rest();
      decodeRow(key, value.length == 0 ? null : value, replaced.length == 0 ? null : replaced);
    }
  }

  @Override
  public void close() {
    try (transaction;
        netChanges) {
      if (sorters != null) {
        sorters.records().close();
        sorters.rows().close();
      }
    }
  }
}
