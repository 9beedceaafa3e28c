package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.ColumnUse;
import io.halcyon.sql.bound.OuterReferences;
import io.halcyon.sql.bound.Policies.Command;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.bound.WholeRow;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Binds the items of `FROM` and puts their columns into a scope.
final class FromBinder {
  private final BindContext context;
  private final QueryBinder queries;
  private final Scope scope;
  private final LockingClauses locking;
  // The binder of the items that precede the join whose sides this binder binds; null if there are
  // none.
  private final @Nullable FromBinder preceding;
  private final RowMarks marks;
  private final boolean inOuterJoin;

  /// A bound `FROM` item.
  ///
  /// @param lateral whether the item references preceding items, whose row is then its nearest
  ///   outer row
  record Item(BoundQuery rows, boolean lateral) {
    /// Creates an item from a query that was bound with the preceding items as its outer row.
    static Item seeingPreceding(BoundQuery rows) {
      return OuterReferences.columns(rows).isEmpty()
          ? new Item(BoundTrees.withoutRowAround(rows), false)
          : new Item(rows, true);
    }
  }

  /// @param query the query that owns the `FROM` clause; null for a DML statement
  FromBinder(BindContext context, QueryBinder queries, Scope scope, @Nullable Query query) {
    this(
        context,
        queries,
        scope,
        new LockingClauses(query == null ? List.of() : query.locking()),
        null,
        new RowMarks(query),
        false);
  }

  private FromBinder(
      BindContext context,
      QueryBinder queries,
      Scope scope,
      LockingClauses locking,
      @Nullable FromBinder preceding,
      RowMarks marks,
      boolean inOuterJoin) {
    this.marks = marks;
    this.inOuterJoin = inOuterJoin;
    this.context = context;
    this.queries = queries;
    this.scope = scope;
    this.locking = locking;
    this.preceding = preceding;
  }

  BoundQuery bind(List<TableRef> items) {
    BoundQuery input = bind(null, items);
    locking.requireItemsOf(scope);
    return input;
  }

  /// Binds items after those already in the scope.
  ///
  /// @param first the rows of the items already in the scope; null if there are none
  BoundQuery bind(@Nullable BoundQuery first, List<TableRef> items) {
    @Nullable BoundQuery input = first;
    for (TableRef item : items) {
      Item bound = bind(item);
      input =
          input == null
              ? bound.rows()
              : JoinBinder.joined(BoundQuery.Join.Kind.INNER, input, bound, null);
    }
    return input == null ? new BoundQuery.SingleRow() : input;
  }

  Item bind(TableRef item) {
    Item bound = unmarked(item);
    boolean single = !(item instanceof TableRef.Join join) || aliasName(join.alias()) != null;
    if (!inOuterJoin
        || !single
        || bound.rows() instanceof BoundQuery.Scan
        || !marks.isUsedAsValue(scope.lastName())) {
      return bound;
    }
    scope.markLast();
    return new Item(RowMarks.marked(bound.rows(), new Position(0)), bound.lateral());
  }

  private Item unmarked(TableRef item) {
    return switch (item) {
      case TableRef.Relation relation ->
          new Item(context.expansion.depth.relation(() -> relation(relation)), false);
      case TableRef.Subquery subquery when subquery.lateral() ->
          Item.seeingPreceding(seeingPreceding(Clause.FROM, () -> subquery(subquery)));
      case TableRef.Subquery subquery -> new Item(subquery(subquery), false);
      case TableRef.Functions functions ->
          Item.seeingPreceding(seeingPreceding(Clause.FROM_FUNCTION, () -> functions(functions)));
      case TableRef.Join join -> join(join);
    };
  }

  /// Binds an item that can reference all preceding items, including those that precede its
  /// enclosing joins.
  private BoundQuery seeingPreceding(Clause clause, Supplier<BoundQuery> binding) {
    Supplier<BoundQuery> own = () -> scope.showing(true, () -> scope.within(clause, binding));
    return preceding == null ? own.get() : preceding.seeingPreceding(clause, own);
  }

  private Item join(TableRef.Join join) {
    boolean lateral = !scope.isEmpty() && mayBeLateral(join);
    Scope inner = new Scope(lateral ? scope : scope.outer());
    boolean outer =
        switch (join.kind()) {
          case LEFT, RIGHT, FULL -> true;
          case CROSS, INNER -> inOuterJoin;
        };
    FromBinder sides =
        new FromBinder(context, queries, inner, locking, lateral ? this : preceding, marks, outer);
    JoinBinder joins = new JoinBinder(context, queries, sides, inner, join);
    Item item =
        lateral
            ? Item.seeingPreceding(scope.showing(false, joins::bind))
            : new Item(joins.bind(), false);
    TableRef.Alias alias = join.alias();
    if (alias != null && alias.name() != null) {
      locking.refuse(alias.name(), "a join");
      scope.addNamed(inner, alias, alias.name());
    } else {
      scope.addAll(inner);
    }
    return item;
  }

  private static boolean mayBeLateral(TableRef item) {
    return switch (item) {
      case TableRef.Relation _ -> false;
      case TableRef.Subquery subquery -> subquery.lateral();
      case TableRef.Functions _ -> true;
      case TableRef.Join join -> mayBeLateral(join.right()) || mayBeLateral(join.left());
    };
  }

  private BoundQuery relation(TableRef.Relation relation) {
    TableRef.Sample sample = relation.sample();
    List<String> name = relation.name().parts();
    @Nullable String alias = aliasName(relation.alias());
    String known = alias == null ? name.getLast() : alias;
    if (name.size() == 1) {
      BoundQuery common = queries.commonTable(name.getFirst(), relation.at(), scope);
      common = common == null ? context.transitionTable(name) : common;
      if (common != null) {
        if (sample != null) {
          throw SampleBinder.notSampled(relation);
        }
        locking.refuse(
            known,
            common instanceof BoundQuery.TransitionTable ? "a named tuplestore" : "a WITH query");
        context.expansion.countAllocated(1 + common.columns().size(), relation.at());
        if (common instanceof BoundQuery.CommonTable table) {
          context.expansion.read(table.definition());
        }
        List<OutputColumn> named = named(common.columns(), relation.alias(), known);
        scope.add(known, null, named);
        describe(known, items -> items.derived(relation.name().at(), known, named));
        if (common instanceof BoundQuery.WorkTable working) {
          scope.limitStar(working.declared());
        }
        return common;
      }
    }
    @Nullable RelationDescriptor found =
        context.view == 0
            ? context.catalog.relation(name)
            : context.catalog.relationOfView(context.view, name);
    if (found == null) {
      throw new SqlError(
          SqlState.UNDEFINED_TABLE,
          "relation \"" + String.join(".", name) + "\" does not exist",
          relation.at());
    }
    if (sample != null && (found.definition() != null || found.kind().computed())) {
      throw SampleBinder.notSampled(relation);
    }
    RelationDescriptor scanned = context.systemColumns.scanned(found);
    List<OutputColumn> columns = scanned.outputs();
    context.expansion.countAllocated(1 + columns.size(), relation.at());
    List<OutputColumn> named = named(columns, relation.alias(), known);
    long oid = found.kind() == RelationDescriptor.Kind.VIEW ? 0 : found.id();
    scope.addTable(known, alias == null ? found.schema() : null, named, oid);
    scope.typeRows(found.row());
    if (columns.size() > found.columns().size()) {
      scope.storedValuesOf(found);
    }
    ColumnUse reads = context.catalog.columnUse(found, context.view, Command.SELECT);
    context.references.relation(found, relation.name().at());
    scope.reportReads(context.references.columnsOf(found, reads));
    describe(known, items -> items.relation(found, relation.name().at(), alias));
    RowLock lock = locking.of(known);
    if (lock != null) {
      context.catalog.locked(found, context.view);
    }
    BoundQuery rows =
        switch (found.kind()) {
          case TABLE ->
              only(
                  relation,
                  found,
                  new PolicyBinder(context, found, context.view)
                      .read(new BoundQuery.Scan(scanned, named, lock)));
          case VIRTUAL -> new BoundQuery.Scan(scanned, named, lock);
          case MATERIALIZED, UNPOPULATED, SEQUENCE -> {
            if (lock != null) {
              throw new SqlError(
                  SqlState.WRONG_OBJECT_TYPE,
                  "cannot lock rows in %s \"%s\""
                      .formatted(
                          found.kind().computed() ? "sequence" : "materialized view",
                          found.name()));
            }
            yield new BoundQuery.Scan(scanned, named, null);
          }
          case VIEW ->
              queries.view(
                  found.id(),
                  locking.pushInto(Objects.requireNonNull(found.definition()), known),
                  named);
        };
    return sample == null
        ? rows
        : new SampleBinder(context, queries, scope).sampled(rows, found, sample, reads);
  }

  private void describe(
      String known, java.util.function.Function<ExplicitItems, ExplicitItems.Item> item) {
    context.describe(
        scope,
        items -> {
          ExplicitItems.Item described = item.apply(items);
          locking.naming(known).forEach(name -> items.onLocked(name, described));
          return described;
        });
  }

  private BoundQuery subquery(TableRef.Subquery subquery) {
    TableRef.@Nullable Alias alias = subquery.alias();
    if (alias == null || alias.name() == null) {
      boolean values = subquery.query().body() instanceof Query.Values;
      throw new SqlError(
              SqlState.SYNTAX_ERROR,
              (values ? "VALUES" : "subquery") + " in FROM must have an alias",
              subquery.at())
          .withHint(
              values
                  ? "For example, FROM (VALUES ...) [AS] foo."
                  : "For example, FROM (SELECT ...) [AS] foo.");
    }
    Query query = locking.pushInto(subquery.query(), alias.name());
    BoundQuery bound = queries.query(query, subquery.lateral() ? scope : scope.outer());
    List<OutputColumn> named = named(bound.columns(), alias, alias.name());
    String known = alias.name();
    scope.add(known, null, named);
    if (!known.equals(QueryBinder.VALUES_ALIAS)) {
      describe(known, items -> items.derived(subquery.at(), known, named));
    }
    return bound;
  }

  private BoundQuery functions(TableRef.Functions functions) {
    TableRef.@Nullable Alias alias = functions.alias();

    ExpressionBinder expressions =
        new ExpressionBinder(context, new Scope(scope), Clause.FROM_FUNCTION, queries);

    List<BoundExpression> calls = new ArrayList<>();
    List<OutputColumn> columns = new ArrayList<>();
    String name = ColumnNames.of(functions.items().getFirst().call());
    List<Map.Entry<SqlType, List<String>>> results = new ArrayList<>();
    List<TableRef.FunctionItem> items = apart(ColumnDefinitions.items(functions));
    for (TableRef.FunctionItem item : items) {
      BoundExpression call = expressions.bind(item.call());
      call = ColumnDefinitions.applied(call, item.columns(), context.types);
      calls.add(call);
      @Nullable String single = items.size() == 1 ? aliasName(alias) : null;
      String columnName = single == null ? ColumnNames.of(item.call()) : single;
      List<OutputColumn> own = columnsOf(call, columnName, item.call());
      columns.addAll(own);
      results.add(Map.entry(call.type(), Lists.map(own, OutputColumn::name)));
    }
    if (functions.ordinality()) {
      columns.add(new OutputColumn("ordinality", Types.INT8, -1));
      results.add(Map.entry(Types.INT8, List.of("ordinality")));
    }
    String known = alias == null || alias.name() == null ? name : alias.name();
    locking.refuse(known, "a function");
    List<OutputColumn> named = named(columns, withCurrentFields(alias), known);
    boolean value =
        named.size() == 1 && !(calls.getFirst().type().details() instanceof TypeDetails.Fields);
    scope.add(known, null, named, value ? FromItem.Shape.VALUE : FromItem.Shape.ROW);
    scope.typeRows(
        calls.size() > 1 || functions.ordinality() ? null : WholeRow.of(calls.getFirst().type()));
    scope.reportReads(context.references.fieldsOf(results));
    describe(known, all -> all.functions(functions.at(), known, named, results));
    return new BoundQuery.FunctionScan(named, List.copyOf(calls), functions.ordinality());
  }

  private TableRef.@Nullable Alias withCurrentFields(TableRef.@Nullable Alias alias) {
    return alias == null
        ? null
        : new TableRef.Alias(
            alias.name(),
            CurrentFields.aliases(
                alias.columns(), id -> context.catalog.type(List.of(id.name())), _ -> ""),
            alias.typedColumns());
  }

  /// Rewrites `unnest` of several arrays into one `unnest` per array, evaluated side by side.
  private static List<TableRef.FunctionItem> apart(List<TableRef.FunctionItem> items) {
    List<TableRef.FunctionItem> apart = new ArrayList<>();
    for (TableRef.FunctionItem item : items) {
      if (item.call() instanceof Expression.Call call
          && call.function().last().equals("unnest")
          && call.arguments().values().size() > 1
          && item.columns().isEmpty()) {
        for (Expression array : call.arguments().values()) {
          Expression.Arguments one =
              new Expression.Arguments(
                  call.arguments().quantifier(), List.of(array), false, List.of(), false);
          apart.add(
              new TableRef.FunctionItem(
                  new Expression.Call(call.at(), call.function(), one, null, null), List.of()));
        }
      } else {
        apart.add(item);
      }
    }
    return apart;
  }

  private static List<OutputColumn> columnsOf(
      BoundExpression call, String name, Expression written) {
    if (call.type().details() instanceof TypeDetails.Fields) {
      return OutputColumn.fieldsOf(call.type());
    }
    if (call instanceof BoundExpression.Call bound) {
      List<Function.Output> outputs = bound.function().outputs();
      if (outputs.size() == 1) {
        return List.of(new OutputColumn(outputs.getFirst().name(), call.type(), -1));
      }
    }
    if (call.type().equals(Types.RECORD)) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "a column definition list is required for functions returning \"record\"",
          written.at());
    }
    return List.of(new OutputColumn(name, call.type(), call.modifier()));
  }

  static @Nullable String aliasName(TableRef.@Nullable Alias alias) {
    return alias == null ? null : alias.name();
  }

  /// Applies the column names of an alias.
  static List<OutputColumn> named(
      List<OutputColumn> columns, TableRef.@Nullable Alias alias, String table) {
    if (alias == null || alias.columns().isEmpty()) {
      return columns;
    }
    int[] shown =
        IntStream.range(0, columns.size()).filter(i -> !columns.get(i).name().isEmpty()).toArray();
    if (alias.columns().size() > shown.length) {
      throw new SqlError(
          SqlState.INVALID_COLUMN_REFERENCE,
          "table \"%s\" has %d columns available but %d columns specified"
              .formatted(table, shown.length, alias.columns().size()));
    }
    List<OutputColumn> named = new ArrayList<>(columns);
    for (int i = 0; i < alias.columns().size(); i++) {
      OutputColumn column = columns.get(shown[i]);
      named.set(
          shown[i], new OutputColumn(alias.columns().get(i), column.type(), column.modifier()));
    }
    return List.copyOf(named);
  }

  /// Applies `ONLY`, if it is written: a partitioned table has no rows of its own.
  static BoundQuery only(TableRef.Relation written, RelationDescriptor table, BoundQuery rows) {
    return written.only() && table.partitioned()
        ? new BoundQuery.Filter(
            rows, new BoundExpression.Constant(written.at(), Types.BOOL, -1, false))
        : rows;
  }
}
