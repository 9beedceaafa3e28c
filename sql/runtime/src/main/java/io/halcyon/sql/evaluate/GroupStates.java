package io.halcyon.sql.evaluate;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.aggregate.Accumulator;
import io.halcyon.sql.aggregate.Aggregates;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The hash table of an aggregation, which holds only the aggregate states of each group. It
/// accumulates rows batch by batch, and can merge partial groups that were computed elsewhere.
/// Owned by one thread.
public final class GroupStates {
  private final List<BoundExpression> keyExpressions;
  private final List<BoundExpression.Aggregate> aggregates;
  private final EvaluationContext context;
  private final List<CompiledExpression> keys;
  private final List<SqlType> keyTypes;
  private final List<List<CompiledExpression>> arguments = new ArrayList<>();
  private final List<@Nullable CompiledExpression> filters = new ArrayList<>();
  private final List<Aggregates.Call> calls = new ArrayList<>();
  private KeyHashTable numbers = new KeyHashTable();
  // Indexed by the number of the group's key.
  private List<State> groups = new ArrayList<>();
  private final int width;
  private GroupMemory memory = (_, _) -> true;
  // The groups that occur in the current batch, each with its rows.
  private final List<State> members = new ArrayList<>();

  /// A group: its key values and accumulators.
  private static final class State {
    final @Nullable Object[] values;
    final Accumulator[] accumulators;
    int[] rows = new int[4];
    int count;

    // The bytes that have been reported to the {@link GroupMemory}.
    long keptBytes;

    State(@Nullable Object[] values, Accumulator[] accumulators) {
      this.values = values;
      this.accumulators = accumulators;
    }

    void add(int row) {
      if (count == rows.length) {
        rows = Arrays.copyOf(rows, 2 * count);
      }
      rows[count++] = row;
    }
  }

  /// Decides whether there is memory for more groups, and spills the input of the groups that it
  /// refuses. Once it has refused a group it must refuse all new ones, or some would appear twice.
  public interface GroupMemory {
    /// Reserves memory for one more group; returns whether it succeeded.
    boolean tryAdmit(@Nullable Object[] keys, int aggregates);

    /// Reports that the states of admitted groups have grown by `bytes`.
    ///
    /// @throws io.halcyon.sql.error.SqlError if the memory is not available
    default void onGrowth(long bytes) {}

    /// Spills a row of the current batch whose group was refused.
    default void spill(int row, GroupKey group) {
      throw new IllegalStateException("a row without room");
    }

    /// Spills a partial group that was refused.
    default void spill(GroupKey group, @Nullable Object[] keys, List<@Nullable Object[]> states) {
      throw new IllegalStateException("a group without room");
    }
  }

  /// Receives a partial group, so that it can be merged elsewhere.
  public interface PartialGroupConsumer {
    /// @param states the state of each aggregate, see {@link Accumulator#partial}
    void take(@Nullable Object[] keys, List<@Nullable Object[]> states);
  }

  /// @param width how many columns the rows have
  public GroupStates(
      List<BoundExpression> keys,
      List<BoundExpression.Aggregate> aggregates,
      int width,
      EvaluationContext context) {
    this.width = width;
    this.keyExpressions = List.copyOf(keys);
    this.aggregates = List.copyOf(aggregates);
    this.context = context;
    this.keys = keys.stream().map(key -> compiled(key, width)).toList();
    this.keyTypes = keys.stream().map(BoundExpression::type).toList();
    for (BoundExpression.Aggregate aggregate : aggregates) {
      arguments.add(aggregate.arguments().stream().map(a -> compiled(a, width)).toList());
      calls.add(call(aggregate));
      BoundExpression filter = aggregate.filter();
      filters.add(filter == null ? null : compiled(filter, width));
    }
  }

  private CompiledExpression compiled(BoundExpression expression, int width) {
    return CompiledExpression.folded(expression, width, context);
  }

  /// Returns whether an aggregation can run without buffering its rows. A grouped aggregation whose
  /// states collect all rows cannot, because those states could not be spilled.
  public static boolean streams(BoundQuery.Group group) {
    return group.aggregates().stream()
        .allMatch(each ->
            streams(each) && (group.keys().isEmpty() || !Aggregates.collects(each.function())));
  }

  /// Returns whether an aggregate can consume its rows as they arrive.
  public static boolean streams(BoundExpression.Aggregate aggregate) {
    return aggregate.function().kind() == Function.Kind.AGGREGATE
        && aggregate.order().isEmpty()
        && !aggregate.distinct()
        && aggregate.direct().isEmpty();
  }

  /// Returns the grouping keys, over the rows' columns.
  public List<BoundExpression> keys() {
    return keyExpressions;
  }

  /// Returns the aggregates, over the rows' columns.
  public List<BoundExpression.Aggregate> aggregates() {
    return aggregates;
  }

  /// Returns an empty table for the same aggregation.
  public GroupStates emptyCopy() {
    return new GroupStates(keyExpressions, aggregates, width, context);
  }

  /// Removes all groups.
  public void clear() {
    numbers = new KeyHashTable();
    groups = new ArrayList<>();
  }

  /// Sets the memory limit. Without one, memory is unbounded.
  public void setMemory(GroupMemory bound) {
    memory = bound;
  }

  /// Returns how many groups there are.
  public int size() {
    return groups.size();
  }

  /// Accumulates a batch of rows.
  public void take(Batch rows) {
    boolean all = assign(rows);
    for (int i = 0; i < arguments.size(); i++) {
      take(i, rows, all);
    }
    long grown = 0;
    for (State state : members) {
      state.count = 0;
      grown += growth(state);
    }
    members.clear();
    memory.onGrowth(grown);
  }

  /// Returns by how many bytes a state exceeds its previous peak size.
  private static long growth(State state) {
    long kept = 0;
    for (Accumulator accumulator : state.accumulators) {
      kept += accumulator.keptBytes();
    }
    long grown = Math.max(0, kept - state.keptBytes);
    state.keptBytes += grown;
    return grown;
  }

  /// Assigns each row to its group.
  ///
  /// @return whether all groups were admitted
  private boolean assign(Batch rows) {
    if (keys.isEmpty()) {
      members.add(only());
      return true;
    }
    boolean all = true;
    List<Vector> values = keys.stream().map(key -> key.evaluate(rows, context)).toList();
    GroupKeys batch = new GroupKeys(keyTypes, values, rows.size());
    int[] known = numbers.findAll(batch);
    for (int row = 0; row < rows.size(); row++) {
      int number = known[row] == KeyHashTable.NONE ? numbers.find(batch, row) : known[row];
      State state =
          number == KeyHashTable.NONE ? created(batch.key(row), values, row) : groups.get(number);
      if (state == null) {
        all = false;
        continue;
      }
      if (state.count == 0) {
        members.add(state);
      }
      state.add(row);
    }
    return all;
  }

  /// Creates a row's group; returns null if the row was spilled instead.
  private @Nullable State created(GroupKey group, List<Vector> values, int row) {
    State state = admitted(group, GroupKey.values(values, row));
    if (state == null) {
      memory.spill(row, group);
    }
    return state;
  }

  private @Nullable State find(GroupKey group) {
    int number = numbers.find(group);
    return number == KeyHashTable.NONE ? null : groups.get(number);
  }

  /// @param all whether all rows were assigned to a group
  private void take(int aggregate, Batch rows, boolean all) {
    CompiledExpression filter = filters.get(aggregate);
    BooleanVector passes = filter == null ? null : (BooleanVector) filter.evaluate(rows, context);
    List<CompiledExpression> expressions = arguments.get(aggregate);
    Vector[] given = new Vector[expressions.size()];
    for (int i = 0; i < given.length; i++) {
      given[i] = expressions.get(i).evaluate(rows, passes, context);
    }
    boolean whole = keys.isEmpty() || (all && members.size() == 1 && passes == null);
    if (whole && passes == null) {
      Accumulator only = members.getFirst().accumulators[aggregate];
      only.addAll(given, rows.size());
      return;
    }
    for (State state : members) {
      int[] chosen = state.rows;
      int count = state.count;
      if (passes != null) {
        chosen = new int[rows.size()];
        count = keys.isEmpty() ? all(passes, chosen) : some(passes, state, chosen);
      }
      state.accumulators[aggregate].addSome(given, chosen, count);
    }
  }

  private static int all(BooleanVector passes, int[] chosen) {
    return CompiledExpression.select(passes, chosen);
  }

  private static int some(BooleanVector passes, State state, int[] chosen) {
    int count = 0;
    for (int i = 0; i < state.count; i++) {
      int row = state.rows[i];
      if (!passes.isNull(row) && passes.values()[row]) {
        chosen[count++] = row;
      }
    }
    return count;
  }

  /// Returns the single group of an aggregation without keys.
  private State only() {
    if (groups.isEmpty()) {
      groups.add(new State(new @Nullable Object[0], accumulators()));
    }
    return groups.getFirst();
  }

  /// Creates a group; returns null if there is no memory for it.
  private @Nullable State admitted(GroupKey key, @Nullable Object[] values) {
    if (!memory.tryAdmit(values, aggregates.size())) {
      return null;
    }
    State state = new State(values, accumulators());
    groups.add(numbers.add(key), state);
    return state;
  }

  private Aggregates.Call call(BoundExpression.Aggregate aggregate) {
    return new Aggregates.Call(
        aggregate.function(),
        Lists.map(aggregate.arguments(), BoundExpression::type),
        List.of(),
        new @Nullable Object[0],
        null,
        aggregate.type(),
        context.session());
  }

  private Accumulator[] accumulators() {
    Accumulator[] made = new Accumulator[calls.size()];
    for (int i = 0; i < made.length; i++) {
      made[i] = Aggregates.accumulator(calls.get(i));
    }
    return made;
  }

  /// Merges a partial group that was computed from other rows.
  ///
  /// @param states the state of each aggregate, see {@link Accumulator#partial}
  public void absorb(@Nullable Object[] key, List<@Nullable Object[]> states) {
    GroupKey group = GroupKey.of(keyTypes, key);
    State state = keys.isEmpty() ? only() : find(group);
    if (state == null) {
      state = admitted(group, key);
    }
    if (state == null) {
      memory.spill(group, key, states);
      return;
    }
    for (int i = 0; i < states.size(); i++) {
      state.accumulators[i].absorb(states.get(i));
    }
    memory.onGrowth(growth(state));
  }

  /// Emits all groups as partial states, which can be merged elsewhere.
  public void forEachPartial(PartialGroupConsumer taker) {
    for (State state : groups) {
      List<@Nullable Object[]> states = new ArrayList<>(state.accumulators.length);
      for (Accumulator accumulator : state.accumulators) {
        states.add(accumulator.partial());
      }
      taker.take(state.values, states);
    }
  }

  /// Returns each group's keys and results. Without keys there is one group, even for an empty
  /// input.
  public List<@Nullable Object[]> results() {
    if (keys.isEmpty()) {
      var _ = only();
    }
    List<@Nullable Object[]> results = new ArrayList<>(groups.size());
    for (State state : groups) {
      @Nullable Object[] result = new @Nullable Object[keys.size() + aggregates.size()];
      System.arraycopy(state.values, 0, result, 0, keys.size());
      for (int i = 0; i < state.accumulators.length; i++) {
        result[keys.size() + i] = state.accumulators[i].result();
      }
      results.add(result);
    }
    return results;
  }
}
