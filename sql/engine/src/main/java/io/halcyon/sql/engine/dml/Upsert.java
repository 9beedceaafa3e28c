package io.halcyon.sql.engine.dml;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.RowChecks;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.index.Implication;
import io.halcyon.sql.storage.SpillingMap;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.dml.RowAuthor;
import io.halcyon.sql.table.dml.RowWriter;
import io.halcyon.sql.table.dml.TableModifier;
import io.halcyon.sql.table.dml.Triggers;
import io.halcyon.sql.table.dml.UniqueKeyLookup;
import io.halcyon.sql.table.dml.WrittenRows;
import io.halcyon.sql.table.write.Prefetches;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Runs `INSERT … ON CONFLICT`. Finds the existing rows through the arbiters, which are the named
/// unique indexes and exclusion constraints or else all of them, and skips or updates those rows.
final class Upsert {
  private final EngineTransaction transaction;
  private final TableLayout layout;
  private final TableDescriptor table;
  private final BoundDml.@Nullable ConflictUpdate update;
  private final RowChecks checks;
  private final EvaluationContext context;
  private final List<IndexDescriptor> arbiters;
  private final List<IndexDescriptor> exclusions;
  private final SpillingMap seen;
  private BiConsumer<@Nullable Batch, Batch> listener = (_, _) -> {};

  Upsert(
      EngineTransaction transaction,
      TableLayout layout,
      BoundDml.Conflict conflict,
      RowChecks checks,
      EvaluationContext context) {
    this.checks = checks;
    this.transaction = transaction;
    this.seen = transaction.tableModifier().newKeySet();
    this.layout = layout;
    this.table = layout.table();
    this.update = conflict.update();
    this.context = context;
    List<IndexDescriptor> all = arbiters(conflict);
    this.arbiters = Lists.filter(all, IndexDescriptor::unique);
    this.exclusions = Lists.filter(all, IndexDescriptor::excludes);
    if (update != null && !exclusions.isEmpty()) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE,
          "ON CONFLICT DO UPDATE not supported with exclusion constraints");
    }
    if (Lists.any(all, IndexDescriptor::deferrable)) {
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "ON CONFLICT does not support deferrable unique constraints/exclusion constraints as arbiters");
    }
  }

  private List<IndexDescriptor> arbiters(BoundDml.Conflict conflict) {
    List<IndexDescriptor> all =
        Lists.filter(
            table.indexes(), index -> index.isPublic() && (index.unique() || index.excludes()));
    if (conflict.constraint() != null) {
      List<IndexDescriptor> named =
          all.stream().filter(index -> index.name().equals(conflict.constraint())).toList();
      if (named.isEmpty()) {
        throw new SqlError(
            SqlState.UNDEFINED_OBJECT,
            "constraint \"%s\" for table \"%s\" does not exist"
                .formatted(conflict.constraint(), table.name()),
            conflict.at());
      }
      return named;
    }
    if (conflict.elements().isEmpty()) {
      return all;
    }
    List<IndexDescriptor> found =
        all.stream()
            .filter(index -> index.unique() && layout.isOn(index.number(), conflict.elements()))
            .filter(index -> hasAllRows(index, conflict.predicate()))
            .toList();
    if (found.isEmpty()) {
      throw new SqlError(
          SqlState.INVALID_COLUMN_REFERENCE,
          "there is no unique or exclusion constraint matching the ON CONFLICT specification");
    }
    if (update == null || found.size() == 1) {
      return found;
    }
    // An index that has all rows of another finds every conflict that the other would.
    IndexDescriptor widest = found.getFirst();
    for (IndexDescriptor index : found) {
      if (!hasAllRows(widest, predicateOf(index)) && hasAllRows(index, predicateOf(widest))) {
        widest = index;
      }
    }
    return List.of(widest);
  }

  private @Nullable BoundExpression predicateOf(IndexDescriptor index) {
    return layout.indexNumbered(index.number()).predicate();
  }

  /// Returns whether an index has all rows that satisfy a predicate, given the statement's
  /// parameters. Every row satisfies a null predicate.
  private boolean hasAllRows(IndexDescriptor index, @Nullable BoundExpression given) {
    BoundExpression wanted = predicateOf(index);
    if (wanted == null || given == null) {
      return wanted == null;
    }
    // Most statements repeat the index's predicate.
    return given.equals(wanted)
        || Implication.holds(Folding.fold(given, context), Folding.fold(wanted, context));
  }

  /// @param changes receives the old rows, or null for inserts, and the new rows
  void onChange(BiConsumer<@Nullable Batch, Batch> changes) {
    listener = changes;
  }

  /// Fires the statement-level `UPDATE` triggers of `DO UPDATE`.
  void begin() {
    if (update != null) {
      triggers().fireBeforeStatement(table, Event.UPDATE, update.assignments().keySet());
    }
  }

  private Triggers triggers() {
    return transaction.tableModifier().triggers();
  }

  private RowWriter writer() {
    return transaction.tableModifier().rows();
  }

  /// Inserts rows, which lack their generated columns.
  ///
  /// @param changed receives the new values of the inserted and updated rows, with their row
  ///   versions
  void insert(Batch rows, Consumer<Batch> changed) {
    for (Batch portion : writer().writeBatches(table, rows, Event.INSERT, Event.UPDATE)) {
      Batch proposed = writer().propose(table, portion);
      // An invalid row is an error even if it conflicts and is not inserted.
      new PolicyChecks(checks.inserted(), context).accept(proposed);
      transaction.tableModifier().rows().requireValid(table, proposed);
      if (exclusions.isEmpty()) {
        lockKeysIfFew(proposed);
        transaction
            .tables()
            .locks()
            .withConsistentLocking(proposed.size(), () -> insertOrUpdate(proposed, changed));
      } else {
        // Whether a row violates an exclusion constraint depends on which earlier rows were
        // inserted.
        proposed.forEachRow(row -> insertOrUpdate(row, changed));
      }
    }
  }

  /// Locking the keys saves the request of {@link UniqueKeyLookup#awaitDeletes}. The other parts of
  /// a statement may already have read rows without locks.
  private void lockKeysIfFew(Batch proposed) {
    if (update == null
        && proposed.size() <= Prefetches.ROWS_MAX
        && !transaction.tableModifier().isMultiPart()) {
      transaction.lockRowsEagerly();
    }
  }

  private boolean isExcluded(Batch row) {
    return Lists.any(
        exclusions,
        each -> transaction.tableModifier().exclusions().wouldConflict(table, each, row));
  }

  private void insertOrUpdate(Batch rows, Consumer<Batch> changed) {
    boolean[] conflicts = new boolean[rows.size()];
    Map<Integer, byte[]> keyOf = new HashMap<>();
    List<List<byte[]>> arbiterKeys = arbiterKeys(rows);
    List<byte[]> allKeys = arbiterKeys.stream().flatMap(List::stream).toList();
    UniqueKeyLookup lookup = transaction.tableModifier().lookup(table, context);
    UniqueKeyLookup.Found found =
        update == null || arbiters.isEmpty()
            ? null
            : lookup.forUpdate(arbiters.getFirst().number(), allKeys);
    List<byte @Nullable []> entries = found == null ? lookup.entries(allKeys) : found.entries();
    if (update == null) {
      lookup.awaitDeletes(allKeys, entries);
    }
    lookup.requireNoCollision(arbiters, rows, allKeys, entries);
    if (update != null) {
      requireUnwritten(() ->
          IntStream.range(0, allKeys.size())
              .filter(i -> entries.get(i) != null)
              .mapToObj(allKeys::get)
              .toList());
    }
    findConflicts(rows, arbiterKeys, entries.iterator(), conflicts, keyOf);
    // A published table writes its inserts and updates in the order of the proposed rows.
    boolean inOrder = update != null && transaction.tableModifier().changes().records(table);
    int from = 0;
    for (int row = 1; row <= rows.size(); row++) {
      if (row == rows.size() || (inOrder && conflicts[row - 1] && !conflicts[row])) {
        int[] inserted = IntStream.range(from, row).filter(each -> !conflicts[each]).toArray();
        int[] conflicting = IntStream.range(from, row).filter(keyOf::containsKey).toArray();
        write(rows, inserted, conflicting, keyOf, found, changed);
        from = row;
      }
    }
  }

  /// Inserts some of the proposed rows, and then updates the rows that others conflict with.
  private void write(
      Batch rows,
      int[] inserted,
      int[] conflicting,
      Map<Integer, byte[]> keyOf,
      UniqueKeyLookup.@Nullable Found found,
      Consumer<Batch> changed) {
    Batch fresh = rows.select(inserted, inserted.length);
    if (fresh.size() > 0) {
      writer().insertProposed(table, fresh);
      listener.accept(null, fresh);
    }
    Batch all = writer().withVersions(fresh, false);
    if (update != null && found != null && conflicting.length > 0) {
      List<byte[]> keys =
          Arrays.stream(conflicting)
              .mapToObj(row -> Objects.requireNonNull(keyOf.get(row)))
              .toList();
      all = inProposedOrder(all, inserted, update(update, stored(found, keys), rows, conflicting));
    }
    if (all.size() > 0) {
      changed.accept(all);
    }
  }

  /// Returns the stored rows with the given arbiter keys.
  private Batch stored(UniqueKeyLookup.Found found, List<byte[]> keys) {
    Batch before = found.rowsAt().apply(keys);
    if (before.size() != keys.size()) {
      throw new SqlError(
          SqlState.SERIALIZATION_FAILURE, "could not serialize access due to concurrent delete");
    }
    // A row may have changed without its entry in the arbiter.
    requireUnwritten(() -> transaction.tableModifier().primaryKeys(table, before));
    // Check before WHERE, which could reveal the rows' contents.
    new PolicyChecks(checks.updating(), context).accept(before);
    return before;
  }

  /// The new values of updated rows.
  ///
  /// @param places for each row, the index of the proposed row that caused the update
  private record Updated(Batch rows, int[] places) {}

  /// Restores the input order, because clients match `RETURNING` rows to their input by position.
  private Batch inProposedOrder(Batch fresh, int[] inserted, Updated updated) {
    if (inserted.length == 0 || updated.places().length == 0) {
      return inserted.length == 0 ? updated.rows() : fresh;
    }
    int[] places =
        IntStream.concat(Arrays.stream(inserted), Arrays.stream(updated.places())).toArray();
    int[] order =
        IntStream.range(0, places.length)
            .boxed()
            .sorted(Comparator.comparingInt(row -> places[row]))
            .mapToInt(Integer::intValue)
            .toArray();
    return Batches.concat(
            List.of(fresh, updated.rows()),
            transaction.tableModifier().relationWithStoredValues(table).outputs())
        .select(order, order.length);
  }

  /// Fails if the statement or one of its functions has written one of some existing keys.
  private void requireUnwritten(Supplier<List<byte[]>> keys) {
    TableModifier modifier = transaction.tableModifier();
    if (modifier.mayHaveWritten(table)
        && Lists.any(modifier.authors(table, keys.get()), each -> each != RowAuthor.EARLIER)) {
      throw affectedTwice();
    }
  }

  /// Returns each row's keys in the unique arbiters.
  private List<List<byte[]>> arbiterKeys(Batch rows) {
    List<List<byte[]>> keys = new ArrayList<>();
    for (int row = 0; row < rows.size(); row++) {
      keys.add(new ArrayList<>(arbiters.size()));
    }
    for (IndexDescriptor arbiter : arbiters) {
      List<byte @Nullable []> ofIndex =
          transaction.tableModifier().uniqueKeys(table, arbiter.number(), rows);
      transaction.tables().counts().lookedUp(table, arbiter.number(), rows.size(), 0);
      for (int row = 0; row < rows.size(); row++) {
        byte[] key = ofIndex.get(row);
        if (key != null) {
          keys.get(row).add(key);
        }
      }
    }
    return keys;
  }

  /// Finds conflicts row by row, because a row that is not inserted does not take its keys from
  /// later rows.
  ///
  /// @param found the entries of all keys
  private void findConflicts(
      Batch rows,
      List<List<byte[]>> keys,
      Iterator<byte @Nullable []> found,
      boolean[] conflicts,
      Map<Integer, byte[]> keyOf) {
    for (int row = 0; row < rows.size(); row++) {
      for (byte[] key : keys.get(row)) {
        boolean stored = found.next() != null;
        boolean taken = seen.contains(key);
        if (update != null && taken) {
          throw affectedTwice();
        }
        conflicts[row] |= stored || taken;
        if (stored) {
          keyOf.put(row, key);
        }
      }
      // An exclusion constraint's group is locked after the unique keys, as in a plain insert.
      if (!conflicts[row] && !exclusions.isEmpty()) {
        conflicts[row] = isExcluded(rows.between(row, row + 1));
      }
      if (update != null || !conflicts[row]) {
        keys.get(row).forEach(seen::add);
      }
    }
  }

  private static SqlError affectedTwice() {
    return new SqlError(
            SqlState.CARDINALITY_VIOLATION,
            "ON CONFLICT DO UPDATE command cannot affect row a second time")
        .withHint(
            "Ensure that no rows proposed for insertion within the same command have"
                + " duplicate constrained values.");
  }

  /// @param conflicting the indexes of the proposed rows that conflict with the stored rows
  private Updated update(
      BoundDml.ConflictUpdate doing, Batch stored, Batch proposed, int[] conflicting) {
    Batch all = Batches.beside(stored, proposed.select(conflicting, conflicting.length));
    int width = all.columns().size();
    BoundExpression where = doing.where();
    Vector wanted = where == null ? null : compiled(where, width).test(all, context);
    int[] kept =
        IntStream.range(0, all.size())
            .filter(row -> wanted == null || Boolean.TRUE.equals(wanted.get(row)))
            .toArray();
    Batch both = all.select(kept, kept.length);
    if (kept.length == 0) {
      return new Updated(both, kept);
    }

    int own = table.columns().size();
    List<Vector> columns = new ArrayList<>(both.columns().subList(0, own));
    SortedMap<Integer, BoundExpression> assignments = doing.assignments();
    for (Map.Entry<Integer, BoundExpression> entry : assignments.entrySet()) {
      columns.set(entry.getKey(), compiled(entry.getValue(), width).evaluate(both, context));
    }
    Batch before = new Batch(both.size(), both.columns().subList(0, own + 1));
    WrittenRows modified =
        writer()
            .update(
                table,
                before,
                new Batch(both.size(), columns),
                assignments.keySet(),
                this::admitUpdated);
    listener.accept(modified.of(before), modified.rows());
    int[] changed = modified.places();
    IntStream left =
        changed == null ? Arrays.stream(kept) : Arrays.stream(changed).map(row -> kept[row]);
    return new Updated(
        writer().withVersions(modified.rows(), true), left.map(row -> conflicting[row]).toArray());
  }

  private void admitUpdated(Batch rows) {
    if (!transaction.tables().router().rejected(table, rows, context).isEmpty()) {
      throw new SqlError(SqlState.FEATURE_NOT_SUPPORTED, "invalid ON UPDATE specification")
          .withDetail("ON CONFLICT DO UPDATE cannot move a row to another partition.");
    }
    new PolicyChecks(checks.updated(), context).accept(rows);
  }

  private CompiledExpression compiled(BoundExpression expression, int width) {
    return CompiledExpression.folded(expression, width, context);
  }
}
