package io.halcyon.sql.pgoutput;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryDigest;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.index.IndexLayout;
import io.halcyon.sql.table.TableLayout;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the keys of a table's unique indexes that an update releases and takes, as hashes.
///
/// The conflicts of an exclusion constraint, or of an index that calls a user-defined function,
/// cannot be computed here. All updates of its columns release and take the same key.
final class UniqueKeys {
  /// The keys of one update. Both arrays are empty if it changes no index entry.
  record Moved(long[] released, long[] taken) {
    static final Moved NONE = new Moved(new long[0], new long[0]);

    boolean isEmpty() {
      return released.length == 0 && taken.length == 0;
    }
  }

  /// @param columns the ordinals of the columns that its entries depend on
  /// @param computable whether its keys can be computed and show all conflicts
  private record Index(
      EntryLayout entries,
      Set<Integer> columns,
      boolean computable,
      List<RowExpression> expressions,
      @Nullable RowExpression predicate) {}

  private final List<Index> indexes = new ArrayList<>();
  private final MessageDigest digest = EntryDigest.sha256();

  UniqueKeys(TableLayout layout, Predicate<IndexDescriptor> considered) {
    for (IndexLayout each : layout.indexes()) {
      IndexDescriptor index = each.index();
      if (considered.test(index) && (index.unique() || index.excludes())) {
        indexes.add(prepare(each, layout.table()));
      }
    }
  }

  private static Index prepare(IndexLayout index, TableDescriptor table) {
    BoundExpression predicate = index.predicate();
    List<BoundExpression> all = new ArrayList<>(index.subjects());
    Stream.ofNullable(predicate).forEach(all::add);
    Set<Integer> columns = new HashSet<>();
    all.forEach(each -> BoundTrees.addColumns(each, columns));
    if (index.index().excludes()
        || index.entries().hasOutdatedKeys()
        || !UserCalls.in(all).isEmpty()) {
      return new Index(index.entries(), columns, false, List.of(), null);
    }
    return new Index(
        index.entries(),
        columns,
        true,
        Lists.map(index.expressions(), each -> new RowExpression(each, table)),
        predicate == null ? null : new RowExpression(predicate, table));
  }

  Moved of(@Nullable Object[] before, @Nullable Object[] after) {
    LongStream.Builder released = LongStream.builder();
    LongStream.Builder taken = LongStream.builder();
    for (Index index : indexes) {
      if (!Lists.any(index.columns(), column -> !Objects.equals(before[column], after[column]))) {
        continue;
      }
      byte[] old = oldKey(index, before);
      byte[] now = key(index, after);
      if (!index.computable() || !Arrays.equals(old, now)) {
        add(old, released);
        add(now, taken);
      }
    }
    return new Moved(released.build().toArray(), taken.build().toArray());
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
    if (!index.computable()) {
      return index.entries().prefix().toBytes();
    }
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
