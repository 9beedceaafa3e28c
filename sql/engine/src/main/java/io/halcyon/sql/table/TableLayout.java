package io.halcyon.sql.table;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.PartitionKey;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.RowCodec;
import io.halcyon.sql.encoding.RowKeyMapping;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.DomainCheck;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.index.IndexLayout;
import io.halcyon.sql.index.IndexedTable;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.table.key.KeyContext;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One version of a table, prepared for reading and writing: the storage layout of its indexes, and
/// its bound expressions. Thread-safe.
public final class TableLayout {
  private final TableDescriptor table;
  private final IndexedTable indexed;
  private final List<@Nullable BoundExpression> defaults;
  private final List<BoundExpression> checks;

  private final Set<Integer> independentColumns;
  // Cached by index number on first use.
  private final Map<Integer, byte[]> rowKeyMappings = new ConcurrentHashMap<>();
  private final Map<Integer, VectorIndex> vectorIndexes = new ConcurrentHashMap<>();
  private final List<Integer> keyColumns;
  // By index number, for the indexes that have expressions.
  private final Map<Integer, KeyContext> keyContexts = new HashMap<>();
  private final boolean callsFunctions;
  // The constraints of domain-typed columns, by ordinal.
  private final Map<Integer, List<BoundExpression>> domains;
  // The `WHEN` conditions, by trigger id.
  private final Map<Integer, BoundExpression> triggerConditions;

  private TableLayout(
      IndexedTable indexed,
      List<@Nullable BoundExpression> defaults,
      List<BoundExpression> checks,
      Map<Integer, List<BoundExpression>> domains,
      Map<Integer, BoundExpression> triggerConditions,
      CatalogSnapshot catalog) {
    this.triggerConditions = triggerConditions;
    this.domains = domains;
    this.table = indexed.table();

    this.defaults = defaults;
    this.checks = checks;
    List<BoundExpression> ofRows = new ArrayList<>(checks);
    ofRows.addAll(generated());
    domains.values().forEach(ofRows::addAll);
    this.callsFunctions = !catalog.routines().calledBy(ofRows).isEmpty();
    this.indexed = withKeyContexts(indexed, ofRows, catalog);
    this.independentColumns = findIndependentColumns(this);
    this.keyColumns =
        indexed.indexes().stream()
            .filter(each ->
                each.index().unique() && each.predicate() == null && each.expressions().isEmpty())
            .flatMap(each -> each.index().parts().stream())
            .map(part -> table.ordinal(part.column()))
            .distinct()
            .toList();
  }

  /// @param ofRows the checks, those of domains, and the generated columns
  private IndexedTable withKeyContexts(
      IndexedTable bound, List<BoundExpression> ofRows, CatalogSnapshot catalog) {
    List<BoundExpression> all = new ArrayList<>(ofRows);
    all.addAll(bound.partitionKey());
    bound.indexes().forEach(index -> all.addAll(index.computed()));
    boolean sandboxed = KeyContext.needsSandbox(all, catalog);
    for (IndexLayout each : bound.indexes()) {
      IndexDescriptor index = each.index();
      if (!each.computed().isEmpty()) {
        keyContexts.put(
            index.number(),
            new KeyContext(table, each.computed(), index.settings(), sandboxed, catalog));
      }
    }
    PartitionKey key = table.partitionKey();
    if (key != null) {
      keyContexts.put(
          IndexedTable.PARTITION_KEY,
          new KeyContext(table, bound.partitionKey(), key.settings(), sandboxed, catalog));
    }
    Map<Integer, Predicate<SessionContext>> agreements = new HashMap<>();
    keyContexts.forEach((number, context) -> {
      if (context.dependsOnSettings()) {
        agreements.put(number, context::agreesWith);
      }
    });
    if (key != null && isOfEarlierRelease(key, bound.partitionKey())) {
      agreements.put(IndexedTable.PARTITION_KEY, _ -> false);
    }
    return new IndexedTable(table, bound.indexes(), bound.partitionKey(), agreements);
  }

  /// Returns whether rows may have been routed by other results of a key's expressions than this
  /// release computes. Every later key with an expression has recorded settings.
  private static boolean isOfEarlierRelease(PartitionKey key, List<BoundExpression> parts) {
    return key.settings() == null
        && !key.texts().isEmpty()
        && Lists.any(parts, part -> !(part instanceof BoundExpression.Column));
  }

  /// Returns the context in which a statement computes the keys of an index.
  ///
  /// @param index its number, or {@link IndexedTable#PARTITION_KEY}
  public EvaluationContext keyContext(int index, EvaluationContext statement) {
    KeyContext own = keyContexts.isEmpty() ? null : keyContexts.get(index);
    return own == null ? statement : own.within(statement);
  }

  /// Returns whether a check, a domain or a generated column calls a user-defined function.
  public boolean callsFunctions() {
    return callsFunctions;
  }

  /// Evaluates a check or a generated column in the writer's session.
  Vector evaluate(CompiledExpression expression, Batch rows, EvaluationContext context) {
    return storing(context, () -> expression.evaluate(rows, context));
  }

  /// Checks a column's values against its domain in the writer's session.
  void require(DomainCheck check, Vector values, int size, EvaluationContext context) {
    var _ =
        storing(
            context,
            () -> {
              check.require(values, size, context);
              return values;
            });
  }

  private Vector storing(EvaluationContext context, Supplier<Vector> work) {
    return callsFunctions ? context.session().services().routineScope().storing(work) : work.get();
  }

  /// Returns the ordinals of the columns of the unique indexes that a foreign key can reference.
  public List<Integer> keyColumns() {
    return keyColumns;
  }

  /// Returns whether one of the {@link #keyColumns} differs between two versions of a row.
  public boolean changesKey(Batch before, Batch after, int row) {
    return hasChanged(table, before, after, row, keyColumns);
  }

  /// Returns the storage keys of rows. Only their primary key columns are read.
  public List<byte[]> primaryKeys(Batch batch) {
    List<byte[]> keys = new ArrayList<>(batch.size());
    for (int row = 0; row < batch.size(); row++) {
      keys.add(key(rows(), batch, row));
    }
    return keys;
  }

  /// Returns a row's key in an index without expressions.
  public byte[] key(EntryLayout index, Batch batch, int row) {
    @Nullable Object[] values = new @Nullable Object[table.columns().size()];
    for (EntryLayout.KeyPart part : index.order()) {
      values[part.ordinal()] = batch.columns().get(part.ordinal()).get(row);
    }
    return index.key(values, new @Nullable Object[0]);
  }

  /// Returns the ordinals of the columns that no index, foreign key, domain or generated column
  /// depends on.
  public Set<Integer> independentColumns() {
    return independentColumns;
  }

  /// @param expressions binds the expressions of the table's columns
  public static TableLayout of(
      TableDescriptor table,
      RowExpressions expressions,
      SessionContext session,
      CatalogSnapshot catalog) {
    @Nullable Object[] missing = new @Nullable Object[table.columns().size()];
    List<@Nullable BoundExpression> defaults = new ArrayList<>();
    for (int i = 0; i < missing.length; i++) {
      ColumnDescriptor column = table.columns().get(i);
      String text = column.missing();
      missing[i] =
          text == null
              ? null
              : TextFormats.read(column.sqlType(), column.modifier(), text, session);
      defaults.add(defaultOf(column, expressions));
    }
    IndexedTable indexed = IndexedTable.bind(table, new RowCodec(table, missing), expressions);
    List<BoundExpression> checks =
        table.checks().stream()
            .map(check -> expressions.condition(parse(check.condition())))
            .toList();
    Map<Integer, List<BoundExpression>> domains = new HashMap<>();
    for (int i = 0; i < missing.length; i++) {
      SqlType type = table.columns().get(i).sqlType();
      if (type.domain() != null) {
        domains.put(i, expressions.conditions(type));
      }
    }
    Map<Integer, BoundExpression> conditions = new HashMap<>();
    for (TriggerDescriptor trigger : table.triggers()) {
      String text = trigger.condition();
      if (text != null) {
        conditions.put(
            trigger.id(), expressions.ofTriggers(table.relation("")).condition(parse(text)));
      }
    }
    return new TableLayout(
        indexed, defaults, checks, Map.copyOf(domains), Map.copyOf(conditions), catalog);
  }

  /// Returns the parts of the partition key; empty unless the table is partitioned.
  public List<BoundExpression> partitionKey() {
    return indexed.partitionKey();
  }

  /// Returns a trigger's `WHEN` condition over the old and the new row; null if it has none.
  public @Nullable BoundExpression conditionOf(TriggerDescriptor trigger) {
    return triggerConditions.get(trigger.id());
  }

  private List<BoundExpression> generated() {
    return IntStream.range(0, defaults.size())
        .filter(i -> table.columns().get(i).generated() == ColumnDescriptor.Generated.STORED)
        .boxed()
        .flatMap(i -> Stream.ofNullable(defaults.get(i)))
        .toList();
  }

  private static @Nullable BoundExpression defaultOf(
      ColumnDescriptor column, RowExpressions expressions) {
    String text = column.defaultOrDomains();
    return text == null
        ? null
        : inDefault(
            expressions.assigned(parse(text), column.name(), column.sqlType(), column.modifier()));
  }

  private static BoundExpression inDefault(BoundExpression value) {
    BoundExpression marked = BoundTrees.replaceChildren(value, TableLayout::inDefault);
    return marked instanceof BoundExpression.Call call
        ? new BoundExpression.Call(
            call.at(),
            call.function().inDefault(),
            call.type(),
            call.modifier(),
            call.arguments(),
            call.variadicArray())
        : marked;
  }

  /// Parses an expression that the catalog stores as text.
  static Expression parse(String text) {
    return new Parser(ParserConfig.DEFAULT).expression(text);
  }

  public TableDescriptor table() {
    return table;
  }

  /// Returns the key range of all rows.
  public KeyRange range() {
    return rows().all();
  }

  /// Returns the {@link RowKeyMapping} of an ordered secondary index.
  public byte[] rowKeyMapping(EntryLayout index) {
    return rowKeyMappings.computeIfAbsent(
        index.index().number(), _ -> RowKeyMapping.encode(index, rows()));
  }

  public VectorIndex vectorIndex(int number) {
    return vectorIndexes.computeIfAbsent(number, _ -> new VectorIndex(indexNumbered(number)));
  }

  /// Returns the layout of the primary index, whose entries are the rows.
  public EntryLayout rows() {
    return indexed.primary().entries();
  }

  /// Returns all indexes, the primary one first.
  public List<IndexLayout> indexes() {
    return indexed.indexes();
  }

  public IndexLayout indexNumbered(int number) {
    return indexed.indexNumbered(number);
  }

  /// Returns the part of the layout that the planner uses.
  public IndexedTable indexed() {
    return indexed;
  }

  /// Returns whether an index's keys consist of exactly the given columns and expressions, in any
  /// order.
  public boolean isOn(int index, List<BoundExpression> elements) {
    IndexLayout layout = indexNumbered(index);
    Set<Object> parts = new HashSet<>();
    for (EntryLayout.KeyPart part : layout.entries().parts()) {
      Object name =
          part.ordinal() < 0 ? named(layout.expressions().get(part.expression())) : part.ordinal();
      if (Lists.any(
          elements,
          each ->
              each.type().collation() != null
                  && each.type().collation().explicit()
                  && named(each).equals(name)
                  && !each.type().collatesLike(part.type()))) {
        return false;
      }
      parts.add(name);
    }
    return parts.equals(elements.stream().map(TableLayout::named).collect(Collectors.toSet()));
  }

  /// Returns a column's ordinal, or an expression in normalized form.
  private static Object named(BoundExpression element) {
    if (element instanceof BoundExpression.Relabel relabel && relabel.changesCollation()) {
      return named(relabel.operand());
    }
    return element instanceof BoundExpression.Column column
        ? column.index()
        : Comparison.subject(element);
  }

  /// Returns each column's default, converted to the column's type; null for NULL. For a generated
  /// column it is an expression over the table's columns.
  public List<@Nullable BoundExpression> defaults() {
    return defaults;
  }

  /// Returns the constraints of domain-typed columns, by ordinal.
  public Map<Integer, List<BoundExpression>> domains() {
    return domains;
  }

  /// Returns the predicates of the table's `CHECK` constraints, in order.
  public List<BoundExpression> checks() {
    return checks;
  }

  private static Set<Integer> findIndependentColumns(TableLayout layout) {
    TableDescriptor table = layout.table();

    Set<Integer> dependedOn = new HashSet<>(layout.domains().keySet());
    layout.generated().forEach(each -> BoundTrees.addColumns(each, dependedOn));
    layout.partitionKey().forEach(each -> BoundTrees.addColumns(each, dependedOn));
    for (IndexLayout index : layout.indexes()) {
      index.computed().forEach(each -> BoundTrees.addColumns(each, dependedOn));
      index.subjects().forEach(each -> BoundTrees.addColumns(each, dependedOn));
      index.index().include().forEach(column -> dependedOn.add(table.ordinal(column)));
    }
    for (ForeignKeyDescriptor key : table.foreignKeys()) {
      key.columns().forEach(column -> dependedOn.add(table.ordinal(column)));
    }
    return IntStream.range(0, table.columns().size())
        .filter(i -> !dependedOn.contains(i))
        .filter(i -> table.columns().get(i).generated() != ColumnDescriptor.Generated.STORED)
        .boxed()
        .collect(Collectors.toUnmodifiableSet());
  }

  /// As in PostgreSQL, an update from 1.5 to 1.50 counts as a change.
  public static boolean hasChanged(
      TableDescriptor table, Batch before, Batch after, int row, List<Integer> ordinals) {
    return Lists.any(
        ordinals,
        at ->
            !ValueCodec.identical(
                table.columns().get(at).sqlType(),
                before.columns().get(at).get(row),
                after.columns().get(at).get(row)));
  }
}
