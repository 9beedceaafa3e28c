package io.halcyon.sql.evaluate;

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

/// Groups of rows, of which only the states of the aggregates are kept. Rows are taken in batch by
/// batch; groups that were made elsewhere can be taken in, too. Owned by one thread.
public final class GroupStates {
  private final List<BoundExpression> keyExpressions;
  private final List<BoundExpression.Aggregate> aggregates;
  private final EvaluationContext context;
  private final List<CompiledExpression> keys;
  private final List<SqlType> keyTypes;
  private final List<List<CompiledExpression>> arguments = new ArrayList<>();
  private final List<@Nullable CompiledExpression> filters = new ArrayList<>();
  private KeyNumbers numbers = new KeyNumbers();
  // By the number of their key.
  private List<State> groups = new ArrayList<>();
  private final int width;
  private Room room = (_, _) -> true;
  // Of a batch: the groups that occur, and which rows are theirs.
  private final List<State> members = new ArrayList<>();

  /// A group: the values of its keys, and what has been taken in.
  private static final class State {
    final @Nullable Object[] values;
    final List<Accumulator> accumulators;
    int[] rows = new int[4];
    int count;

    // What the room has been told of.
    long keptBytes;

    State(@Nullable Object[] values, List<Accumulator> accumulators) {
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

  /// Says whether there is room for more groups, and takes what there is none for. Once it has
  /// refused a group it must refuse all new ones, or some would be there twice.
  public interface Room {
    /// Returns whether there is room for one more group.
    boolean admits(@Nullable Object[] keys, int aggregates);

    /// The states of groups that were admitted keep so many bytes more.
    ///
    /// @throws io.halcyon.sql.error.SqlError if there is no room for that
    default void grown(long bytes) {}

    /// Takes a row of the batch under way, whose group has no room.
    default void take(int row, GroupKey group) {
      throw new IllegalStateException("a row without room");
    }

    /// Takes a group that was made elsewhere and has no room.
    default void take(GroupKey group, @Nullable Object[] keys, List<@Nullable Object[]> states) {
      throw new IllegalStateException("a group without room");
    }
  }

  /// Takes a group apart for somebody else.
  public interface PartialGroup {
    /// @param states of each aggregate, see {@link Accumulator#partial}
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
      BoundExpression filter = aggregate.filter();
      filters.add(filter == null ? null : compiled(filter, width));
    }
  }

  private CompiledExpression compiled(BoundExpression expression, int width) {
    return CompiledExpression.folded(expression, width, context);
  }

  /// Returns whether groups can be made without their rows being kept. Several whose states have
  /// all rows cannot: those could not go to disk.
  public static boolean streams(BoundQuery.Group group) {
    return group.aggregates().stream()
        .allMatch(each ->
            streams(each) && (group.keys().isEmpty() || !Aggregates.collects(each.function())));
  }

  /// Returns whether an aggregate can take its rows as they come.
  public static boolean streams(BoundExpression.Aggregate aggregate) {
    return aggregate.function().kind() == Function.Kind.AGGREGATE
        && aggregate.order().isEmpty()
        && !aggregate.distinct()
        && aggregate.direct().isEmpty();
  }

  /// Returns what rows are grouped by, over their columns.
  public List<BoundExpression> keys() {
    return keyExpressions;
  }

  /// Returns the aggregates, over the rows' columns.
  public List<BoundExpression.Aggregate> aggregates() {
    return aggregates;
  }

  /// Returns the same without any groups.
  public GroupStates anew() {
    return new GroupStates(keyExpressions, aggregates, width, context);
  }

  /// Forgets all groups.
  public void clear() {
    numbers = new KeyNumbers();
    groups = new ArrayList<>();
  }

  /// Says who knows how much room there is; without this there is no bound.
  public void within(Room bound) {
    room = bound;
  }

  /// Returns how many groups there are.
  public int size() {
    return groups.size();
  }

  /// Takes in rows.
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
    room.grown(grown);
  }

  /// Returns how many more bytes a state keeps than it ever did.
  private static long growth(State state) {
    long kept = 0;
    for (Accumulator accumulator : state.accumulators) {
      kept += accumulator.keptBytes();
    }
    long grown = Math.max(0, kept - state.keptBytes);
    state.keptBytes += grown;
    return grown;
  }

  /// Finds out which rows are of which group.
  ///
  /// @return whether there is room for all
  private boolean assign(Batch rows) {
    if (keys.isEmpty()) {
      members.add(only());
      return true;
    }
    boolean all = true;
    List<Vector> values = keys.stream().map(key -> key.evaluate(rows, context)).toList();
    int[] known = numbers.findIntegers(values, rows.size());
    for (int row = 0; row < rows.size(); row++) {
      State state =
          known == null || known[row] == KeyNumbers.NONE
              ? stateOf(values, row)
              : groups.get(known[row]);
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

  /// Returns a row's group, perhaps a new one; null if the room has taken the row instead.
  private @Nullable State stateOf(List<Vector> values, int row) {
    GroupKey group = GroupKey.of(keyTypes, values, row);
    State state = find(group);
    if (state == null) {
      state = admitted(group, GroupKey.values(values, row));
    }
    if (state == null) {
      room.take(row, group);
    }
    return state;
  }

  private @Nullable State find(GroupKey group) {
    int number = numbers.find(group);
    return number == KeyNumbers.NONE ? null : groups.get(number);
  }

  /// @param all whether all rows are of a group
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
      Accumulator only = members.getFirst().accumulators.get(aggregate);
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
      state.accumulators.get(aggregate).addSome(given, chosen, count);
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

  /// Returns the one group that there is without keys.
  private State only() {
    if (groups.isEmpty()) {
      groups.add(new State(new @Nullable Object[0], accumulators()));
    }
    return groups.getFirst();
  }

  /// Returns a new group; null if it has no room.
  private @Nullable State admitted(GroupKey key, @Nullable Object[] values) {
    if (!room.admits(values, aggregates.size())) {
      return null;
    }
    State state = new State(values, accumulators());
    groups.add(numbers.add(key), state);
    return state;
  }

  private List<Accumulator> accumulators() {
    List<Accumulator> made = new ArrayList<>(aggregates.size());
    for (BoundExpression.Aggregate aggregate : aggregates) {
      made.add(
          Aggregates.accumulator(
              new Aggregates.Call(
                  aggregate.function(),
                  aggregate.arguments().stream().map(BoundExpression::type).toList(),
                  List.of(),
                  new @Nullable Object[0],
                  null,
                  aggregate.type(),
                  context.session())));
    }
    return made;
  }

  /// Takes in a group that was made of other rows.
  ///
  /// @param states of each aggregate, see {@link Accumulator#partial}
  public void absorb(@Nullable Object[] key, List<@Nullable Object[]> states) {
    GroupKey group = GroupKey.of(keyTypes, key);
    State state = keys.isEmpty() ? only() : find(group);
    if (state == null) {
      state = admitted(group, key);
    }
    if (state == null) {
      room.take(group, key, states);
      return;
    }
    for (int i = 0; i < states.size(); i++) {
      state.accumulators.get(i).absorb(states.get(i));
    }
    room.grown(growth(state));
  }

  /// Hands out all groups as they can be absorbed elsewhere.
  public void forEachPartial(PartialGroup taker) {
    for (State state : groups) {
      List<@Nullable Object[]> states = new ArrayList<>(state.accumulators.size());
      state.accumulators.forEach(accumulator -> states.add(accumulator.partial()));
      taker.take(state.values, states);
    }
  }

  /// Returns each group's keys and results. Without keys there is one group, also of no rows.
  public List<@Nullable Object[]> results() {
    if (keys.isEmpty()) {
      var _ = only();
    }
    List<@Nullable Object[]> results = new ArrayList<>(groups.size());
    for (State state : groups) {
      @Nullable Object[] result = new @Nullable Object[keys.size() + aggregates.size()];
      System.arraycopy(state.values, 0, result, 0, keys.size());
      for (int i = 0; i < state.accumulators.size(); i++) {
        result[keys.size() + i] = state.accumulators.get(i).result();
      }
      results.add(result);
    }
    return results;
  }
}
