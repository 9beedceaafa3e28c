package io.halcyon.sql.table.write;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryWrites;
import io.halcyon.sql.encoding.Terms;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.index.IndexLayout;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BooleanVector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// Computes and writes the entries of rows in one inverted index. It works one row at a time,
/// because a row may have thousands of entries. Owned by one thread.
final class TermEntries {
  private final EntryLayout layout;
  private final List<CompiledExpression> parts;
  private final @Nullable CompiledExpression predicate;
  private final EvaluationContext context;
  // Computes the entries of stored rows.
  private final TermEntries stored;

  /// A row with the values of the index's parts. `values` is empty if a partial index excludes the
  /// row.
  private record Indexed(@Nullable Object[] row, @Nullable Object[] values) {}

  TermEntries(IndexLayout index, EvaluationContext context) {
    int width = index.entries().table().columns().size();
    BoundExpression condition = index.predicate();
    this.layout = index.entries();
    this.parts = Lists.map(index.subjects(), each -> CompiledExpression.of(each, width));
    this.predicate = condition == null ? null : CompiledExpression.of(condition, width);
    this.context = context;
    IndexLayout unchecked = index.withoutDomainChecks();
    this.stored = unchecked.equals(index) ? this : new TermEntries(unchecked, context);
  }

  EntryLayout layout() {
    return layout;
  }

  /// Passes the key of each entry of the rows to a consumer, with the row's position.
  void forEachKey(Batch rows, ObjIntConsumer<byte[]> consumer) {
    List<Indexed> indexed = indexed(rows);
    for (int row = 0; row < rows.size(); row++) {
      for (long term : terms(indexed.get(row))) {
        consumer.accept(key(indexed.get(row), term), row);
      }
    }
  }

  void insert(Batch rows, EntryWrites writes) {
    forEachKey(rows, (key, _) -> writes.writeDerived(key, EntryLayout.NO_VALUE));
  }

  void delete(Batch rows, EntryWrites writes) {
    stored.forEachKey(rows, (key, _) -> writes.writeDerived(key, null));
  }

  /// Writes only the entries that differ.
  void update(Batch before, Batch after, EntryWrites writes) {
    List<Indexed> old = stored.indexed(before);
    List<Indexed> current = indexed(after);
    // All deletions come first, because a row may take another row's old primary key.
    onlyOf(old, current, key -> writes.writeDerived(key, null));
    onlyOf(current, old, key -> writes.writeDerived(key, EntryLayout.NO_VALUE));
  }

  private void onlyOf(List<Indexed> rows, List<Indexed> others, Consumer<byte[]> consumer) {
    for (int i = 0; i < rows.size(); i++) {
      Indexed row = rows.get(i);
      Indexed other = others.get(i);
      boolean stays = Arrays.equals(key(row, Terms.MANY), key(other, Terms.MANY));
      if (!stays || !Arrays.equals(row.values(), other.values())) {
        Set<Long> shared = stays ? terms(other) : Set.of();
        for (long term : terms(row)) {
          if (!shared.contains(term)) {
            consumer.accept(key(row, term));
          }
        }
      }
    }
  }

  private List<Indexed> indexed(Batch rows) {
    Batch own = TableWriter.narrowed(layout.table(), rows);
    BooleanVector has = predicate == null ? null : predicate.test(own, context);
    Batch values =
        new Batch(own.size(), Lists.map(parts, each -> each.evaluate(own, has, context)));
    List<Indexed> indexed = new ArrayList<>(own.size());
    for (int row = 0; row < own.size(); row++) {
      boolean in = has == null || Boolean.TRUE.equals(has.get(row));
      indexed.add(new Indexed(own.row(row), in ? values.row(row) : new @Nullable Object[0]));
    }
    return indexed;
  }

  private Set<Long> terms(Indexed row) {
    Terms terms = new Terms();
    for (int i = 0; i < row.values().length; i++) {
      IndexDescriptor.Part part = layout.index().parts().get(i);
      Object value = row.values()[i];
      if (value != null) {
        terms.addOfRow(i, Objects.requireNonNull(part.terms()), part.typeIn(layout.table()), value);
      }
    }
    return terms.tooMany() ? Set.of(Terms.MANY) : terms.all();
  }

  private byte[] key(Indexed row, long term) {
    return layout.key(row.row(), new @Nullable Object[] {term});
  }
}
