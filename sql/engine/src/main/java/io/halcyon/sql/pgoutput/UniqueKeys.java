package io.halcyon.sql.pgoutput;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryDigest;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.engine.session.SandboxedFunctionCalls;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.index.IndexLayout;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.dml.ExclusionEntries;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the keys of a table's unique indexes that an update releases and takes, as hashes, and the
/// entries of its exclusion constraints. Not thread-safe.
final class UniqueKeys {
  private static final long FUNCTION_BYTES_MAX = 64 << 20;

  /// The keys of one update. All are empty if it changes no index entry.
  ///
  /// @param spans {@link ExclusionConflicts} turns them into keys
  record Moved(long[] released, long[] taken, List<Span> spans) {
    static final Moved NONE = new Moved(new long[0], new long[0]);

    /// Stands for keys that cannot be computed, and so may conflict with any.
    static final Moved UNKNOWN = new Moved(new long[0], new long[] {0});

    Moved(long[] released, long[] taken) {
      this(released, taken, List.of());
    }

    boolean isEmpty() {
      return released.length == 0 && taken.length == 0 && spans.isEmpty();
    }

    boolean isUnknown() {
      return Arrays.equals(taken, UNKNOWN.taken);
    }
  }

  /// An entry of an exclusion constraint that an update releases or takes.
  record Span(ExclusionEntries index, ExclusionEntries.Entry entry, boolean taken) {}

  /// @param columns the ordinals of the columns that its entries depend on
  /// @param callsFunctions whether it calls a user-defined function
  /// @param exclusion null for a unique index
  private record Index(
      EntryLayout entries,
      Set<Integer> columns,
      boolean computable,
      boolean callsFunctions,
      @Nullable ExclusionEntries exclusion,
      List<RowExpression> expressions,
      @Nullable RowExpression predicate) {}

  private final List<Index> indexes = new ArrayList<>();
  private final MessageDigest digest = EntryDigest.sha256();

  /// @param isCommitted whether an object is older than the transaction
  UniqueKeys(
      TableLayout layout,
      CatalogSnapshot catalog,
      IntPredicate isCommitted,
      Predicate<IndexDescriptor> considered) {
    for (IndexLayout each : layout.indexes()) {
      IndexDescriptor index = each.index();
      if (considered.test(index) && (index.unique() || index.excludes())) {
        indexes.add(prepare(each, layout, catalog, isCommitted));
      }
    }
  }

  private static Index prepare(
      IndexLayout index, TableLayout layout, CatalogSnapshot catalog, IntPredicate isCommitted) {
    TableDescriptor table = layout.table();
    BoundExpression predicate = index.predicate();
    List<BoundExpression> all = new ArrayList<>(index.subjects());
    Stream.ofNullable(predicate).forEach(all::add);
    Set<Integer> columns = new HashSet<>();
    all.forEach(each -> BoundTrees.addColumns(each, columns));
    Set<Integer> functions = UserCalls.in(all);
    // Change records omit the owners of a transaction's new objects. Without one, a plain role's
    // function would run as the superuser.
    boolean mayCall =
        isCommitted.test(table.id()) || functions.stream().allMatch(isCommitted::test);
    UnaryOperator<EvaluationContext> asWriter =
        context ->
            layout.keyContext(
                index.index().number(),
                context.in(
                    SandboxedFunctionCalls.of(
                        catalog, table, () -> MemoryBudget.alone(FUNCTION_BYTES_MAX))));
    return new Index(
        index.entries(),
        columns,
        mayCall && !index.entries().hasOutdatedKeys(),
        !functions.isEmpty(),
        index.index().excludes() ? new ExclusionEntries(index.entries()) : null,
        Lists.map(index.expressions(), each -> new RowExpression(each, table, asWriter)),
        predicate == null ? null : new RowExpression(predicate, table, asWriter));
  }

  Moved of(@Nullable Object[] before, @Nullable Object[] after) {
    LongStream.Builder released = LongStream.builder();
    LongStream.Builder taken = LongStream.builder();
    List<Span> spans = new ArrayList<>();
    for (Index index : indexes) {
      if (!Lists.any(index.columns(), column -> !Objects.equals(before[column], after[column]))) {
        continue;
      }
      if (!index.computable()) {
        return Moved.UNKNOWN;
      }
      byte[] old;
      byte[] now;
      try {
        old = index.callsFunctions() ? key(index, before) : oldKey(index, before);
        now = key(index, after);
      } catch (SqlError _) {
        // The writer has computed it, but a function may need a grant of the same transaction.
        return Moved.UNKNOWN;
      }
      if (Arrays.equals(old, now)) {
        continue;
      }
      ExclusionEntries exclusion = index.exclusion();
      if (exclusion == null) {
        add(old, released);
        add(now, taken);
      } else {
        add(exclusion, old, false, spans);
        add(exclusion, now, true, spans);
      }
    }
    return new Moved(released.build().toArray(), taken.build().toArray(), spans);
  }

  private static void add(
      ExclusionEntries index, byte @Nullable [] key, boolean taken, List<Span> spans) {
    ExclusionEntries.Entry entry = key == null ? null : index.entry(key);
    if (entry != null) {
      spans.add(new Span(index, entry, taken));
    }
  }

  private void add(byte @Nullable [] key, LongStream.Builder hashes) {
    if (key != null) {
      hashes.accept(ByteBuffer.wrap(digest.digest(key)).getLong());
    }
  }

  /// A transaction may create an index after its update, so the old row may never have had an
  /// entry. It had none if its key cannot be computed.
  private static byte @Nullable [] oldKey(Index index, @Nullable Object[] row) {
    try {
      return key(index, row);
    } catch (SqlError _) {
      return null;
    }
  }

  /// Returns null if a partial index has no entry for the row.
  private static byte @Nullable [] key(Index index, @Nullable Object[] row) {
    RowExpression predicate = index.predicate();
    if (predicate != null && !predicate.isTrue(row)) {
      return null;
    }
    @Nullable Object[] computed = new @Nullable Object[index.expressions().size()];
    for (int i = 0; i < computed.length; i++) {
      computed[i] = index.expressions().get(i).evaluate(row);
    }
    return index.entries().key(row, computed);
  }
}
