package io.halcyon.sql.fragment;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.RowsCodec;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.encoding.EntryColumns;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.OutOfLineValues;
import io.halcyon.sql.encoding.PackedColumn;
import io.halcyon.sql.encoding.RowCodec;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.evaluate.Conjunction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.memory.ExpressionMemory;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Runs a {@link Fragment} over one page of entries at the shard that stores them, and produces the
/// bytes that {@link FragmentOutput} reads. It uses the same kernels as the router. Not
/// thread-safe.
public final class FragmentRun {
  /// A page of rows ends at this size.
  private static final int OUTPUT_BYTES = 512 << 10;

  /// A page of groups ends at this many groups.
  private static final int GROUPS_MAX = 50_000;

  /// A page of groups also ends when its input reaches this size, because keys and states may be as
  /// large.
  private static final int GROUPED_BYTES_MAX = 8 << 20;

  /// Limits the values computed for one batch's groups, so that they fit into a message with those
  /// of earlier batches.
  private static final int COMPUTED_BYTES_MAX = 6 << 20;

  /// A batch ends early when its entries reach this size, since a page ends only between batches.
  private static final int BATCH_BYTES_MAX = 256 << 10;

  /// The number of calls per cancellation check. A check reads the clock, which costs as much as a
  /// cheap function.
  private static final int CALLS_UNASKED = 16;

  /// Limits the bytes that the joins of one batch add to a page.
  private static final int JOINED_BYTES_MAX = 3 << 20;

  /// The approximate size of an encoded key or aggregate state.
  private static final int GROUP_FIELD_BYTES = 16;

  /// Up to this many groups, a batch that adds no group counts only the bytes that the states
  /// retain.
  private static final int FEW_GROUPS = 64;

  private final Fragment fragment;
  private final byte[] layout;
  private final EntryLayout entries;
  private final EvaluationContext context;
  private final Conjunction conditions;
  private final List<SqlType> types;
  private final Set<Integer> needed;
  private final Set<Integer> outputs;
  private final @Nullable JoinPipeline joins;
  private final int[] slots;
  private final VectorBuilder[] builders;
  private final @Nullable GroupStates groups;
  private final ByteSink out = new ByteSink();
  private final @Nullable RankedPage ranked;
  private final ByteSink passedOver = new ByteSink();
  private long returnedRows;
  private long readRows;
  private long matchedRows;
  private long groupedBytes;
  private long keptBytes;

  // The keys of the current batch's rows that have out-of-line values.
  private final List<byte[]> withValuesApart = new ArrayList<>();
  private int rows;
  private int entryBytes;

  // The size of the values computed for the current batch.
  private long computedBytes;

  private FragmentRun(Fragment fragment, byte[] layout, LocalEntries local, Runnable going) {
    this.fragment = fragment;
    this.layout = layout;
    TableDescriptor table = fragment.table();
    int width = table.columns().size();
    this.entries =
        new EntryLayout(
            table,
            java.util.Objects.requireNonNull(table.indexNumbered(fragment.index())),
            new RowCodec(table, missing(table)));
    this.context =
        new EvaluationContext(
            fragment.conditions().stream().allMatch(DeterminismAnalyzer::isDeterministic)
                ? SessionContext.FOR_TEXTS
                : SessionContext.forTexts(),
            List.of(),
            (_, _, _) -> {
              throw new IllegalStateException("no queries at shards");
            },
            List.of(),
            new FragmentMemory(going));
    this.conditions = Conjunction.of(fragment.conditions(), width);
    this.types = fragment.types();
    this.needed = needed(fragment);
    this.outputs = outputs(fragment);
    this.joins =
        fragment.joins().isEmpty() ? null : new JoinPipeline(fragment, local, going, context);
    this.slots = new int[width];
    Arrays.setAll(slots, ordinal -> needed.contains(ordinal) ? ordinal : -1);
    this.builders = new VectorBuilder[width];
    Fragment.Groups grouping = fragment.groups();
    this.groups =
        grouping == null
            ? null
            : new GroupStates(
                grouping.keys(), grouping.aggregates(), fragment.rowTypes().size(), context);
    if (groups != null) {
      groups.setMemory(new FragmentMemory(going));
    }
    TopN topN = fragment.topN();
    this.ranked = topN == null ? null : new RankedPage(topN, types, width, context);
  }

  /// @param going the cancellation check, called every few rows of a potentially costly function;
  ///   throws to end the run
  /// @throws io.halcyon.sql.error.SqlError if the bytes are not a valid fragment
  public static FragmentRun of(byte[] fragment, LocalEntries local, Runnable going) {
    return new FragmentRun(Fragment.of(fragment), Fragment.layout(fragment), local, going);
  }

  /// Passes `taker` the start and end of each range that the run may read through {@link
  /// LocalEntries}.
  public void forEachColocatedRange(BiConsumer<byte[], byte[]> taker) {
    for (FragmentJoin join : fragment.joins()) {
      if (join.right() instanceof FragmentJoin.Colocated range
          && !Arrays.equals(range.start(), range.end())) {
        taker.accept(range.start(), range.end());
      }
    }
  }

  Fragment fragment() {
    return fragment;
  }

  EntryLayout entries() {
    return entries;
  }

  private static @Nullable Object[] missing(TableDescriptor table) {
    @Nullable Object[] missing = new @Nullable Object[table.columns().size()];
    for (int i = 0; i < missing.length; i++) {
      ColumnDescriptor column = table.columns().get(i);
      String text = column.missing();
      missing[i] =
          text == null
              ? null
              : TextFormats.read(
                  column.sqlType(), column.modifier(), text, SessionContext.FOR_TEXTS);
    }
    return missing;
  }

  /// Returns the table's columns that are returned or referenced.
  static Set<Integer> needed(Fragment fragment) {
    Set<Integer> needed = outputs(fragment);
    List<BoundExpression> reading = new ArrayList<>(fragment.conditions());
    for (FragmentJoin join : fragment.joins()) {
      reading.addAll(join.step().leftKeys());
      reading.addAll(join.step().residual());
    }
    reading.forEach(each -> BoundTrees.addColumns(each, needed));
    needed.removeIf(column -> column >= fragment.table().columns().size());
    return needed;
  }

  /// Returns the columns of the joined row that are returned, ranked or grouped.
  private static Set<Integer> outputs(Fragment fragment) {
    Set<Integer> needed = new HashSet<>(fragment.columns());
    TopN topN = fragment.topN();
    if (topN != null) {
      topN.expressions().forEach(key -> BoundTrees.addColumns(key, needed));
    }
    Fragment.Groups groups = fragment.groups();
    if (groups != null) {
      groups.keys().forEach(key -> BoundTrees.addColumns(key, needed));
      for (BoundExpression.Aggregate aggregate : groups.aggregates()) {
        BoundTrees.addColumns(aggregate, needed);
      }
    }
    return needed;
  }

  /// Adds an entry to the batch. The caller may reuse the arrays afterwards.
  ///
  /// @return whether the batch can take more entries
  /// @throws io.halcyon.sql.error.SqlError if the entry is corrupt
  public boolean add(byte[] key, int keyLength, byte[] value, int valueOffset, int valueLength) {
    if (entryBytes == 0) {
      for (int ordinal = 0; ordinal < slots.length; ordinal++) {
        if (slots[ordinal] >= 0) {
          builders[ordinal] = new VectorBuilder(type(ordinal).physicalType(), Batch.ROWS);
        }
      }
    }
    if (OutOfLineValues.hasOutOfLineValues(value, valueOffset, valueLength)) {
      withValuesApart.add(Arrays.copyOf(key, keyLength));
    } else if (needed.isEmpty()) {
      // The entry is only counted, so it may also be a chunk of an out-of-line value.
      rows++;
    } else {
      ByteSource record = new ByteSource(value, valueOffset, valueOffset + valueLength);
      entries.read(key, keyLength, record, slots, builders, rows++);
    }
    entryBytes += keyLength + valueLength;
    int all = rows + withValuesApart.size();
    return all < Batch.ROWS && entryBytes < BATCH_BYTES_MAX && all != rowsLeft();
  }

  /// Without predicates, a page has exactly the requested number of rows. Callers use that to split
  /// a range into parts.
  private long rowsLeft() {
    return conditions.isEmpty() ? fragment.enough() - returnedRows : Long.MAX_VALUE;
  }

  /// Finishes the batch, which must have at least one entry; {@link #take} evaluates it.
  public EntryColumns batch() {
    @Nullable PackedColumn[] columns = new @Nullable PackedColumn[slots.length];
    for (int ordinal : needed) {
      columns[ordinal] = PackedColumn.of(builders[ordinal].build(rows));
    }
    EntryColumns batch = new EntryColumns(layout, rows, columns, withValuesApart);
    withValuesApart.clear();
    rows = 0;
    entryBytes = 0;
    return batch;
  }

  /// Returns whether a batch that another run decoded can be evaluated next.
  public boolean accepts(EntryColumns batch) {
    if (!batch.hasLayout(layout) || batch.rows() + batch.skippedKeys().size() > rowsLeft()) {
      return false;
    }
    for (int ordinal : needed) {
      if (batch.column(ordinal) == null) {
        return false;
      }
    }
    return true;
  }

  private final class FragmentMemory implements ExpressionMemory, GroupStates.GroupMemory {
    private final Runnable going;
    private int calls;

    FragmentMemory(Runnable going) {
      this.going = going;
    }

    @Override
    public boolean tryAdmit(@Nullable Object[] keys, int aggregates) {
      return true;
    }

    @Override
    public void onGrowth(long bytes) {
      keptBytes += bytes;
    }

    /// A node runs one fragment per core at a time, so a whole batch gets the size limit of a
    /// single value.
    @Override
    public void onAllocated(long bytes) {
      computedBytes += bytes;
      ValueLimit.require(computedBytes);
    }

    @Override
    public void checkNotCancelled() {
      if (++calls % CALLS_UNASKED == 0) {
        going.run();
      }
    }
  }

  private SqlType type(int ordinal) {
    return fragment.table().columns().get(ordinal).sqlType();
  }

  /// Evaluates a batch of this run, or one that it {@link #accepts}.
  ///
  /// @return whether the page can take more rows
  /// @throws io.halcyon.sql.error.SqlError if an expression fails
  public boolean take(EntryColumns read) {
    for (byte[] key : read.skippedKeys()) {
      var _ = skip(key);
    }
    return (read.rows() == 0 || evaluate(read)) && hasRoom();
  }

  /// Leaves a row to the router, and returns whether the page can take more rows.
  boolean skip(byte[] key) {
    passedOver.unsigned(key.length);
    passedOver.bytes(key);
    readRows++;
    returnedRows++;
    return hasRoom();
  }

  private boolean hasRoom() {
    return passedOver.length() < OUTPUT_BYTES && returnedRows < fragment.enough();
  }

  /// Counts the matching rows of a batch as returned, without returning them. Rows with out-of-line
  /// values count as matching.
  int discard(EntryColumns read) {
    int apart = read.skippedKeys().size();
    int matching = apart + (read.rows() == 0 ? 0 : filtered(read).size());
    readRows += apart;
    matchedRows += apart;
    returnedRows += matching;
    return matching;
  }

  private boolean evaluate(EntryColumns read) {
    Batch batch = filtered(read);
    if (batch.size() == 0) {
      return true;
    }
    if (joins == null) {
      return emit(batch);
    }
    boolean more = true;
    for (Batch joined : joins.join(batch, this::fitPage)) {
      more &= emit(joined);
    }
    return more && joins.unjoinedBytes() < OUTPUT_BYTES;
  }

  private boolean fitPage(List<Batch> joined) {
    long fields =
        groups == null || groups.keys().isEmpty()
            ? 0
            : groups.keys().size() + groups.aggregates().size();
    return joined.stream()
            .mapToLong(batch ->
                SizeEstimator.of(only(batch, outputs)) + GROUP_FIELD_BYTES * fields * batch.size())
            .sum()
        <= JOINED_BYTES_MAX;
  }

  /// Returns the fragment's columns of the rows that satisfy its predicates.
  Batch projected(EntryColumns read) {
    return only(filtered(read), fragment.columns());
  }

  private Batch filtered(EntryColumns read) {
    List<Vector> columns = new ArrayList<>(slots.length);
    for (int ordinal = 0; ordinal < slots.length; ordinal++) {
      PackedColumn column = slots[ordinal] < 0 ? null : read.column(ordinal);
      columns.add(
          column == null
              ? Vector.repeat(type(ordinal).physicalType(), null, read.rows())
              : column.vector().get());
    }
    Batch batch = new Batch(read.rows(), columns);
    computedBytes = 0;
    batch = conditions.filter(batch, context);
    readRows += read.rows();
    matchedRows += batch.size();
    return batch;
  }

  /// Adds rows to the page, and returns whether it can take more.
  private boolean emit(Batch batch) {
    if (groups != null) {
      computedBytes = 0;
      int before = groups.size();
      groups.take(batch);
      if (groups.size() > Math.min(before, FEW_GROUPS)) {
        groupedBytes += computedBytes + SizeEstimator.of(only(batch, outputs));
      }
      // The router does not push down a grouping that it can predict to be this large.
      if (computedBytes > COMPUTED_BYTES_MAX) {
        throw new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for the groups of a shard")
            .withHint(
                "Group by smaller values, or read the rows from a subquery with OFFSET 0 to "
                    + "prevent aggregate pushdown.");
      }
      return groups.size() < GROUPS_MAX
          && (groups.size() <= 1 || Math.max(groupedBytes, keptBytes) < GROUPED_BYTES_MAX);
    }
    if (ranked != null) {
      ranked.add(batch, only(batch, fragment.columns()));
      return SizeEstimator.of(ranked.rows()) < OUTPUT_BYTES;
    }
    RowsCodec.write(only(batch, fragment.columns()), types, out);
    returnedRows += batch.size();
    return out.length() < OUTPUT_BYTES;
  }

  private static Batch only(Batch rows, Collection<Integer> ordinals) {
    return new Batch(rows.size(), ordinals.stream().map(rows.columns()::get).toList());
  }

  /// Returns the encoded result of all evaluated batches.
  public byte[] finish() {
    if (groups != null) {
      out.unsigned(groups.size());
      groups.forEachPartial((keys, states) -> StateCodec.writeGroup(keys, states, out));
    } else if (ranked != null && ranked.rows().size() > 0) {
      RowsCodec.write(ranked.rows(), types, out);
    }
    return FragmentOutput.of(passedOver, joins == null ? out : joins.withHeader(out));
  }

  public PageCounts counts() {
    return new PageCounts(
        readRows, matchedRows, joins == null ? List.of() : joins.colocatedRowsScanned());
  }
}
