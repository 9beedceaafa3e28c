package io.halcyon.sql.fragment;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.RowsCodec;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs the joins of a fragment for one page. A shard cannot spill, so a batch whose joins need too
/// much memory is returned unjoined, for the router to join. Not thread-safe.
///
/// Its header precedes the page's rows or groups: `joins | rows scanned | for each join, right rows
/// read and rows returned | length | unjoined batches`.
public final class JoinPipeline {
  /// The limit on matching pairs in one join, for one batch of the table.
  private static final int PAIRS_MAX = 32 * Batch.ROWS;

  private final List<Stage> stages = new ArrayList<>();
  private final List<Integer> tableColumns;
  private final List<SqlType> tableTypes;
  private final ByteSink unjoined = new ByteSink();
  private final long[] returned;
  private long scanned;

  /// @param cursor null if the right rows were broadcast
  private record Stage(JoinProbe table, @Nullable ColocatedCursor cursor) {}

  /// @param unjoined with the fragment's {@link #tableColumns}
  public record Header(JoinCounts counts, List<Batch> unjoined) {}

  JoinPipeline(Fragment fragment, LocalEntries entries, Runnable going, EvaluationContext context) {
    this.tableColumns = tableColumns(fragment);
    this.tableTypes = Lists.map(tableColumns, fragment.rowTypes()::get);
    this.returned = new long[fragment.joins().size()];
    int width = fragment.table().columns().size();
    for (FragmentJoin join : fragment.joins()) {
      JoinProbe table = new JoinProbe(join.step(), width, context);
      switch (join.right()) {
        case FragmentJoin.Broadcast(var rows) -> {
          table.build(rows);
          stages.add(new Stage(table, null));
        }
        case FragmentJoin.Colocated range ->
            stages.add(new Stage(table, new ColocatedCursor(range, entries, going)));
      }
      width += join.step().kind().pairs() ? join.step().rightTypes().size() : 0;
    }
  }

  /// Returns the columns of its own table that a fragment reads, in ascending order.
  public static List<Integer> tableColumns(Fragment fragment) {
    return FragmentRun.needed(fragment).stream().sorted().toList();
  }

  /// Returns the joined rows of a batch; none if it is left to the router.
  ///
  /// @param fits whether a page can take these rows
  List<Batch> join(Batch batch, Predicate<List<Batch>> fits) {
    scanned += batch.size();
    long[] counts = new long[returned.length];
    List<Batch> rows = List.of(batch);
    for (int i = 0; i < counts.length && rows != null; i++) {
      rows = probe(stages.get(i), rows);
      counts[i] = rows == null ? 0 : count(rows);
    }
    if (rows == null || !fits.test(rows)) {
      RowsCodec.write(
          new Batch(batch.size(), Lists.map(tableColumns, batch.columns()::get)),
          tableTypes,
          unjoined);
      return List.of();
    }
    Arrays.setAll(returned, i -> returned[i] + counts[i]);
    return rows;
  }

  private static @Nullable List<Batch> probe(Stage stage, List<Batch> lefts) {
    List<Batch> all = new ArrayList<>();
    for (Batch left : lefts) {
      List<Vector> keys = stage.table.keysOf(left);
      boolean ready = stage.cursor == null || stage.cursor.advance(keys, left.size(), stage.table);
      List<Batch> joined = ready ? stage.table.join(left, keys, PAIRS_MAX - count(all)) : null;
      if (joined == null) {
        return null;
      }
      all.addAll(joined);
    }
    return all;
  }

  private static int count(List<Batch> rows) {
    return rows.stream().mapToInt(Batch::size).sum();
  }

  int unjoinedBytes() {
    return unjoined.length();
  }

  ByteSink withHeader(ByteSink evaluated) {
    ByteSink out = new ByteSink();
    out.unsigned(stages.size());
    out.unsigned(scanned);
    for (int i = 0; i < returned.length; i++) {
      ColocatedCursor cursor = stages.get(i).cursor;
      out.unsigned(cursor == null ? 0 : cursor.rowsRead());
      out.unsigned(returned[i]);
    }
    out.unsigned(unjoined.length());
    out.append(unjoined);
    out.append(evaluated);
    return out;
  }

  public static Header readHeader(Fragment fragment, ByteSource in) {
    int joins = Fragment.count(in);
    long scanned = in.unsigned();
    List<JoinCounts.OfJoin> counts = new ArrayList<>();
    for (int i = 0; i < joins; i++) {
      counts.add(new JoinCounts.OfJoin(in.unsigned(), in.unsigned()));
    }
    List<SqlType> types = Lists.map(tableColumns(fragment), fragment.rowTypes()::get);
    List<Batch> unjoined = new ArrayList<>();
    ByteSource batches = in.slice(Fragment.count(in));
    while (batches.remaining() > 0) {
      unjoined.add(RowsCodec.read(types, batches));
    }
    return new Header(new JoinCounts(scanned, counts), unjoined);
  }

  List<Long> colocatedRowsScanned() {
    return stages.stream()
        .map(Stage::cursor)
        .filter(Objects::nonNull)
        .map(ColocatedCursor::rowsScanned)
        .toList();
  }
}
