package io.halcyon.sql.engine;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.storage.KeyRange;
import io.halcyon.sql.storage.KeyWatch;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.table.IndexEntries;
import io.halcyon.sql.table.IndexRound;
import io.halcyon.sql.table.StoredTables;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.value.Batch;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Makes the entries of a new index while others go on writing to its table (docs/adr/0048).
///
/// The entries of one snapshot are loaded where no catalog leads. Meanwhile the keys of the rows
/// that change are gathered, and round by round the entries are brought to a later snapshot. Only
/// for the last round, and until the commit, are writers kept away. That nobody has written after
/// that round is validated, so a gate that is lost costs a restart and never an entry.
///
/// The rounds are those of "side-file" builds: Mohan and Narang, *Algorithms for Creating Indexes
/// for Very Large Tables Without Quiescing Updates*, 1992, section 3; the side-file is the shards'
/// own history.
///
/// Owned by the session's thread.
public final class OnlineFill implements AutoCloseable {
  /// So few changed rows are left to the last round.
  private static final int ROWS_OF_LAST_ROUND = 200;

  private final EngineTransaction transaction;
  private final Storage storage;
  private final int table;
  private final int index;
  private final EvaluationContext context;
  private final byte[] prefix;

  /// The snapshot whose rows have their entries.
  private long at;

  private @Nullable KeyWatch changed;

  private OnlineFill(
      EngineTransaction transaction,
      Storage storage,
      TableDescriptor table,
      int index,
      EvaluationContext context) {
    this.transaction = transaction;
    this.storage = storage;
    this.table = table.id();
    this.index = index;
    this.context = context;
    this.prefix = new KeyEncoder().tablePrefix(table.storage(), IndexDescriptor.PRIMARY).toBytes();
    this.at = transaction.storage().readTimestamp();
  }

  /// Returns whether a transaction can see what is loaded beside it.
  static boolean suits(TransactionMode mode) {
    return mode.isolation() == TransactionMode.Isolation.SERIALIZABLE;
  }

  /// Fills an index, if its table has many rows and others may write to it.
  ///
  /// @param open opens all rows of the table
  /// @return false if nothing was done
  /// @throws io.halcyon.sql.error.SqlError if it is unique and two rows may not both be there
  public static boolean fill(
      EngineTransaction transaction,
      Storage storage,
      TableDescriptor table,
      int index,
      EvaluationContext context,
      Function<StoredTables, BatchSource> open) {
    if (!suits(transaction.mode()) || !transaction.leavesToOthers(table)) {
      return false;
    }
    try (OnlineFill fill = new OnlineFill(transaction, storage, table, index, context)) {
      if (!fill.load(open)) {
        return false;
      }
      fill.finish();
      return true;
    }
  }

  private boolean load(Function<StoredTables, BatchSource> open) {
    StorageTransaction snapshot = storage.beginAt(at);
    try (RowLoad load = RowLoad.filling(transaction, storage, table, index, context);
        BatchSource rows = open.apply(transaction.tablesIn(snapshot))) {
      for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
        transaction.patience().requireUncancelled();
        load.add(batch);
        if (changed == null && load.isBeside()) {
          changed = storage.watch(prefix, at);
        }
      }
      if (load.isBeside()) {
        load.finish();
      }
      return load.isBeside();
    } finally {
      snapshot.rollback();
    }
  }

  private void finish() {
    catchUp();
    transaction.keepOthersAway(List.of(table), this::catchUp);
    var _ = reach(transaction.storage().readTimestamp());
    transaction.storage().relyOn(new KeyRange(prefix, StoredKey.prefixEnd(prefix), null), at);
    transaction.advance();
  }

  /// Goes on as long as that leaves less to do.
  private void catchUp() {
    long before = Long.MAX_VALUE;
    for (long rows = reach(transaction.now());
        rows > ROWS_OF_LAST_ROUND && rows < before;
        rows = reach(transaction.now())) {
      before = rows;
    }
  }

  /// Brings the entries to a snapshot or a later one; returns how many rows had changed.
  private long reach(long timestamp) {
    TableLayout layout = transaction.layout(table);
    String schema = transaction.snapshot().schemaName(layout.table().schema());
    Runnable waiting = transaction.patience()::requireUncancelled;
    IndexRound entries =
        new IndexRound(storage, new IndexEntries(layout, index, schema, context), waiting);
    long rows = 0;
    while (at < timestamp) {
      KeyWatch.Round round = Objects.requireNonNull(changed).next(timestamp, waiting);
      entries.move(round.keys(), at, round.upTo());
      at = round.upTo();
      rows += round.keys().size();
    }
    return rows;
  }

  @Override
  public void close() {
    if (changed != null) {
      changed.close();
    }
  }
}
