package io.halcyon.sql.pgoutput;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.PublicationDescriptor.Operation;
import io.halcyon.sql.catalog.PublishedTable;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.ReplacedStorage;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decodes the tables that a catalog change gives new storage, if the commit has no change records:
/// it is a restore, or from below cluster version 19. Their rows may have been loaded before the
/// commit, so they are read as of its timestamp.
///
/// | The transaction has | Messages |
/// |---|---|
/// | Truncated the table | One truncate for all tables, inserts |
/// | Only rewritten or moved it | None |
/// | Created it, or found it empty | Inserts |
/// | Rewritten it and written rows | See {@link RewriteDiff} |
record StorageChanges(
    PublishedCatalog before,
    PublishedCatalog after,
    long timestamp,
    UnorderedChanges transaction,
    ValueFormat format,
    ProcessMemory memory,
    DecoderOutput output) {

  /// Adds the messages to the transaction, and returns the ids of the tables with new storage.
  Set<Integer> decode() {
    Set<Integer> replaced = new HashSet<>();
    Map<Integer, ReplacedStorage.Cause> causes = null;
    for (int id : after.tables().keySet()) {
      TableDescriptor table = after.snapshot().table(id);
      TableDescriptor old = old(table);
      if (old == null) {
        replaced.add(id);
        insertAll(after.encoder(id));
      } else if (!StoredRows.prefix(old).equals(StoredRows.prefix(table)) && !table.isMoveOf(old)) {
        replaced.add(id);
        if (causes == null) {
          causes = after.storage().readSnapshotAt(timestamp, ReplacedStorage::read);
        }
        decode(table, causes);
      }
    }
    return replaced;
  }

  private void decode(TableDescriptor table, Map<Integer, ReplacedStorage.Cause> causes) {
    TableEncoder encoder = after.encoder(table.id());
    switch (causes.get(table.storage())) {
      case REWRITE -> {}
      case TRUNCATE -> {
        // As in PostgreSQL, a partition that is published as its ancestor is truncated only with
        // it.
        TableDescriptor relation = encoder.relation();
        PublishedTable whole = after.resolve(relation);
        if (isTruncated(relation, causes)
            && whole != null
            && whole.operations().contains(Operation.TRUNCATE)) {
          transaction.truncate(encoder.description());
        }
        insertAll(encoder);
      }
      case null -> decodeWrites(table, encoder);
    }
  }

  private boolean isTruncated(TableDescriptor table, Map<Integer, ReplacedStorage.Cause> causes) {
    TableDescriptor old = old(table);
    return old != null
        && old.storage() != table.storage()
        && causes.get(table.storage()) == ReplacedStorage.Cause.TRUNCATE;
  }

  private void decodeWrites(TableDescriptor table, TableEncoder encoder) {
    StoredRows oldRows = before.rows(table.id());
    if (oldRows.isEmpty(timestamp - 1)) {
      insertAll(encoder);
      return;
    }
    RewriteDiff diff = new RewriteDiff(oldRows, encoder, timestamp, format, memory, output);
    if (!diff.losesOldRows()) {
      diff.addTo(transaction);
    } else if (canResend(table, encoder)) {
      transaction.truncate(encoder.description());
      insertAll(encoder);
    } else {
      diff.addTo(transaction);
      output.warn(
          new SqlError(
                  SqlState.WARNING,
                  ("a transaction has rewritten table \"%s\" and changed rows that no replica"
                          + " identity matches, so they are published as inserts")
                      .formatted(table.name()))
              .withHint("Copy the table again."));
    }
  }

  /// Returns whether a truncate and inserts leave a subscriber with the rows that it should have.
  private boolean canResend(TableDescriptor table, TableEncoder encoder) {
    CatalogSnapshot catalog = after.snapshot();
    return encoder.publishes(Operation.TRUNCATE)
        && encoder.publishes(Operation.INSERT)
        && encoder.publishes(Operation.DELETE)
        && catalog.partitions().withAncestors(table).stream()
            .flatMap(each -> catalog.referring(each.id()).stream())
            .allMatch(child -> child.id() == table.id());
  }

  private void insertAll(TableEncoder encoder) {
    encoder.insertAll(timestamp, output, transaction);
  }

  private @Nullable TableDescriptor old(TableDescriptor table) {
    return before.snapshot().find(table.id()) instanceof TableDescriptor old ? old : null;
  }
}
