package io.halcyon.sql.execute;

import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.access.Ranking;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.BoundQuery.Join.Kind;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.bind.BoundTrees;
import io.halcyon.sql.bind.OuterReferences;
import io.halcyon.sql.bind.SortKey;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.plan.PlanNode;
import io.halcyon.sql.plan.PlanRecorder;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Opens joins of two sides: with a hash table of the right, by looking up what a batch of the left
/// needs, by merging two tables, or, where the right looks at the left, row by row. Serves one
/// statement.
final class Joins {
  private final Executor executor;
  private final EvaluationContext context;

  Joins(Executor executor, EvaluationContext context) {
    this.executor = executor;
    this.context = context;
  }

  /// A condition `left = right`, each side over one side of the join.
  ///
  /// @param function the operator's whose first operand is the one over the right; null if there is
  ///   none
  record Equality(
      BoundExpression left, BoundExpression right, SqlType type, @Nullable Function function) {}

  Opened open(BoundQuery.Join join, Request request) {
    if (join.lateral()) {
      return lateral(join, request);
    }
    Kind kind = OuterJoins.kind(join, request.conditions());
    BoundQuery.Join simple =
        new BoundQuery.Join(
            kind, join.left(), join.right(), join.condition(), false, join.columns());
    if (kind == Kind.INNER) {
      return new JoinOrder(executor, this, context).open(simple, request);
    }
    boolean swaps =
        kind == Kind.RIGHT
            && (request.ranking() != null
                || !request.conditions().isEmpty()
                || Estimates.rows(join.right(), List.of(), executor.tables())
                    < Estimates.rows(join.left(), List.of(), executor.tables()));
    Opened swapped = swaps ? OuterJoins.swapped(simple, request, this) : null;
    return swapped == null ? outer(simple, request) : swapped;
  }

  private Opened lateral(BoundQuery.Join join, Request request) {
    int leftWidth = join.left().columns().size();
    int width = join.columns().size();
    List<BoundExpression> ofLeft = new ArrayList<>();
    List<BoundExpression> kept = new ArrayList<>();
    for (BoundExpression condition : request.conditions()) {
      boolean left = Conjuncts.columns(condition).nextSetBit(leftWidth) < 0;
      (left ? ofLeft : kept).add(condition);
    }
    BoundExpression condition = join.condition();
    BitSet needed = OuterReferences.columns(join.right());
    needed.or(request.needed());
    kept.forEach(each -> Conjuncts.columns(each, needed));
    Conjuncts.of(condition).forEach(each -> Conjuncts.columns(each, needed));
    BatchSource left =
        new Side(join.left(), ofLeft, needed.get(0, leftWidth)).open(executor, context);
    PlanRecorder recorder = executor.recorder();
    if (recorder != null) {
      recorder.describe(
          JoinKind.of(join.kind()).named("Nested Loop"),
          Estimates.rows(join, request.conditions(), executor.tables()));
      executor.subplans().plan(join.right(), false, leftWidth, context).close();
    }
    BatchSource rows =
        new LateralJoin(
            left,
            batch -> executor.subplans().lateral(join.right(), batch, context),
            join,
            context);
    return Opened.unsorted(Executor.filtered(rows, kept, width, context));
  }

  private Opened outer(BoundQuery.Join join, Request request) {
    int leftWidth = join.left().columns().size();
    int width = join.columns().size();
    boolean keepsLeft = join.kind() == Kind.LEFT;
    boolean keepsRight = join.kind() == Kind.RIGHT;
    List<BoundExpression> ofLeft = new ArrayList<>();
    List<BoundExpression> ofRight = new ArrayList<>();
    List<BoundExpression> above = new ArrayList<>();
    BitSet needed = (BitSet) request.needed().clone();
    for (BoundExpression condition : request.conditions()) {
      BitSet columns = Conjuncts.columns(condition);
      needed.or(columns);
      if (keepsLeft && columns.nextSetBit(leftWidth) < 0) {
        ofLeft.add(condition);
      } else if (keepsRight && columns.nextSetBit(0) >= leftWidth) {
        ofRight.add(BoundTrees.shift(condition, -leftWidth));
      } else {
        above.add(condition);
      }
    }
    List<BoundExpression> on = new ArrayList<>();
    for (BoundExpression condition : Conjuncts.of(join.condition())) {
      BitSet columns = Conjuncts.columns(condition);
      needed.or(columns);
      boolean movable = Conjuncts.movable(condition) && !columns.isEmpty();
      if (keepsLeft && movable && columns.nextSetBit(0) >= leftWidth) {
        ofRight.add(BoundTrees.shift(condition, -leftWidth));
      } else if (keepsRight && movable && columns.nextSetBit(leftWidth) < 0) {
        ofLeft.add(condition);
      } else {
        on.add(condition);
      }
    }
    on = Guards.around(on, leftWidth);
    Side left = new Side(join.left(), ofLeft, needed.get(0, leftWidth));
    Side right = new Side(join.right(), ofRight, needed.get(leftWidth, width));
    JoinKind kind = JoinKind.of(join.kind());
    // Each row of the left gives one at least, so the first rows come from the first of these.
    Ranking first =
        keepsLeft && above.isEmpty() ? FirstJoined.within(request.ranking(), 0, leftWidth) : null;
    BatchSource rows =
        first == null
            ? ofSides(kind, left, right, on)
            : joined(
                    kind,
                    new FirstJoined(executor, context).of(left, first),
                    Math.min(first.count(), estimate(left)),
                    left.query().columns(),
                    right,
                    on)
                .rows();
    return Opened.unsorted(Executor.filtered(rows, above, width, context));
  }

  /// Keeps the rows that have a partner, or that have none.
  ///
  /// @param leftRows how many are expected to be asked for
  /// @param inOrder whether they must stay in their order
  /// @return null if they would not
  @Nullable Opened semi(
      SemiJoin join,
      Opened left,
      double leftRows,
      List<OutputColumn> leftColumns,
      boolean inOrder) {
    Side right = side(join, leftColumns.size());
    HashJoin.Lookup lookup =
        new Lookups(executor, context)
            .of(join.kind(), right, equalities(join.on(), leftColumns.size()), leftRows);
    if (inOrder && (lookup == null || !lookup.always())) {
      return null;
    }
    SemiJoin grouped = join.grouped();
    Opened joined =
        lookup == null && grouped != null
            ? joined(
                join.kind(),
                left.rows(),
                leftRows,
                leftColumns,
                side(grouped, leftColumns.size()),
                grouped.on())
            : joined(join.kind(), left.rows(), leftRows, leftColumns, right, join.on());
    return new Opened(joined.rows(), left.sorted() && joined.sorted());
  }

  private static Side side(SemiJoin join, int leftWidth) {
    BitSet needed = new BitSet();
    join.on().forEach(condition -> Conjuncts.columns(condition, needed));
    return Side.of(join.rows(), needed.get(leftWidth, leftWidth + join.rows().columns().size()));
  }

  /// One side of a join.
  record Side(BoundQuery query, List<BoundExpression> conditions, BitSet needed) {
    /// Returns a query as a side, with its conditions apart.
    static Side of(BoundQuery query, BitSet needed) {
      List<BoundExpression> conditions = new ArrayList<>();
      BoundQuery rows = query;
      while (rows instanceof BoundQuery.Filter(var input, var condition)
          && Conjuncts.movable(condition)) {
        conditions.addAll(0, Conjuncts.of(condition));
        rows = input;
      }
      return new Side(rows, conditions, needed);
    }

    /// Returns the request for all its rows, in an order if that is cheap.
    Request request(List<SortKey> order) {
      BitSet all = (BitSet) needed.clone();
      conditions.forEach(condition -> Conjuncts.columns(condition, all));
      order.forEach(key -> Conjuncts.columns(key.expression(), all));
      return new Request(List.copyOf(conditions), all, order, Long.MAX_VALUE);
    }

    BatchSource open(Executor executor, EvaluationContext context) {
      return executor.open(query, request(List.of()), context).rows();
    }

    /// Returns whether it is a table that will be read in the order of a request.
    boolean delivers(Request request, Executor executor, EvaluationContext context) {
      return query instanceof BoundQuery.Scan scan
          && new TableScans(executor).delivers(scan, request, context);
    }

    /// Opens it in the order of a request, whatever that takes.
    BatchSource openInOrder(Request request, Executor executor, EvaluationContext context) {
      Opened rows = executor.open(query, request, context);
      return rows.sorted()
          ? rows.rows()
          : new SortSource(
              rows.rows(),
              query.columns(),
              request.order(),
              query.columns().size(),
              Long.MAX_VALUE,
              executor.memory());
    }
  }

  double estimate(Side side) {
    return Estimates.rows(side.query(), side.conditions(), executor.tables());
  }

  /// Joins two sides.
  ///
  /// @param on conditions over both
  BatchSource ofSides(JoinKind kind, Side left, Side right, List<BoundExpression> on) {
    List<OutputColumn> leftColumns = left.query().columns();
    List<Equality> equalities = equalities(on, leftColumns.size());
    double leftRows = estimate(left);
    double rightRows = estimate(right);
    boolean large =
        Math.min(hashed(left, leftRows), hashed(right, rightRows)) > executor.budget().bytesMax()
            && new Lookups(executor, context).of(kind, right, equalities, leftRows) == null;
    for (Equality key : large ? equalities : List.<Equality>of()) {
      Request lefts = left.request(List.of(new SortKey(key.left(), false, false)));
      Request rights = right.request(List.of(new SortKey(key.right(), false, false)));
      if (left.delivers(lefts, executor, context) && right.delivers(rights, executor, context)) {
        BatchSource first = left.openInOrder(lefts, executor, context);
        PlanNode node =
            entered(
                kind.named("Merge Join"),
                Math.max(leftRows, rightRows),
                "Merge Cond",
                leftColumns,
                right,
                on);
        BatchSource second = right.openInOrder(rights, executor, context);
        return recorded(
            node,
            new MergeJoin(
                spec(kind, leftColumns, right, on),
                key,
                first,
                second,
                context,
                executor.memory()));
      }
    }
    return joined(kind, left.open(executor, context), leftRows, leftColumns, right, on).rows();
  }

  /// Returns about how many bytes a hash table of a side would take.
  private static double hashed(Side side, double rows) {
    return rows * (HashJoin.ENTRY_BYTES + (double) Long.BYTES * side.query().columns().size());
  }

  private JoinSpec spec(
      JoinKind kind, List<OutputColumn> leftColumns, Side right, List<BoundExpression> on) {
    int leftWidth = leftColumns.size();
    int width = leftWidth + right.query().columns().size();
    List<Equality> equalities = equalities(on, leftWidth);
    return new JoinSpec(
        kind,
        leftColumns,
        right.query().columns(),
        compiled(equalities.stream().map(Equality::left).toList(), leftWidth),
        compiled(equalities.stream().map(Equality::right).toList(), width - leftWidth),
        equalities.stream().map(Equality::type).toList(),
        residual(rest(on, leftWidth), width),
        equalities.isEmpty() ? Partners.of(on, leftWidth, context) : null);
  }

  /// Returns those of some conditions that are no equalities between the sides.
  private static List<BoundExpression> rest(List<BoundExpression> on, int leftWidth) {
    return on.stream().filter(condition -> equality(condition, leftWidth) == null).toList();
  }

  /// Takes down a join whose left was opened last; null if nobody wants to know.
  ///
  /// @param keysName what its equalities are called
  private @Nullable PlanNode entered(
      String name,
      double rows,
      String keysName,
      List<OutputColumn> leftColumns,
      Side right,
      List<BoundExpression> on) {
    PlanRecorder recorder = executor.recorder();
    if (recorder == null) {
      return null;
    }
    PlanNode node = recorder.enterJoin(right.query());
    recorder.describe(name, rows);
    BoundQuery both =
        BoundQuery.Join.cross(new BoundQuery.Rows(leftColumns, List.of()), right.query());
    List<BoundExpression> rest = rest(on, leftColumns.size());
    recorder.detail(keysName, on.stream().filter(each -> !rest.contains(each)).toList(), both);
    recorder.detail("Join Filter", rest, both);
    return node;
  }

  private BatchSource recorded(@Nullable PlanNode node, BatchSource rows) {
    return node == null ? rows : Objects.requireNonNull(executor.recorder()).leave(node, rows);
  }

  /// Joins rows with a side.
  ///
  /// @param on conditions over both
  /// @return sorted if rows are in the order of the left
  Opened joined(
      JoinKind kind,
      BatchSource lefts,
      double leftRows,
      List<OutputColumn> leftColumns,
      Side right,
      List<BoundExpression> on) {
    List<Equality> equalities = equalities(on, leftColumns.size());
    JoinSpec spec = spec(kind, leftColumns, right, on);
    HashJoin.Lookup lookup = new Lookups(executor, context).of(kind, right, equalities, leftRows);
    boolean sorted = lookup != null && lookup.always();
    Partners partners = spec.partners();
    ShortLeft few =
        partners == null || spec.keepsRight() || leftRows > Batch.ROWS
            ? null
            : new ShortLeft(lefts, leftColumns, partners);
    BatchSource left = few == null ? lefts : few;
    HashJoin.Inner all =
        _ -> (few == null ? right : few.narrowed(right, context)).open(executor, context);
    if (executor.recorder() == null) {
      return new Opened(new HashJoin(spec, left, all, lookup, context, executor.memory()), sorted);
    }
    String keyless = partners == null ? "Nested Loop" : partners.method();
    String method = lookup != null ? "Lookup Join" : equalities.isEmpty() ? keyless : "Hash Join";
    double rows =
        kind.pairs() ? Math.max(leftRows, lookup == null ? estimate(right) : 1) : leftRows;
    PlanNode node =
        entered(
            kind.named(method),
            rows,
            lookup == null ? "Hash Cond" : "Lookup Cond",
            leftColumns,
            right,
            on);
    BatchSource joined = new HashJoin(spec, left, all, lookup, context, executor.memory());
    // The other side is opened when its rows are asked for: it is known before.
    (lookup == null ? all : lookup.inner()).apply(Batches.nulls(leftColumns, 0)).close();
    return new Opened(recorded(node, joined), sorted);
  }

  private List<CompiledExpression> compiled(List<BoundExpression> expressions, int width) {
    return expressions.stream().map(e -> CompiledExpression.folded(e, width, context)).toList();
  }

  private @Nullable CompiledExpression residual(List<BoundExpression> rest, int width) {
    return rest.isEmpty() ? null : CompiledExpression.folded(Conjuncts.all(rest), width, context);
  }

  /// Returns those of some conditions that are equalities between the sides.
  static List<Equality> equalities(List<BoundExpression> on, int leftWidth) {
    return on.stream().map(each -> equality(each, leftWidth)).filter(Objects::nonNull).toList();
  }

  /// Returns what a condition says if it is an equality between the sides; else null.
  static @Nullable Equality equality(BoundExpression condition, int leftWidth) {
    if (!(condition instanceof BoundExpression.Call call)
        || call.arguments().size() != 2
        || !Operators.isEquality(call.function().id())
        || !Conjuncts.movable(condition)) {
      return null;
    }
    BoundExpression first = call.arguments().getFirst();
    BoundExpression second = call.arguments().getLast();
    if (!comparable(first.type(), second.type())) {
      return null;
    }
    if (Conjuncts.areApart(first, second, leftWidth)) {
      return new Equality(
          first, BoundTrees.shift(second, -leftWidth), first.type(), swapped(call.function()));
    }
    if (Conjuncts.areApart(second, first, leftWidth)) {
      return new Equality(
          second, BoundTrees.shift(first, -leftWidth), first.type(), call.function());
    }
    return null;
  }

  /// Returns the function of the operator that does the same with its operands swapped.
  static @Nullable Function swapped(Function function) {
    Operator operator = Operators.ofFunction(function.id());
    Operator swapped = operator == null ? null : Operators.find(operator.commutator());
    return swapped == null ? null : Functions.find(swapped.function());
  }

  /// Returns whether values of two types are equal just if their carriers' values are.
  static boolean comparable(SqlType left, SqlType right) {
    return left.equals(right) || (left.isInteger() && right.isInteger());
  }
}
