package io.halcyon.sql.table.write;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.encoding.ComputedPatch;
import io.halcyon.sql.encoding.ExpressionCodec;
import io.halcyon.sql.encoding.RowCodec;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.Folding;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Compiles a single-row `UPDATE` into a patch that the row's shard applies, and decodes the
/// `RETURNING` row from the commit response. Serves one statement.
public final class UpdatePushdown {
  /// Limits the size of the expressions, because their evaluation on the leader blocks the shard's
  /// executor.
  private static final int NODES_MAX = 200;

  /// The pushable functions besides comparisons and functions of fixed-size values. Their cost is
  /// bounded by the size of their inputs.
  private static final Pattern BOUNDED =
      Pattern.compile(
          "numeric(_(add|sub|mul|div|mod|abs|uminus|int[248]|float[48]))?|(int[248]|float[48])_numeric"
              + "|textcat|textlen|varchar|rtrim1|lower|upper|timestamp_(pl|mi)_interval");

  private final TableLayout layout;
  private final byte[] key;
  private final EvaluationContext context;
  private final List<ColumnDescriptor> columns;
  // The column ordinals, in the order of the patch's inputs.
  private final List<Integer> inputs = new ArrayList<>();
  private final SortedMap<Integer, ComputedPatch.Assignment> assignments = new TreeMap<>();
  private final List<BoundExpression> checks = new ArrayList<>();
  private final List<BoundExpression> returning = new ArrayList<>();
  private final Set<Integer> returned = new TreeSet<>();
  private int nodes;

  public UpdatePushdown(TableLayout layout, byte[] key, EvaluationContext context) {
    this.layout = layout;
    this.key = key;
    this.context = context;
    this.columns = layout.table().columns();
  }

  /// Returns the patch for an update that sets only {@linkplain TableLayout#findIndependentColumns
  /// independent columns}; null if the router has to read the row.
  public byte @Nullable [] patch(BoundDml.Update update, int rowVersion) {
    Map<Integer, @Nullable Object> constants = new HashMap<>();
    try {
      if (!addAssignments(update.assignments(), constants)
          || !addChecks(update.assignments().keySet())
          || !update.returning().expressions().stream().allMatch(this::addReturning)) {
        return null;
      }
    } catch (SqlError onlyIfThereIsARow) {
      return null;
    }
    byte[] patch = layout.rows().codec().patch(constants, rowVersion);
    if (!assignments.isEmpty() || !checks.isEmpty() || !returned.isEmpty()) {
      List<Integer> ids = returned.stream().map(ordinal -> columns.get(ordinal).id()).toList();
      patch =
          new ComputedPatch(
                  ids,
                  patch,
                  Lists.map(inputs, layout.rows().codec()::input),
                  List.copyOf(assignments.values()),
                  checks)
              .toBytes();
    }
    return patch.length > StoredKey.VALUE_BYTES_MAX ? null : patch;
  }

  private boolean addAssignments(
      Map<Integer, BoundExpression> all, Map<Integer, @Nullable Object> constants) {
    for (Map.Entry<Integer, BoundExpression> set : all.entrySet()) {
      ColumnDescriptor column = columns.get(set.getKey());
      BoundExpression value = withKnownValues(set.getValue());
      if (value instanceof BoundExpression.Constant(_, _, _, @Nullable Object constant)) {
        if (constant == null
            ? column.notNull()
            : SizeEstimator.ofValue(constant) > StoredKey.VALUE_BYTES_MAX) {
          return false;
        }
        constants.put(set.getKey(), constant);
        continue;
      }
      var target =
          new BoundExpression.Column(
              value.at(), column.sqlType(), column.modifier(), 0, set.getKey(), "", "");
      if (!isPushable(value)
          || !isPushable(target)
          || (column.notNull()
              && !addCheck(new BoundExpression.IsNull(value.at(), target, true)))) {
        return false;
      }
      assignments.put(
          column.id(), new ComputedPatch.Assignment(input(set.getKey()), overInputs(value)));
    }
    return true;
  }

  /// PostgreSQL evaluates all `CHECK` constraints. One is omitted here only if it is certain to
  /// still hold.
  private boolean addChecks(Set<Integer> assigned) {
    for (int i = 0; i < layout.checks().size(); i++) {
      BoundExpression check = withKnownValues(layout.checks().get(i));
      Set<Integer> read = new HashSet<>();
      BoundTrees.addColumns(check, read);
      boolean stillHolds =
          layout.table().checks().get(i).validated()
              && Collections.disjoint(read, assigned)
              && ExpressionCodec.writes(layout.checks().get(i), columns.size());
      if (!stillHolds && !addCheck(check)) {
        return false;
      }
    }
    return true;
  }

  private boolean addCheck(BoundExpression check) {
    return isPushable(check) && checks.add(overInputs(check));
  }

  /// The router evaluates `RETURNING` after the commit, so the leader first checks that the
  /// evaluation cannot fail.
  private boolean addReturning(BoundExpression expression) {
    BoundExpression value = withKnownValues(expression);
    returning.add(value);
    BoundTrees.addColumns(value, returned);
    return switch (value) {
      case BoundExpression.Constant _ -> true;
      case BoundExpression.Column column -> column.index() < columns.size();
      default -> {
        BoundExpression neverNull = new BoundExpression.IsNull(value.at(), value, false);
        yield addCheck(new BoundExpression.IsNull(value.at(), neverNull, true));
      }
    };
  }

  /// Replaces everything that the router can evaluate with constants, including primary key
  /// columns.
  private BoundExpression withKnownValues(BoundExpression expression) {
    return withConstants(Folding.fold(expression, context));
  }

  private BoundExpression withConstants(BoundExpression part) {
    if (part instanceof BoundExpression.Column column && isInKey(column.index())) {
      Batch row = decode(new byte[] {RowCodec.FORMAT}, Set.of(column.index()));
      return constant(part, row.columns().get(column.index()).get(0));
    }
    return PrimaryKeyLookup.isRowIndependent(part)
            && !BoundTrees.has(part, BoundExpression.Placeholder.class)
        ? constant(part, CompiledExpression.value(part, context))
        : BoundTrees.replaceChildren(part, this::withConstants);
  }

  private boolean isInKey(int ordinal) {
    return Lists.any(layout.rows().parts(), part -> part.ordinal() == ordinal && part.exact());
  }

  private static BoundExpression constant(BoundExpression like, @Nullable Object value) {
    return new BoundExpression.Constant(like.at(), like.type(), like.modifier(), value);
  }

  private boolean isPushable(BoundExpression expression) {
    return isBounded(expression) && ExpressionCodec.writes(expression, columns.size());
  }

  private boolean isBounded(BoundExpression part) {
    boolean small =
        switch (part) {
          case BoundExpression.Constant constant -> ComputedPatch.isSmall(constant.value());
          case BoundExpression.Column column -> ValueCodec.writes(column.type());
          case BoundExpression.TextConversion _ -> false;
          default -> BoundTrees.functions(part).stream().allMatch(UpdatePushdown::isBounded);
        };
    return small
        && ++nodes <= NODES_MAX
        && Types.find(part.type().oid()) != null
        && BoundTrees.allChildren(part, this::isBounded);
  }

  private static boolean isBounded(Function function) {
    return (function.result().physicalType() != PhysicalType.OBJECT
            && !Lists.any(function.arguments(), type -> type.physicalType() == PhysicalType.OBJECT))
        || Operators.compares(function)
        || BOUNDED.matcher(function.implementation()).matches();
  }

  private BoundExpression overInputs(BoundExpression part) {
    return part instanceof BoundExpression.Column column
        ? BoundTrees.shift(column, input(column.index()) - column.index())
        : BoundTrees.replaceChildren(part, this::overInputs);
  }

  private int input(int ordinal) {
    if (!inputs.contains(ordinal)) {
      inputs.add(ordinal);
    }
    return inputs.indexOf(ordinal);
  }

  /// Returns the `RETURNING` row.
  ///
  /// @param patchResult the patch result from the commit response
  public Batch returning(byte[] patchResult) {
    if (patchResult.length == 0 && !returned.isEmpty()) {
      throw new SqlError(
          SqlState.STATEMENT_COMPLETION_UNKNOWN,
          "the update has committed, but its result is older than the retry window");
    }
    Batch row = decode(returned.isEmpty() ? new byte[] {RowCodec.FORMAT} : patchResult, returned);
    return new Batch(
        1,
        Lists.map(
            returning,
            each ->
                Vector.repeat(each.type().physicalType(), ComputedPatch.evaluate(each, row), 1)));
  }

  /// Decodes the given columns into a full-width row. The other columns are NULL.
  private Batch decode(byte[] value, Set<Integer> ordinals) {
    int[] slots = new int[columns.size()];
    VectorBuilder[] out = new VectorBuilder[slots.length];
    for (int i = 0; i < slots.length; i++) {
      out[i] = new VectorBuilder(columns.get(i).sqlType().physicalType(), 1);
      slots[i] = ordinals.contains(i) ? i : -1;
      if (slots[i] < 0) {
        out[i].set(0, null);
      }
    }
    layout.rows().read(key, key.length, new ByteSource(value), slots, out, 0);
    return new Batch(1, Lists.map(List.of(out), column -> column.build(1)));
  }
}
