package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bind.FromItem.Shape;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.ColumnUse;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.WholeRow;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Resolves column names against the `FROM` items of a query and of its outer queries. Owned by the
/// binding of one statement.
public final class Scope {
  private final @Nullable Scope outer;
  private final List<FromItem> sources = new ArrayList<>();
  private final List<Named> shown = new ArrayList<>();
  // The names of items that exist but cannot be referenced from here.
  private final Set<String> hidden = new HashSet<>();
  private int width;
  // The clause that contains the subquery currently being bound.
  private Clause inner = Clause.SELECT;
  // Whether name resolution skips this scope. Within a join, only LATERAL items see the items that
  // precede the join.
  private boolean concealed;
  private boolean refusesReferences;

  public Scope(@Nullable Scope outer) {
    this.outer = outer;
  }

  /// A column that an unqualified name or `*` can resolve to.
  ///
  /// @param source the name of the column's item; empty for a merged column
  /// @param onRead reports that the column is used
  /// @param inStar false if `*` excludes the column
  public record Named(
      String name, BoundExpression expression, String source, Runnable onRead, boolean inStar) {
    public Named(String name, BoundExpression expression, String source) {
      this(name, expression, source, () -> {}, true);
    }

    private Named as(BoundExpression other) {
      return new Named(name, other, source, onRead, inStar);
    }
  }

  /// Returns the enclosing scope.
  @Nullable Scope outer() {
    return outer;
  }

  /// Binds a subquery that appears in the given clause of this query.
  <T> T within(Clause clause, Supplier<T> query) {
    Clause before = inner;
    inner = clause;
    T bound = query.get();
    inner = before;
    return bound;
  }

  /// Runs a nested binding with this scope's items visible or hidden.
  <T> T showing(boolean visible, Supplier<T> binding) {
    boolean before = concealed;
    concealed = !visible;
    T bound = binding.get();
    concealed = before;
    return bound;
  }

  /// Sets whether a reference to this scope's items from a nested query is an error. The right side
  /// of a `RIGHT` or `FULL` join can have rows without a left row.
  void refuseReferences(boolean refuses) {
    refusesReferences = refuses;
  }

  private void requireReferable(String item, Position at) {
    if (refusesReferences) {
      throw new SqlError(
              SqlState.INVALID_COLUMN_REFERENCE,
              "invalid reference to FROM-clause entry for table \"%s\"".formatted(item),
              at)
          .withDetail("The combining JOIN type must be INNER or LEFT for a LATERAL reference.");
    }
  }

  /// Returns the clause that contains this query in the query `levels` levels up.
  Clause clauseAt(int levels) {
    Scope scope = this;
    for (int level = 0; level < levels; level++) {
      scope = Objects.requireNonNull(scope.outer);
    }
    return scope.inner;
  }

  /// Returns the number of columns.
  int width() {
    return width;
  }

  /// Returns the scope that encloses all others.
  Scope outermost() {
    return outer == null ? this : outer.outermost();
  }

  /// Returns the number of enclosing scopes.
  int depth() {
    return outer == null ? 0 : outer.depth() + 1;
  }

  /// Appends a `FROM` item. Unnamed columns cannot be referenced.
  public void add(String name, @Nullable String schema, List<OutputColumn> columns) {
    add(name, schema, columns, Shape.ROW);
  }

  void add(String name, @Nullable String schema, List<OutputColumn> columns, Shape shape) {
    add(new FromItem(name, schema, List.copyOf(columns), width, shape, 0, null), columns.size());
  }

  /// Adds an item that is a table, and so has a `tableoid`.
  void addTable(String name, @Nullable String schema, List<OutputColumn> columns, long oid) {
    add(
        new FromItem(name, schema, List.copyOf(columns), width, Shape.ROW, oid, null),
        columns.size());
  }

  /// Sets the row type of the last added item; null keeps `record`.
  void typeRows(@Nullable WholeRow row) {
    sources.add(sources.removeLast().typed(row));
  }

  /// Sets the callback for reads of the last added item's columns.
  void reportReads(ColumnUse reads) {
    sources.getLast().reportReads(reads);
  }

  /// Adds a second callback for reads of the last added item's columns.
  void alsoReportReads(ColumnUse reads) {
    sources.getLast().alsoReportReads(reads);
  }

  /// Records that the last added item has the columns of a table, and then its stored row values.
  void storedValuesOf(RelationDescriptor table) {
    sources.getLast().setStored(table);
  }

  /// Restricts `*` to the first `count` columns of the last added item.
  void limitStar(int count) {
    FromItem last = sources.getLast();
    last.limitStar(count);
    for (int i = count; i < last.columns().size(); i++) {
      shown.set(shown.size() - last.columns().size() + i, column(last, i, NOWHERE));
    }
  }

  /// Reports reads of the last added item as reads of the columns that it renames.
  private void forwardReads(List<Named> columns) {
    List<Named> all = List.copyOf(columns);
    reportReads(
        place -> (place < 0 ? all : List.of(all.get(place))).forEach(each -> each.onRead().run()));
  }

  /// Returns the name of the item added last.
  String lastName() {
    return sources.getLast().name();
  }

  /// Appends a marker column to the last added item; see {@link RowMarks}.
  void markLast() {
    sources.add(sources.removeLast().marked(width));
    width++;
  }

  /// Adds an item whose columns are expressions over `added` columns that have no names.
  void addComputed(
      String name,
      @Nullable String schema,
      List<OutputColumn> columns,
      List<BoundExpression> computed,
      int added) {
    add(new FromItem(name, schema, columns, width, Shape.ROW, 0, computed), added);
  }

  private void add(FromItem source, int added) {
    String name = source.name();
    List<OutputColumn> columns = source.columns();
    requireNew(name, source.schema());
    sources.add(source);
    for (int i = 0; i < columns.size(); i++) {
      if (!columns.get(i).name().isEmpty()) {
        shown.add(column(source, i, NOWHERE));
      }
    }
    width += added;
  }

  private static Named column(FromItem source, int place, Position at) {
    return new Named(
        source.columns().get(place).name(),
        source.reference(place, 0, at),
        source.name(),
        () -> source.markRead(place),
        source.isInStar(place));
  }

  /// Tables without aliases may share a name if their schemas differ.
  private void requireNew(String name, @Nullable String schema) {
    for (FromItem source : sources) {
      boolean apart = schema != null && source.schema() != null && !schema.equals(source.schema());
      if (!name.isEmpty() && source.name().equals(name) && !apart) {
        throw new SqlError(
            SqlState.DUPLICATE_ALIAS, "table name \"" + name + "\" specified more than once");
      }
    }
  }

  /// Adds all items of a join, which was bound in a scope of its own.
  void addAll(Scope join) {
    for (FromItem source : join.sources) {
      requireNew(source.name(), source.schema());
      sources.add(source.shifted(width));
    }
    for (Named named : join.shown) {
      shown.add(named.as(BoundTrees.shift(named.expression(), width)));
    }
    width += join.width;
  }

  /// Adds a join that has an alias. The alias hides the join's items, and only its columns stay
  /// visible.
  void addNamed(Scope join, TableRef.Alias alias, String name) {
    if (alias.columns().size() > join.shown.size()) {
      throw new SqlError(
          SqlState.INVALID_COLUMN_REFERENCE,
          "join expression \"%s\" has %d columns available but %d columns specified"
              .formatted(name, join.shown.size(), alias.columns().size()));
    }
    addComputed(
        name,
        null,
        FromBinder.named(columnsOf(join.shown), alias, name),
        Lists.map(join.shown, Named::expression),
        join.width);
    forwardReads(join.shown);
    join.sources.forEach(source -> hide(source.name()));
  }

  /// Adds another qualifier for all columns of this scope.
  void alias(String name) {
    nameMerged(name, shown.size());
  }

  /// Adds a qualifier for the first `count` columns of this join, which `USING` has merged.
  void nameMerged(String name, int count) {
    requireNew(name, null);
    List<Named> merged = shown.subList(0, count);
    sources.add(
        new FromItem(
            name, null, columnsOf(merged), 0, Shape.ROW, 0, Lists.map(merged, Named::expression)));
    forwardReads(merged);
  }

  private static List<OutputColumn> columnsOf(List<Named> columns) {
    return Lists.map(
        columns,
        each ->
            new OutputColumn(each.name(), each.expression().type(), each.expression().modifier()));
  }

  /// Merges the two input columns of a `USING` column.
  ///
  /// @param at the output position; merged columns come first, in order
  void merge(int at, Named left, Named right, BoundExpression expression, Runnable onRead) {
    left.onRead().run();
    right.onRead().run();
    shown.remove(left);
    shown.remove(right);
    shown.add(at, new Named(left.name(), expression, "", onRead, true));
  }

  /// Marks the items whose columns lie in a range as being on the nullable side of an outer join.
  void makeOptional(int from, int to) {
    sources.replaceAll(source ->
        source.first() >= from && source.first() < to && source.shape() == Shape.ROW
            ? source.optional()
            : source);
  }

  /// Records that the named item exists but cannot be referenced from here.
  void hide(String name) {
    hidden.add(name);
  }

  /// Returns whether the named item exists but cannot be referenced from here.
  private boolean hides(String name) {
    return hidden.contains(name)
        || (concealed && has(name))
        || (outer != null && outer.hides(name));
  }

  /// Returns the error for a name that no visible item has.
  SqlError noItem(String name, Position at) {
    if (hides(name)) {
      return new SqlError(
              SqlState.UNDEFINED_TABLE,
              "invalid reference to FROM-clause entry for table \"%s\"".formatted(name),
              at)
          .withHint(
              ("There is an entry for table \"%s\","
                      + " but it cannot be referenced from this part of the query.")
                  .formatted(name));
    }
    return new SqlError(
        SqlState.UNDEFINED_TABLE, "missing FROM-clause entry for table \"%s\"".formatted(name), at);
  }

  public boolean isEmpty() {
    return sources.isEmpty();
  }

  /// Resolves a column name of one to three parts. Returns null if there is no such column.
  public @Nullable BoundExpression find(List<String> parts, Position at) {
    int levels = 0;
    for (@Nullable Scope scope = this; scope != null; scope = scope.outer) {
      if (scope.concealed) {
        levels++;
        continue;
      }
      BoundExpression found =
          parts.size() == 1
              ? scope.findBare(parts.getFirst(), levels, at)
              : scope.findQualified(parts, levels, at);
      if (found == null && parts.getLast().equals("tableoid")) {
        found = scope.tableOid(parts, levels, at);
      }
      // An item shadows outer items of the same name, even if it lacks the column.
      if (found != null || (parts.size() == 2 && scope.has(parts.getFirst()) && !at.stored())) {
        return found;
      }
      levels++;
    }
    return null;
  }

  private @Nullable BoundExpression tableOid(List<String> parts, int levels, Position at) {
    List<FromItem> tables =
        sources.stream()
            .filter(source -> source.table() != 0 && (parts.size() == 1 || source.qualifies(parts)))
            .toList();
    if (tables.isEmpty()) {
      return null;
    }
    if (tables.size() > 1) {
      throw ambiguous(parts.getLast(), at);
    }
    FromItem source = tables.getFirst();
    requireReferable(source.name(), at);
    source.markRead(ColumnUse.SYSTEM);
    int computed = source.columns().indexOf(RelationDescriptor.TABLE_OID);
    if (computed >= 0) {
      return new BoundExpression.Column(
          at, Types.OID, -1, levels, source.first() + computed, source.name(), parts.getLast());
    }
    return BoundTrees.raise(
        source.ifFound(new BoundExpression.Constant(at, Types.OID, -1, source.table())), levels);
  }

  /// Returns one of the {@link SystemColumns} of the nearest table that matches the name, or null
  /// if no table matches.
  @Nullable BoundExpression systemColumn(List<String> parts, SystemColumns columns, Position at) {
    List<FromItem> tables =
        concealed
            ? List.of()
            : Lists.filter(
                sources, each -> each.table() != 0 && (parts.size() == 1 || each.qualifies(parts)));
    if (tables.size() > 1) {
      throw ambiguous(parts.getLast(), at);
    }
    if (tables.isEmpty()) {
      boolean hides = !concealed && parts.size() == 2 && has(parts.getFirst());
      BoundExpression around =
          outer == null || hides ? null : outer.systemColumn(parts, columns, at);
      return around == null ? null : BoundTrees.raise(around, 1);
    }
    FromItem table = tables.getFirst();
    RelationDescriptor stored = table.stored();
    return columns.read(
        parts.getLast(),
        table.table(),
        Objects.requireNonNull(tableOid(parts, 0, at)),
        stored == null ? null : new SystemColumns.StoredRow(stored, table.first(), table.name()),
        at);
  }

  private @Nullable BoundExpression findBare(String name, int levels, Position at) {
    @Nullable BoundExpression found = null;
    for (Named named : shown) {
      if (!named.name().equals(name)) {
        continue;
      }
      if (found != null) {
        throw ambiguous(name, at);
      }
      requireReferable(named.source(), at);
      named.onRead().run();
      found = BoundTrees.raise(BoundTrees.placed(named.expression(), at), levels);
    }
    return found;
  }

  private @Nullable BoundExpression findQualified(List<String> parts, int levels, Position at) {
    String name = parts.getLast();
    FromItem source = item(parts.subList(0, parts.size() - 1), at);
    if (source == null || !source.qualifies(parts) || name.isEmpty()) {
      return null;
    }
    @Nullable BoundExpression found = null;
    for (int i = 0; i < source.columns().size(); i++) {
      if (source.columns().get(i).name().equals(name)) {
        if (found != null) {
          throw ambiguous(name, at);
        }
        source.markRead(i);
        found = source.reference(i, levels, at);
      }
    }
    return found;
  }

  /// Returns this query's item with the given name, or null if there is none. A schema qualifier
  /// chooses among several.
  ///
  /// @throws SqlError 42P09 if several items match an unqualified name
  private @Nullable FromItem item(List<String> name, Position at) {
    List<FromItem> named =
        concealed ? List.of() : Lists.filter(sources, each -> each.name().equals(name.getLast()));
    if (named.size() > 1 && name.size() > 1) {
      named = Lists.filter(named, each -> name.get(name.size() - 2).equals(each.schema()));
    }
    if (named.size() > 1) {
      throw new SqlError(
          SqlState.AMBIGUOUS_ALIAS, "table reference \"" + name.getLast() + "\" is ambiguous", at);
    }
    if (named.isEmpty()) {
      return null;
    }
    requireReferable(name.getLast(), at);
    return named.getFirst();
  }

  private static SqlError ambiguous(String name, Position at) {
    return new SqlError(
        SqlState.AMBIGUOUS_COLUMN, "column reference \"" + name + "\" is ambiguous", at);
  }

  /// Returns the row of an item as one value; null if there is no item of the name.
  @Nullable BoundExpression wholeRow(String name, Position at) {
    int levels = 0;
    for (@Nullable Scope scope = this; scope != null; scope = scope.outer) {
      FromItem source = scope.item(List.of(name), at);
      if (source != null) {
        source.markRead(ColumnUse.WHOLE_ROW);
        return BoundTrees.raise(source.value(at), levels);
      }
      levels++;
    }
    return null;
  }

  /// Returns whether there is a `FROM` item of a name.
  public boolean hasSource(String name) {
    for (@Nullable Scope scope = this; scope != null; scope = scope.outer) {
      if (!scope.concealed && scope.has(name)) {
        return true;
      }
    }
    return false;
  }

  private boolean has(String name) {
    return Lists.any(sources, source -> source.name().equals(name));
  }

  /// Returns the columns that unqualified names can resolve to, without marking them as read.
  List<Named> columns() {
    return List.copyOf(shown);
  }

  private static List<Named> read(List<Named> columns) {
    columns.forEach(each -> each.onRead().run());
    return Lists.filter(columns, Named::inStar);
  }

  /// Returns all columns of all items, or of the named one; null if there is none of that name.
  public @Nullable List<Named> star(List<String> parts, Position at) {
    if (parts.isEmpty()) {
      return read(Lists.map(shown, named -> named.as(BoundTrees.placed(named.expression(), at))));
    }
    FromItem source = item(parts, at);
    if (source != null) {
      return read(
          IntStream.range(0, source.columns().size())
              .filter(i -> !source.columns().get(i).name().isEmpty())
              .mapToObj(i -> column(source, i, at))
              .toList());
    }
    List<Named> around = outer == null ? null : outer.star(parts, at);
    return around == null
        ? null
        : around.stream().map(named -> named.as(BoundTrees.raise(named.expression(), 1))).toList();
  }

  /// Returns the most similar column of the query's own items as `item.column`, or null if none is
  /// similar enough.
  @Nullable String suggestion(List<String> parts) {
    return ColumnSuggestion.among(
        parts,
        sources.stream()
            .flatMap(source ->
                source.columns().stream()
                    .filter(column -> !column.name().isEmpty())
                    .map(column -> List.of(source.name(), column.name())))
            .toList());
  }

  private static final Position NOWHERE = new Position(0);
}
