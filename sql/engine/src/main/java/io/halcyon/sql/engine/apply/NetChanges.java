package io.halcyon.sql.engine.apply;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.subscription.StreamMessage;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.dml.RowWriter;
import io.halcyon.sql.table.dml.TableModifier;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Applies consecutive changes of one table as one statement. It reads all affected rows at once,
/// performs the changes on them in memory and in order, and writes only the difference. A row that
/// changes a thousand times is thus written once. Serves one statement.
final class NetChanges {
  private final EngineTransaction transaction;
  private final TableDescriptor table;
  private final ColumnMatch columns;
  private final RowFinder finder;
  private final EvaluationContext context;

  // The rows that exist after the changes so far, by key.
  private final Map<Bytes, Deque<ChangedRow>> live = new HashMap<>();
  // Without a unique key: the keys of `live` whose values are equal in SQL.
  private final Map<GroupKey, Set<Bytes>> equalKeys = new HashMap<>();
  private final List<ChangedRow> touched = new ArrayList<>();
  private long missingRows;

  /// A change with local rows.
  private record Parsed(
      @Nullable Object @Nullable [] oldRow,
      @Nullable Object @Nullable [] newRow,
      Set<Integer> unchanged) {}

  /// One row before and after the changes.
  private static final class ChangedRow {
    // Followed by its stored value; null for a new row.
    private final @Nullable Object @Nullable [] before;
    // Null for a deleted row.
    private @Nullable Object @Nullable [] after;
    private boolean changed;

    ChangedRow(@Nullable Object @Nullable [] before, @Nullable Object[] after) {
      this.before = before;
      this.after = after;
    }
  }

  NetChanges(
      EngineTransaction transaction,
      TableDescriptor table,
      StreamMessage.SourceTable source,
      EvaluationContext context) {
    this.transaction = transaction;
    this.table = table;
    this.context = context;
    this.columns = new ColumnMatch(table, source.schema(), source.columns());
    this.finder =
        new RowFinder(
            transaction,
            table,
            source,
            Lists.map(source.identity(), columns.ordinals()::get),
            context);
  }

  /// Returns how many updates and deletes have found no row.
  ///
  /// @throws SqlError if the changes cannot be applied together; they may succeed in smaller parts
  long apply(List<StreamMessage.RowChange> changes) {
    TableModifier modifier = transaction.tableModifier();
    modifier.beginStatement(context);
    modifier.registerWrite(table);
    List<Parsed> parsed = parse(changes);
    boolean searches = Lists.any(parsed, each -> each.oldRow() != null);
    if (searches) {
      read(parsed);
    }
    for (Parsed change : parsed) {
      @Nullable Object[] oldRow = change.oldRow();
      ChangedRow row = oldRow == null ? inserted(change) : changed(oldRow, change);
      if (row != null && searches) {
        makeLive(row);
      }
    }
    write(modifier.rows());
    modifier.endStatement(transaction.statementStack()::markRowsDone);
    return missingRows;
  }

  private List<Parsed> parse(List<StreamMessage.RowChange> changes) {
    Function<List<@Nullable String>, @Nullable Object[]> parser = columns.parser(context.session());
    List<Parsed> parsed = new ArrayList<>();
    for (StreamMessage.RowChange change : changes) {
      StreamMessage.Tuple oldTuple = change.oldRow();
      StreamMessage.Tuple newTuple = change.newRow();
      @Nullable Object[] newRow = newTuple == null ? null : parser.apply(newTuple.texts());
      @Nullable Object[] oldRow = null;
      if (oldTuple != null) {
        oldRow = oldTuple.equals(newTuple) ? newRow : parser.apply(oldTuple.texts());
      }
      parsed.add(new Parsed(oldRow, newRow, newTuple == null ? Set.of() : newTuple.unchanged()));
    }
    return parsed;
  }

  private void read(List<Parsed> changes) {
    Map<Bytes, RowFinder.Search> searches = new LinkedHashMap<>();
    for (Parsed change : changes) {
      @Nullable Object[] oldRow = change.oldRow();
      if (oldRow != null) {
        searches.merge(
            finder.keyOf(oldRow),
            new RowFinder.Search(oldRow, 1),
            (first, _) -> new RowFinder.Search(first.row(), first.countMax() + 1));
      }
    }
    finder.find(
        searches,
        (key, row) ->
            liveRows(key, row)
                .add(new ChangedRow(row, Arrays.copyOf(row, table.columns().size()))));
  }

  private Deque<ChangedRow> liveRows(Bytes key, @Nullable Object[] row) {
    if (!finder.isUnique()) {
      equalKeys.computeIfAbsent(finder.equalityKeyOf(row), _ -> new LinkedHashSet<>()).add(key);
    }
    return live.computeIfAbsent(key, _ -> new ArrayDeque<>());
  }

  /// Removes a live row that is identical to the source's, or else one that is equal to it.
  private @Nullable ChangedRow take(@Nullable Object[] oldRow) {
    Deque<ChangedRow> identical = live.get(finder.keyOf(oldRow));
    if (identical != null && !identical.isEmpty()) {
      return identical.remove();
    }
    for (Bytes key : equalKeys.getOrDefault(finder.equalityKeyOf(oldRow), Set.of())) {
      ChangedRow equal = Objects.requireNonNull(live.get(key)).poll();
      if (equal != null) {
        return equal;
      }
    }
    return null;
  }

  private ChangedRow inserted(Parsed change) {
    // A row filter turns an update into an insert if the row has begun to match.
    if (!change.unchanged().isEmpty()) {
      throw new SqlError(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "the publisher has sent a new row without one of its large values")
          .withHint("A table with a row filter and large values needs REPLICA IDENTITY FULL.");
    }
    ChangedRow row = new ChangedRow(null, Objects.requireNonNull(change.newRow()));
    touch(row);
    return row;
  }

  /// Updates or deletes one of the rows that have a key. Returns null if there is none.
  private @Nullable ChangedRow changed(@Nullable Object[] oldRow, Parsed change) {
    ChangedRow row = take(oldRow);
    if (row == null) {
      missingRows++;
      return null;
    }
    @Nullable Object[] values = change.newRow();
    if (values == null) {
      row.after = null;
    } else {
      @Nullable Object[] after = Objects.requireNonNull(row.after);
      List<Integer> ordinals = columns.ordinals();
      for (int i = 0; i < ordinals.size(); i++) {
        if (!change.unchanged().contains(i)) {
          after[ordinals.get(i)] = values[ordinals.get(i)];
        }
      }
    }
    touch(row);
    return row;
  }

  private void touch(ChangedRow row) {
    if (!row.changed) {
      row.changed = true;
      touched.add(row);
    }
  }

  /// Lets later changes find a row. A later delete must not hide a duplicate key from the writer.
  private void makeLive(ChangedRow row) {
    @Nullable Object[] after = row.after;
    if (after == null) {
      return;
    }
    Deque<ChangedRow> equal = liveRows(finder.keyOf(after), after);
    if (finder.isUnique() && !equal.isEmpty()) {
      throw new SqlError(SqlState.UNIQUE_VIOLATION, "duplicate key value");
    }
    equal.add(row);
  }

  /// Deletes come first and inserts last, so that each frees its unique keys for the next.
  private void write(RowWriter writer) {
    List<@Nullable Object[]> deleted = new ArrayList<>();
    List<@Nullable Object[]> updatedFrom = new ArrayList<>();
    List<@Nullable Object[]> updatedTo = new ArrayList<>();
    List<@Nullable Object[]> inserted = new ArrayList<>();
    for (ChangedRow row : touched) {
      @Nullable Object[] before = row.before;
      @Nullable Object[] after = row.after;
      if (before != null && after != null) {
        updatedFrom.add(before);
        updatedTo.add(after);
      } else if (before != null) {
        deleted.add(before);
      } else if (after != null) {
        inserted.add(after);
      }
    }
    List<OutputColumn> stored =
        transaction.tableModifier().relationWithStoredValues(table).outputs();
    if (!deleted.isEmpty()) {
      var _ = writer.delete(table, Batches.of(deleted, stored));
    }
    if (!updatedFrom.isEmpty()) {
      Batch after = Batches.of(updatedTo, table.relation("").outputs());
      var _ =
          writer.update(
              table,
              Batches.of(updatedFrom, stored),
              after,
              Set.copyOf(columns.ordinals()),
              _ -> {});
    }
    if (!inserted.isEmpty()) {
      TableLayout layout = transaction.layout(table.id());
      Batch rows = columns.withDefaults(inserted, layout, _ -> true, context);
      var _ = writer.insert(table, rows, _ -> {});
    }
  }
}
