package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.ColumnUse;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.WholeRow;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Resolves column names against the `FROM` items of a query and of its outer queries. Owned by the
/// binding of one statement.
public final class Scope {
  private final @Nullable Scope outer;
  private final List<Source> sources = new ArrayList<>();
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

  /// A `FROM` item.
  ///
  /// @param schema null if the item has an alias
  /// @param first the index of the item's first column in the query's input row
  /// @param table the OID if the item is a table; otherwise 0
  /// @param computed the expressions of the item's columns, over the input columns from `first` on;
  ///   null if they are the input columns themselves
  private record Source(
      String name,
      @Nullable String schema,
      List<OutputColumn> columns,
      int first,
      Shape shape,
      long table,
      @Nullable List<BoundExpression> computed,
      @Nullable WholeRow row,
      Traits traits) {
    Source(
        String name,
        @Nullable String schema,
        List<OutputColumn> columns,
        int first,
        Shape shape,
        long table,
        @Nullable List<BoundExpression> computed) {
      this(name, schema, columns, first, shape, table, computed, null, new Traits());
    }

    Source optional() {
      return new Source(
          name, schema, columns, first, Shape.OPTIONAL_ROW, table, computed, row, traits);
    }

    Source shifted(int offset) {
      return new Source(name, schema, columns, first + offset, shape, table, computed, row, traits);
    }
  }

  /// Properties that are set after an item is added. The item's copies in other scopes share them.
  private static final class Traits {
    private ColumnUse reads = ColumnUse.UNCHECKED;
    private @Nullable RelationDescriptor stored;
    private int starWidth = Integer.MAX_VALUE;
  }

  /// The meaning of a `FROM` item's name when it is used as a value.
  enum Shape {
    /// The item's row.
    ROW,
    /// The item's row, on the nullable side of an outer join.
    OPTIONAL_ROW,
    /// The item's only column, which is the result of a function.
    VALUE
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

  /// Returns the number of enclosing scopes.
  int depth() {
    return outer == null ? 0 : outer.depth() + 1;
  }

  /// Appends a `FROM` item. Unnamed columns cannot be referenced.
  public void add(String name, @Nullable String schema, List<OutputColumn> columns) {
    add(name, schema, columns, Shape.ROW);
  }

  void add(String name, @Nullable String schema, List<OutputColumn> columns, Shape shape) {
    add(new Source(name, schema, List.copyOf(columns), width, shape, 0, null), columns.size());
  }

  /// Adds an item that is a table, and so has a `tableoid`.
  void addTable(String name, @Nullable String schema, List<OutputColumn> columns, long oid) {
    add(
        new Source(name, schema, List.copyOf(columns), width, Shape.ROW, oid, null),
        columns.size());
  }

  /// Sets the row type of the last added item; null keeps `record`.
  void typeRows(@Nullable WholeRow row) {
    Source last = sources.removeLast();
    sources.add(
        new Source(
            last.name(),
            last.schema(),
            last.columns(),
            last.first(),
            last.shape(),
            last.table(),
            last.computed(),
            row,
            last.traits()));
  }

  /// Sets the callback for reads of the last added item's columns.
  void reportReads(ColumnUse reads) {
    sources.getLast().traits().reads = reads;
  }

  /// Records that the last added item has the columns of a table, and then its stored row values.
  void storedValuesOf(RelationDescriptor table) {
    sources.getLast().traits().stored = table;
  }

  /// Restricts `*` to the first `count` columns of the last added item.
  void limitStar(int count) {
    Source last = sources.getLast();
    last.traits().starWidth = count;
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
    Source last = sources.removeLast();
    List<OutputColumn> columns = new ArrayList<>(last.columns());
    List<BoundExpression> computed =
        last.computed() == null ? null : new ArrayList<>(last.computed());
    columns.add(RowMarks.MARK);
    if (computed != null) {
      computed.add(
          new BoundExpression.Column(NOWHERE, Types.BOOL, -1, 0, width - last.first(), "", ""));
    }
    sources.add(
        new Source(
            last.name(),
            last.schema(),
            columns,
            last.first(),
            last.shape(),
            last.table(),
            computed,
            last.row(),
            last.traits()));
    width++;
  }

  /// Adds an item whose columns are expressions over `added` columns that have no names.
  void addComputed(
      String name,
      @Nullable String schema,
      List<OutputColumn> columns,
      List<BoundExpression> computed,
      int added) {
    add(new Source(name, schema, columns, width, Shape.ROW, 0, computed), added);
  }

  private void add(Source source, int added) {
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

  private static Named column(Source source, int place, Position at) {
    return new Named(
        source.columns().get(place).name(),
        reference(source, place, 0, at),
        source.name(),
        () -> source.traits().reads.add(place),
        place < source.traits().starWidth);
  }

  /// Tables without aliases may share a name if their schemas differ.
  private void requireNew(String name, @Nullable String schema) {
    for (Source source : sources) {
      boolean apart = schema != null && source.schema() != null && !schema.equals(source.schema());
      if (!name.isEmpty() && source.name().equals(name) && !apart) {
        throw new SqlError(
            SqlState.DUPLICATE_ALIAS, "table name \"" + name + "\" specified more than once");
      }
    }
  }

  /// Adds all items of a join, which was bound in a scope of its own.
  void addAll(Scope join) {
    for (Source source : join.sources) {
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
        new Source(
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
  void merge(int at, Named left, Named right, BoundExpression expression) {
    left.onRead().run();
    right.onRead().run();
    shown.remove(left);
    shown.remove(right);
    shown.add(at, new Named(left.name(), expression, ""));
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
    List<Source> tables =
        sources.stream()
            .filter(
                source -> source.table() != 0 && (parts.size() == 1 || qualifies(source, parts)))
            .toList();
    if (tables.isEmpty()) {
      return null;
    }
    if (tables.size() > 1) {
      throw ambiguous(parts.getLast(), at);
    }
    Source source = tables.getFirst();
    requireReferable(source.name(), at);
    source.traits().reads.add(ColumnUse.SYSTEM);
    int computed = source.columns().indexOf(RelationDescriptor.TABLE_OID);
    if (computed >= 0) {
      return new BoundExpression.Column(
          at, Types.OID, -1, levels, source.first() + computed, source.name(), parts.getLast());
    }
    return BoundTrees.raise(
        ifFound(source, new BoundExpression.Constant(at, Types.OID, -1, source.table())), levels);
  }

  /// Returns one of the {@link SystemColumns} of the nearest table that matches the name, or null
  /// if no table matches.
  @Nullable BoundExpression systemColumn(List<String> parts, SystemColumns columns, Position at) {
    List<Source> tables =
        concealed
            ? List.of()
            : Lists.filter(
                sources,
                each -> each.table() != 0 && (parts.size() == 1 || qualifies(each, parts)));
    if (tables.size() > 1) {
      throw ambiguous(parts.getLast(), at);
    }
    if (tables.isEmpty()) {
      boolean hides = !concealed && parts.size() == 2 && has(parts.getFirst());
      BoundExpression around =
          outer == null || hides ? null : outer.systemColumn(parts, columns, at);
      return around == null ? null : BoundTrees.raise(around, 1);
    }
    Source table = tables.getFirst();
    RelationDescriptor stored = table.traits().stored;
    return columns.read(
        parts.getLast(),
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
    Source source = item(parts.subList(0, parts.size() - 1), at);
    if (source == null || !qualifies(source, parts) || name.isEmpty()) {
      return null;
    }
    @Nullable BoundExpression found = null;
    for (int i = 0; i < source.columns().size(); i++) {
      if (source.columns().get(i).name().equals(name)) {
        if (found != null) {
          throw ambiguous(name, at);
        }
        source.traits().reads.add(i);
        found = reference(source, i, levels, at);
      }
    }
    return found;
  }

  /// Returns this query's item with the given name, or null if there is none. A schema qualifier
  /// chooses among several.
  ///
  /// @throws SqlError 42P09 if several items match an unqualified name
  private @Nullable Source item(List<String> name, Position at) {
    List<Source> named =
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

  private static BoundExpression reference(Source source, int index, int levels, Position at) {
    if (source.computed() != null) {
      BoundExpression value = BoundTrees.placed(source.computed().get(index), at);
      return BoundTrees.raise(BoundTrees.shift(value, source.first()), levels);
    }
    OutputColumn column = source.columns().get(index);
    return new BoundExpression.Column(
        at,
        column.type(),
        column.modifier(),
        levels,
        source.first() + index,
        source.name(),
        column.name());
  }

  private static boolean qualifies(Source source, List<String> parts) {
    return switch (parts.size()) {
      case 2 -> source.name().equals(parts.getFirst());
      case 3 -> source.name().equals(parts.get(1)) && parts.getFirst().equals(source.schema());
      default -> false;
    };
  }

  /// Returns the row of an item as one value; null if there is no item of the name.
  @Nullable BoundExpression wholeRow(String name, Position at) {
    int levels = 0;
    for (@Nullable Scope scope = this; scope != null; scope = scope.outer) {
      Source source = scope.item(List.of(name), at);
      if (source != null) {
        source.traits().reads.add(ColumnUse.WHOLE_ROW);
        return BoundTrees.raise(row(source, at), levels);
      }
      levels++;
    }
    return null;
  }

  private static BoundExpression row(Source source, Position at) {
    if (source.shape() == Shape.VALUE) {
      return reference(source, 0, 0, at);
    }
    WholeRow typed = source.row();
    return ifFound(
        source,
        typed == null
            ? row(source, at, column -> !column.name().isEmpty())
            : typed.value(place -> reference(source, place, 0, at), at));
  }

  /// Returns an expression that yields `value`, or NULL where an outer join has no matching row of
  /// the item.
  private static BoundExpression ifFound(Source source, BoundExpression value) {
    return source.shape() == Shape.ROW
        ? value
        : RowFields.nullIfMissing(value, row(source, value.at(), _ -> true));
  }

  private static BoundExpression row(Source source, Position at, Predicate<OutputColumn> wanted) {
    List<BoundExpression> fields = new ArrayList<>();
    List<String> names = new ArrayList<>();
    for (int i = 0; i < source.columns().size(); i++) {
      if (wanted.test(source.columns().get(i))) {
        fields.add(reference(source, i, 0, at));
        names.add(source.columns().get(i).name());
      }
    }
    // The field types allow the fields to be referenced by name outside a subquery too.
    List<TypeDetails.Field> known =
        IntStream.range(0, fields.size())
            .mapToObj(i ->
                new TypeDetails.Field(names.get(i), fields.get(i).type(), fields.get(i).modifier()))
            .toList();
    return new BoundExpression.RowConstructor(
        at, Types.RECORD.withFields(known), -1, List.copyOf(fields), List.copyOf(names));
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
    String name = parts.getLast();
    Source source = item(parts, at);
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
        : around.stream()
            .map(named -> new Named(named.name(), BoundTrees.raise(named.expression(), 1), name))
            .toList();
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
