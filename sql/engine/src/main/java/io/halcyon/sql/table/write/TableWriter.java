package io.halcyon.sql.table.write;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor.State;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryWrites;
import io.halcyon.sql.encoding.LossyKeys;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.index.IndexLayout;
import io.halcyon.sql.table.Centroids;
import io.halcyon.sql.table.KeptValues;
import io.halcyon.sql.table.KeyText;
import io.halcyon.sql.table.RowConstraints;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.VectorIndex;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.DenseVector;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Writes the rows of one table in one statement. It checks their constraints and maintains every
/// index. {@link ForeignKeys} handles foreign keys. Batches have all columns of the table; batches
/// of old rows have an extra column with the stored values. Owned by the session's thread.
public final class TableWriter {
  private final EntryWrites writes;
  private final @Nullable DeferredUniqueEntries deferredUnique;
  private final TableLayout layout;
  private final String schema;
  private final EvaluationContext context;

  private final RowConstraints constraints;
  private final List<Entries> indexes = new ArrayList<>();
  // The same indexes, as they find the entries to remove.
  private final List<Entries> ofStoredRows = new ArrayList<>();
  private final List<TermEntries> inverted = new ArrayList<>();
  private final Map<VectorIndex, Centroids> centroids = new HashMap<>();

  /// An index that has at most one entry for each row, with its compiled expressions.
  private record Entries(
      EntryLayout layout,
      List<CompiledExpression> expressions,
      @Nullable CompiledExpression predicate,
      EvaluationContext context) {
    boolean removesOnly() {
      return layout.index().state() == State.DELETE_ONLY;
    }
  }

  /// The keys of one index for the rows of a batch; null for a row that has no entry.
  private record Keys(Entries entries, List<byte @Nullable []> keys) {}

  /// Creates a writer that checks all constraints immediately.
  public TableWriter(
      EntryWrites writes, TableLayout layout, String schema, EvaluationContext context) {
    this(writes, null, layout, schema, context);
  }

  public TableWriter(
      EntryWrites writes,
      @Nullable DeferredUniqueEntries deferredUnique,
      TableLayout layout,
      String schema,
      EvaluationContext context) {
    this.deferredUnique = deferredUnique;
    this.writes = writes;
    this.layout = layout;
    this.schema = schema;
    this.context = context;

    this.constraints = RowConstraints.all(layout, schema, context);
    for (IndexLayout index : layout.indexes()) {
      EvaluationContext keyContext = layout.keyContext(index.index().number(), context);
      if (index.index().inverted() && index.index().vector() == null) {
        inverted.add(new TermEntries(index, keyContext));
        continue;
      }
      Entries entries = compile(index, keyContext);
      IndexLayout unchecked = index.withoutDomainChecks();
      indexes.add(entries);
      ofStoredRows.add(unchecked.equals(index) ? entries : compile(unchecked, keyContext));
    }
  }

  private static Entries compile(IndexLayout index, EvaluationContext keyContext) {
    int width = index.entries().table().columns().size();
    BoundExpression predicate = index.predicate();
    return new Entries(
        index.entries(),
        Lists.map(
            index.index().vector() != null ? index.subjects() : index.expressions(),
            each -> CompiledExpression.of(each, width, keyContext)),
        predicate == null ? null : CompiledExpression.of(predicate, width, keyContext),
        keyContext);
  }

  public TableLayout layout() {
    return layout;
  }

  /// Inserts rows.
  ///
  /// @param kept null unless the rows come from another partition
  /// @throws SqlError if a row violates a constraint; some rows may already have been buffered
  public void insert(Batch rows, @Nullable KeptValues kept) {
    constraints.require(rows, kept);
    List<Keys> keys = keys(rows, false);
    claimKeys(keys, rows, null);
    put(keys, rows);
    inverted.forEach(index -> index.insert(rows, writes));
  }

  private void put(List<Keys> keys, Batch rows) {
    for (Keys ofIndex : keys) {
      for (int row = 0; row < rows.size(); row++) {
        byte[] key = ofIndex.keys().get(row);
        if (key == null) {
          continue;
        }
        EntryLayout index = ofIndex.entries().layout();
        byte[] value = index.value(rows.row(row), null, writes.rowVersion());
        if (index.index().unique()) {
          index.outOfLine().write(key, value, null, false, writes);
        } else {
          writes.writeDerived(key, value);
        }
      }
    }
  }

  /// Writes the entries of one index for existing rows.
  ///
  /// @throws SqlError if the index is unique and two rows have the same key
  public void fill(int index, Batch rows) {
    fill(List.of(index), Set.of(), rows);
  }

  /// Writes the entries of the given indexes, and checks only their uniqueness.
  ///
  /// @param distinct the indexes whose keys are already known to be distinct
  /// @throws SqlError if an index is unique and two rows have the same key
  public void fill(List<Integer> filled, Set<Integer> distinct, Batch rows) {
    for (int number : filled) {
      TermEntries terms = inverted(number);
      if (terms != null) {
        terms.insert(rows, writes);
        continue;
      }
      Keys ofIndex = keys(entries(number), rows);
      IndexDescriptor index = ofIndex.entries().layout().index();
      try {
        if (!distinct.contains(index.number())) {
          requireAbsent(List.of(ofIndex), rows, null, writes::get);
        }
      } catch (SqlError e) {
        throw e.sqlState().equals(SqlState.UNIQUE_VIOLATION) ? notUnique(index.name(), e) : e;
      }
      put(List.of(ofIndex), rows);
    }
  }

  /// Inserts the rows of a rewritten table. They must already satisfy its row constraints.
  ///
  /// @throws SqlError if two rows violate a unique index
  public void rewrite(Batch rows) {
    fill(layout.table().indexes().stream().map(IndexDescriptor::number).toList(), Set.of(), rows);
  }

  /// Returns the error for an index that cannot be built, because another row has the key of the
  /// batch's first row.
  public SqlError notUnique(int index, Batch rows) {
    Entries entries = entries(index);
    return notUnique(entries.layout().index().name(), duplicate(entries, rows, 0));
  }

  /// Returns the error for a unique index that cannot be built, without the key.
  public static SqlError notUnique(String index) {
    return new SqlError(
        SqlState.UNIQUE_VIOLATION, "could not create unique index \"%s\"".formatted(index));
  }

  private static SqlError notUnique(String index, SqlError duplicate) {
    String detail = duplicate.detail();
    SqlError error = notUnique(index);
    if (duplicate.subject() != null) {
      error = error.about(duplicate.subject());
    }
    return detail == null
        ? error
        : error.withDetail(detail.replace("already exists.", "is duplicated."));
  }

  /// Updates rows.
  ///
  /// @param before the old rows, with their stored values
  /// @param assigned the ordinals of the columns that are assigned or computed again
  /// @param checked runs after the new rows have passed their row constraints, and before anything
  ///   is written
  public void update(Batch before, Batch after, Set<Integer> assigned, Runnable checked) {
    constraints.require(after, new KeptValues(before, assigned));
    checked.run();
    List<Keys> old = keys(before, true);
    List<Keys> current = keys(after, false);
    current.replaceAll(each -> withUnchangedKeys(each, after, old));
    for (Keys ofIndex : old) {
      removeMoved(ofIndex, find(current, ofIndex.entries()), before);
    }
    claimKeys(current, after, old);
    for (Keys ofIndex : current) {
      put(ofIndex, find(old, ofIndex.entries()), before, after);
    }
    inverted.forEach(index -> index.update(before, after, writes));
  }

  private static @Nullable Keys find(List<Keys> among, Entries entries) {
    for (Keys keys : among) {
      if (keys.entries().layout().index().number() == entries.layout().index().number()) {
        return keys;
      }
    }
    return null;
  }

  private void removeMoved(Keys old, @Nullable Keys current, Batch before) {
    List<byte[]> keys = new ArrayList<>();
    for (int row = 0; row < old.keys().size(); row++) {
      byte[] key = old.keys().get(row);
      if (key != null && (current == null || !Arrays.equals(key, current.keys().get(row)))) {
        remove(old.entries(), key, before, row);
        keys.add(key);
      }
    }
    IndexDescriptor index = old.entries().layout().index();
    if ((index.unique() || index.excludes()) && !keys.isEmpty()) {
      writes.releaseUniqueKeys(old.entries().layout(), keys);
    }
  }

  private void put(Keys current, @Nullable Keys old, Batch before, Batch after) {
    boolean primary = current.entries().layout().index().primary();
    for (int row = 0; row < after.size(); row++) {
      byte[] key = current.keys().get(row);
      if (key == null) {
        continue;
      }
      EntryLayout index = current.entries().layout();
      byte[] stored = primary ? stored(before, row) : null;
      byte[] value = index.value(after.row(row), stored, writes.rowVersion());
      boolean same = old != null && Arrays.equals(key, old.keys().get(row));
      if (primary) {
        index
            .outOfLine()
            .write(
                key,
                value,
                same ? stored : null,
                same && !layout.changesKey(before, after, row),
                writes);
      } else if (!same && index.index().unique()) {
        // Another row may compete for the same new key.
        writes.put(key, value);
      } else if (!same || !Arrays.equals(value, index.value(before.row(row), null))) {
        if (same && writes.isMetered()) {
          writes.onFreed(key.length + index.value(before.row(row), null).length);
        }
        writes.writeDerived(key, value);
      }
    }
  }

  /// Deletes rows.
  ///
  /// @param rows the rows with their stored values
  public void delete(Batch rows) {
    for (Keys ofIndex : keys(rows, true)) {
      removeMoved(ofIndex, null, rows);
    }
    inverted.forEach(index -> index.delete(rows, writes));
  }

  public static byte[] stored(Batch rows, int row) {
    return ((Bytes) Objects.requireNonNull(rows.columns().getLast().get(row))).array();
  }

  private void remove(Entries index, byte[] key, Batch rows, int row) {
    if (index.layout().index().primary()) {
      index.layout().outOfLine().remove(key, stored(rows, row), writes);
    } else {
      writes.writeDerived(key, null);
      if (writes.isMetered()) {
        writes.onFreed(index.layout().value(rows.row(row), null).length);
      }
    }
  }

  /// Passes the key of each entry that the rows have in one index to a consumer, with the row's
  /// position.
  public void forEachKey(int index, Batch rows, ObjIntConsumer<byte[]> consumer) {
    TermEntries terms = inverted(index);
    if (terms != null) {
      terms.forEachKey(rows, consumer);
      return;
    }
    List<byte @Nullable []> keys = keys(index, rows);
    for (int row = 0; row < rows.size(); row++) {
      byte[] key = keys.get(row);
      if (key != null) {
        consumer.accept(key, row);
      }
    }
  }

  private @Nullable TermEntries inverted(int index) {
    return inverted.stream()
        .filter(each -> each.layout().index().number() == index)
        .findAny()
        .orElse(null);
  }

  /// Returns the keys of one ordered index for rows; null where a row has no entry.
  public List<byte @Nullable []> keys(int index, Batch rows) {
    return keys(entries(index), rows).keys();
  }

  /// A key that contains a NULL ends with the primary key. It exists only if that primary key does,
  /// which is no conflict in this index.
  public List<byte @Nullable []> uniqueKeys(int index, Batch rows) {
    Entries entries = entries(index);
    IndexDescriptor described = entries.layout().index();
    List<byte @Nullable []> keys = keys(entries, rows, true).keys();
    if (!described.primary() && !described.nullsNotDistinct()) {
      for (int row = 0; row < rows.size(); row++) {
        if (keys.get(row) != null && Arrays.asList(values(entries, rows, row)).contains(null)) {
          keys.set(row, null);
        }
      }
    }
    return keys;
  }

  private Entries entries(int index) {
    for (Entries entries : indexes) {
      if (entries.layout().index().number() == index) {
        return entries;
      }
    }
    throw new IllegalArgumentException("no index " + index);
  }

  private List<Keys> keys(Batch rows, boolean removing) {
    List<Keys> keys = new ArrayList<>(indexes.size());
    for (Entries entries : removing ? ofStoredRows : indexes) {
      if (deferredUnique != null && isDeferrable(entries)) {
        // New keys are assigned after the old entries have been deleted.
        keys.add(
            new Keys(
                entries,
                removing
                    ? deferredUnique.currentKeys(layout.table(), places(entries, rows))
                    : Arrays.asList(new byte[rows.size()][])));
      } else if (removing || !entries.removesOnly()) {
        keys.add(keys(entries, rows, !removing));
      }
    }
    return keys;
  }

  private boolean isDeferrable(Entries entries) {
    IndexDescriptor index = entries.layout().index();
    return deferredUnique != null && index.unique() && index.deferrable();
  }

  private static List<EntryLayout.Places> places(Entries entries, Batch rows) {
    return IntStream.range(0, rows.size())
        .mapToObj(row -> entries.layout().places(rows.row(row)))
        .toList();
  }

  /// For a deferrable index, only the unchanged keys are known at this point.
  private Keys withUnchangedKeys(Keys current, Batch rows, List<Keys> old) {
    Keys before = isDeferrable(current.entries()) ? find(old, current.entries()) : null;
    return before == null
        ? current
        : new Keys(
            current.entries(),
            DeferredUniqueEntries.unchangedKeys(places(current.entries(), rows), before.keys()));
  }

  /// Checks that the rows' unique keys are free, and assigns the missing keys of deferrable
  /// indexes.
  private void claimKeys(List<Keys> keys, Batch rows, @Nullable List<Keys> old) {
    requireAbsent(
        Lists.filter(keys, each -> !isDeferrable(each.entries())), rows, old, writes::claim);
    for (Keys each : keys) {
      Entries entries = each.entries();
      if (deferredUnique != null && isDeferrable(entries)) {
        deferredUnique.assignKeys(
            entries.layout(),
            places(entries, rows),
            each.keys(),
            row -> values(entries, rows, row),
            values -> duplicate(entries.layout(), values));
      }
    }
  }

  private Keys keys(Entries entries, Batch rows) {
    return keys(entries, rows, false);
  }

  /// @param proposed whether the rows are about to be written
  private Keys keys(Entries entries, Batch rows, boolean proposed) {
    Batch columns = narrowed(rows);
    BooleanVector has =
        entries.predicate() == null ? null : entries.predicate().test(columns, entries.context());
    List<Vector> values =
        Lists.map(entries.expressions(), each -> each.evaluate(columns, has, entries.context()));
    boolean vector = entries.layout().index().vector() != null;
    List<byte @Nullable []> keys = new ArrayList<>(rows.size());
    for (int row = 0; row < rows.size(); row++) {
      if (has != null && !Boolean.TRUE.equals(has.get(row))) {
        keys.add(null);
        continue;
      }
      @Nullable Object[] expressions = new @Nullable Object[values.size()];
      for (int i = 0; i < expressions.length; i++) {
        expressions[i] = values.get(i).get(row);
      }
      if (proposed && !entries.layout().lossyParts().isEmpty()) {
        LossyKeys.requireKept(entries.layout(), rows.row(row), expressions);
      }
      keys.add(
          vector
              ? vectorKey(entries.layout(), rows.row(row), expressions[0])
              : entries.layout().key(rows.row(row), expressions));
    }
    return new Keys(entries, keys);
  }

  /// Returns null for a NULL value, which has no entry in a vector index.
  private byte @Nullable [] vectorKey(
      EntryLayout entries, @Nullable Object[] row, @Nullable Object value) {
    if (value == null) {
      return null;
    }
    VectorIndex index = layout.vectorIndex(entries.index().number());
    long list =
        centroids
            .computeIfAbsent(index, _ -> index.centroids(writes::peek))
            .listOf(index.point((DenseVector) value));
    return entries.key(row, new @Nullable Object[] {list});
  }

  /// Returns the table's own columns.
  private Batch narrowed(Batch rows) {
    return narrowed(layout.table(), rows);
  }

  /// Returns the rows without any extra columns beyond those of the table.
  public static Batch narrowed(TableDescriptor table, Batch rows) {
    int width = table.columns().size();
    return rows.columns().size() == width
        ? rows
        : new Batch(rows.size(), rows.columns().subList(0, width));
  }

  /// @param old the rows' previous keys; null for new rows
  /// @param lookup returns the values of keys
  private void requireAbsent(
      List<Keys> keys,
      Batch rows,
      @Nullable List<Keys> old,
      Function<List<byte[]>, List<byte @Nullable []>> lookup) {
    List<EntryWrites.KeyClaim> wanted = new ArrayList<>();
    for (Keys ofIndex : keys) {
      EntryLayout entries = ofIndex.entries().layout();
      if (!entries.index().unique() || (isRandomKey(entries) && writes.maySkipReads())) {
        continue;
      }
      Keys before = old == null ? null : find(old, ofIndex.entries());
      boolean plain = entries.lossyParts().isEmpty() && ofIndex.entries().expressions().isEmpty();
      Map<Bytes, Integer> seen = new HashMap<>();
      for (int row = 0; row < rows.size(); row++) {
        byte[] key = ofIndex.keys().get(row);
        if (key == null) {
          continue;
        }
        int index = row;
        Integer first = seen.putIfAbsent(new Bytes(key), index);
        if (first != null) {
          throw conflict(ofIndex.entries(), rows, index, rows.row(first));
        }
        if (before == null || !Arrays.equals(key, before.keys().get(row))) {
          wanted.add(
              new EntryWrites.KeyClaim(
                  key,
                  value ->
                      conflict(
                          ofIndex.entries(),
                          rows,
                          index,
                          LossyKeys.stored(entries, entries, key, value)),
                  plain ? () -> duplicate(ofIndex.entries(), rows, index) : null));
        }
      }
    }
    if (wanted.isEmpty() || writes.tryDeferAbsenceCheck(wanted)) {
      return;
    }
    SqlError taken = BlindWrites.firstDuplicate(wanted, lookup);
    if (taken != null) {
      throw taken;
    }
  }

  /// Unequal values that share a key cannot be stored, but they are no duplicates.
  private SqlError conflict(Entries entries, Batch rows, int row, @Nullable Object[] holder) {
    return LossyKeys.differ(entries.layout(), holder, rows.row(row))
        ? LossyKeys.indistinct(entries.layout())
        : duplicate(entries, rows, row);
  }

  /// Returns whether this is the hidden key of a table without a primary key. Such keys are random
  /// UUIDs, and are assumed to be free.
  public boolean isRandomKey(EntryLayout entries) {
    return entries.index().primary()
        && layout.table().columns().get(entries.parts().getFirst().ordinal()).hidden();
  }

  private SqlError duplicate(Entries entries, Batch rows, int row) {
    return duplicate(entries.layout(), values(entries, rows, row)).inRow(row);
  }

  /// Returns the values of the parts of a row's key.
  private @Nullable Object[] values(Entries entries, Batch rows, int row) {
    Batch one = narrowed(rows).between(row, row + 1);
    List<EntryLayout.KeyPart> parts = entries.layout().parts();
    @Nullable Object[] values = new @Nullable Object[parts.size()];
    for (int i = 0; i < values.length; i++) {
      EntryLayout.KeyPart part = parts.get(i);
      values[i] =
          part.ordinal() >= 0
              ? one.columns().get(part.ordinal()).get(0)
              : entries
                  .expressions()
                  .get(part.expression())
                  .evaluate(one, entries.context())
                  .get(0);
    }
    return values;
  }

  private SqlError duplicate(EntryLayout of, @Nullable Object[] values) {
    String name = of.index().name();
    List<String> names = KeyText.names(layout.table(), of.index().written(), context);
    List<Integer> order = Lists.map(of.index().written(), of.index().parts()::indexOf);
    List<SqlType> types = Lists.map(order, i -> of.parts().get(i).type());
    @Nullable Object[] shown = new @Nullable Object[order.size()];
    for (int i = 0; i < shown.length; i++) {
      shown[i] = values[order.get(i)];
    }
    return new SqlError(
            SqlState.UNIQUE_VIOLATION,
            "duplicate key value violates unique constraint \"%s\"".formatted(name))
        .about(new SqlError.Subject(schema, layout.table().name(), null, null, name))
        .withDetail("Key " + KeyText.of(names, types, shown, context) + " already exists.");
  }

  public RowConstraints constraints() {
    return constraints;
  }
}
