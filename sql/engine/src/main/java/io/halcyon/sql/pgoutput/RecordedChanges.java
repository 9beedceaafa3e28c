package io.halcyon.sql.pgoutput;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.PublicationDescriptor.Operation;
import io.halcyon.sql.catalog.PublishedTable;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.sql.table.write.ChangeRecords;
import io.halcyon.sql.table.write.ChangeRecords.Change;
import io.halcyon.sql.table.write.ChangeRecords.Row;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Decodes the {@link ChangeRecords} of one transaction, each change with the catalog that the
/// transaction had at its time. Not thread-safe.
final class RecordedChanges {
  private final long timestamp;
  private final PendingTransaction transaction;
  private final Consumer<byte[]> onRowKey;
  private final SpillSpace space;
  private final DecoderOutput output;
  private ByteArrayOutputStream parts = new ByteArrayOutputStream();
  private PublishedCatalog catalog;

  /// @param catalog without the transaction's own edits
  /// @param onRowKey receives the key of each row that the records account for
  RecordedChanges(
      PublishedCatalog catalog,
      long timestamp,
      PendingTransaction transaction,
      Consumer<byte[]> onRowKey,
      SpillSpace space,
      DecoderOutput output) {
    this.catalog = catalog;
    this.timestamp = timestamp;
    this.transaction = transaction;
    this.onRowKey = onRowKey;
    this.space = space;
    this.output = output;
  }

  /// Takes the value of the transaction's next record.
  void add(byte[] value) {
    parts.write(value, 1, value.length - 1);
    if (ChangeRecords.kind(value) == ChangeRecords.Kind.LAST_PART) {
      byte[] whole = parts.toByteArray();
      parts = new ByteArrayOutputStream();
      ChangeRecords.read(whole, this::decode);
    }
  }

  private void decode(Change change) {
    output.onProgress();
    if (!(change instanceof ChangeRecords.CatalogStep)) {
      catalog.requirePublications();
    }
    switch (change) {
      case ChangeRecords.CatalogStep(var written, var removed) ->
          catalog = catalog.with(written, removed);
      case ChangeRecords.Rows rows -> decodeRows(rows);
      case ChangeRecords.Truncate(var tables, int options) -> truncate(tables, options);
      case ChangeRecords.Message message -> {
        if (output.wantsMessages()) {
          transaction.message(message, catalog.encoding());
        }
      }
      case ChangeRecords.Load(int table) -> {
        if (catalog.publishes(table)) {
          catalog.encoder(table).insertAll(timestamp - 1, output, transaction);
        }
      }
    }
  }

  private void truncate(List<Integer> tables, int options) {
    List<RelationMessages> relations = new ArrayList<>();
    for (int id : tables) {
      PublishedTable published = catalog.resolve(catalog.snapshot().table(id));
      if (published != null && published.operations().contains(Operation.TRUNCATE)) {
        relations.add(catalog.describe(published));
      }
    }
    transaction.truncate(relations, options);
  }

  private void decodeRows(ChangeRecords.Rows rows) {
    List<Row> before = rows.before();
    List<Row> after = rows.after();
    before.forEach(row -> onRowKey.accept(row.key()));
    after.forEach(row -> onRowKey.accept(row.key()));
    if (!catalog.publishes(rows.table())) {
      return;
    }
    TableEncoder encoder = catalog.encoder(rows.table());
    if (before.isEmpty()) {
      after.forEach(row -> encoder.insert(values(row, encoder), transaction));
    } else if (after.isEmpty()) {
      before.forEach(row -> encoder.delete(values(row, encoder), transaction));
    } else {
      update(
          Lists.map(before, row -> values(row, encoder)),
          Lists.map(after, row -> values(row, encoder)),
          encoder);
    }
  }

  /// Halcyon checks the unique keys of these rows together, but a subscriber does so after each
  /// row. They are reordered if it would otherwise find a conflict.
  private void update(
      List<@Nullable Object[]> before, List<@Nullable Object[]> after, TableEncoder encoder) {
    List<UniqueKeys.Moved> keys = new ArrayList<>();
    for (int row = 0; before.size() > 1 && row < before.size(); row++) {
      keys.add(encoder.immediateKeys().of(before.get(row), after.get(row)));
    }
    List<UniqueKeys.Moved> moves = ExclusionConflicts.asKeys(keys, output::onProgress);
    if (UpdateOrder.isSafe(moves)) {
      for (int row = 0; row < before.size(); row++) {
        encoder.update(before.get(row), after.get(row), UniqueKeys.Moved.NONE, transaction);
      }
      return;
    }
    try (UnorderedChanges together = new UnorderedChanges(space)) {
      for (int row = 0; row < before.size(); row++) {
        encoder.update(before.get(row), after.get(row), moves.get(row), together);
      }
      together.moveTo(transaction, output::onProgress);
    }
  }

  private @Nullable Object[] values(Row row, TableEncoder encoder) {
    return encoder.rows().decode(row.key(), row.value(), timestamp);
  }
}
