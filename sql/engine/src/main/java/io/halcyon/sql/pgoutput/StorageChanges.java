package io.halcyon.sql.pgoutput;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.PublicationDescriptor.Operation;
import io.halcyon.sql.catalog.PublishedTable;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decodes the tables that a catalog change gives new storage. Their rows may have been loaded
/// before the commit, so they are read as of its timestamp. The catalog does not record the
/// statement, which is inferred:
///
/// | Old storage | Statement | Messages |
/// |---|---|---|
/// | None | `CREATE TABLE` | Inserts |
/// | Has other columns, another key or placement | A rewrite | See {@link RewriteDiff} |
/// | Empty, while the new one is not | A bulk load | Inserts |
/// | Emptied by the commit, or referenced by a table that keeps its rows | `DELETE` and a bulk load | Deletes, inserts |
/// | Any other | `TRUNCATE` | One truncate for all tables, inserts |
record StorageChanges(
    PublishedCatalog before,
    PublishedCatalog after,
    PendingTransaction transaction,
    ValueFormat format,
    DecoderOutput output) {

  /// Adds the messages to the transaction, and returns the ids of the tables with new storage.
  Set<Integer> decode() {
    Set<Integer> replaced = new HashSet<>();
    for (int id : after.tables().keySet()) {
      TableDescriptor table = after.snapshot().table(id);
      TableDescriptor old = old(table);
      if (old == null || !StoredRows.prefix(old).equals(StoredRows.prefix(table))) {
        replaced.add(id);
        decode(old, table);
      }
    }
    return replaced;
  }

  private void decode(@Nullable TableDescriptor old, TableDescriptor table) {
    long at = transaction.timestamp();
    TableEncoder encoder = after.encoder(table.id());
    if (old != null) {
      StoredRows oldRows = before.rows(old.id());
      RewriteDiff diff = new RewriteDiff(oldRows, encoder, transaction, format, output);
      if (!hasSameLayout(old, table)) {
        if (oldRows.isEmpty(at - 1)) {
          insertAll(encoder);
        } else if (diff.differs()) {
          replaceRewritten(table, encoder, diff);
        }
        return;
      }
      boolean wasEmpty = oldRows.isEmpty(at - 1);
      if (!wasEmpty || encoder.rows().isEmpty(at)) {
        boolean deleted = !wasEmpty && oldRows.isEmpty(at) && !encoder.rows().isEmpty(at);
        if (deleted || !truncateWithReferring(table)) {
          oldRows.forEach(at - 1, output, row -> encoder.delete(row, transaction));
        }
      }
    }
    insertAll(encoder);
  }

  private void replaceRewritten(TableDescriptor table, TableEncoder encoder, RewriteDiff diff) {
    boolean truncatable =
        encoder.publishes(Operation.TRUNCATE)
            && encoder.publishes(Operation.INSERT)
            && referring(table).size() == 1;
    if (encoder.canReplaceRows() && (diff.keepsIdentity() || !truncatable)) {
      diff.replaceDiffering();
    } else if (truncatable) {
      transaction.truncate(encoder.description());
      insertAll(encoder);
    } else {
      output.warn(
          new SqlError(
                  SqlState.WARNING,
                  "the changes of table \"%s\" in the transaction that rewrote it are not published"
                      .formatted(table.name()))
              .withHint("Copy the table again, or publish its inserts, deletes and truncations."));
    }
  }

  private void insertAll(TableEncoder encoder) {
    if (encoder.publishes(Operation.INSERT)) {
      encoder
          .rows()
          .forEach(transaction.timestamp(), output, row -> encoder.insert(row, transaction));
    }
  }

  /// Truncates a table and those that reference it, as far as that is published. Returns false,
  /// without effect, if one of them has kept its rows.
  private boolean truncateWithReferring(TableDescriptor table) {
    Collection<TableDescriptor> all = referring(table);
    if (!all.stream().allMatch(each -> old(each) == null || isEmptied(each))) {
      return false;
    }
    for (TableDescriptor each : all) {
      PublishedTable published = after.tables().get(each.id());
      // As in PostgreSQL, a partition that is published as its ancestor is truncated only with it.
      if (published != null && isEmptied(published.relation())) {
        PublishedTable whole = after.resolve(published.relation());
        if (whole != null && whole.operations().contains(Operation.TRUNCATE)) {
          transaction.truncate(after.encoder(each.id()).description());
        }
      }
    }
    return true;
  }

  /// Returns a table and all that reference it, directly or not, with their partitions.
  private Collection<TableDescriptor> referring(TableDescriptor table) {
    CatalogSnapshot catalog = after.snapshot();
    Map<Integer, TableDescriptor> found = new LinkedHashMap<>();
    Deque<TableDescriptor> left = new ArrayDeque<>(List.of(table));
    for (TableDescriptor next = left.poll(); next != null; next = left.poll()) {
      if (found.putIfAbsent(next.id(), next) == null) {
        for (TableDescriptor referenced : catalog.partitions().withAncestors(next)) {
          catalog
              .referring(referenced.id())
              .forEach(child -> left.addAll(catalog.partitions().subtree(child)));
        }
      }
    }
    return found.values();
  }

  private @Nullable TableDescriptor old(TableDescriptor table) {
    return before.snapshot().find(table.id()) instanceof TableDescriptor old ? old : null;
  }

  private boolean isEmptied(TableDescriptor table) {
    TableDescriptor old = old(table);
    return old != null && old.storage() != table.storage() && hasSameLayout(old, table);
  }

  private static boolean hasSameLayout(TableDescriptor old, TableDescriptor table) {
    return old.group() == table.group()
        && old.primary().parts().equals(table.primary().parts())
        && old.primary().partCount() == table.primary().partCount()
        && Lists.map(old.columns(), StorageChanges::layout)
            .equals(Lists.map(table.columns(), StorageChanges::layout));
  }

  private static List<Object> layout(ColumnDescriptor column) {
    return List.of(
        column.id(),
        column.declaredType(),
        column.modifier(),
        Optional.ofNullable(column.collation()));
  }
}
