package io.halcyon.sql.pgoutput;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.PublicationDescriptor.Operation;
import io.halcyon.sql.catalog.PublishedTable;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Encodes the row changes of one version of a table as its publications define them. Rows have the
/// columns of the table that stores them, and messages those of the published relation. Not
/// thread-safe.
final class TableEncoder {
  private static final int ABSENT = -1;

  private final StoredRows rows;
  private final PublishedTable published;
  private final ValueFormat format;
  private final List<ValueFormat> columnFormats;
  private final RelationMessages description;
  private final UniqueKeys uniqueKeys;
  private final UniqueKeys immediateKeys;
  private final Map<Operation, RowExpression> filters = new HashMap<>();

  // For each column of the relation, and for each published one, its ordinal in the table.
  private final int[] relationOrdinals;
  private final int[] ordinals;

  // For each published column, whether an old row includes it.
  private final boolean[] identifies;
  private final boolean hasIdentity;
  private final boolean sendsWholeRow;

  /// @param isCommitted whether an object is older than the transaction
  TableEncoder(
      StoredRows rows,
      PublishedTable published,
      CatalogSnapshot catalog,
      IntPredicate isCommitted,
      ValueFormat format) {
    TableDescriptor table = rows.layout().table();
    TableDescriptor relation = published.relation();
    this.rows = rows;
    this.published = published;
    this.format = format;
    this.columnFormats = Lists.map(published.columns(), each -> format.of(each.sqlType(), catalog));
    this.description = RelationMessages.of(published, catalog, format.encoding());
    this.uniqueKeys =
        new UniqueKeys(rows.layout(), catalog, isCommitted, index -> !index.primary());
    this.immediateKeys =
        new UniqueKeys(rows.layout(), catalog, isCommitted, index -> !index.deferrable());
    this.relationOrdinals = ordinals(relation.columns(), table);
    this.ordinals = ordinals(published.columns(), table);
    TableDescriptor identified = relation.identityColumns().isEmpty() ? table : relation;
    List<String> identity = Lists.map(identified.identityColumns(), ColumnDescriptor::name);
    this.hasIdentity = !identity.isEmpty();
    this.sendsWholeRow = !hasIdentity || identified.replication().identity().code() == 'f';
    this.identifies = new boolean[ordinals.length];
    for (int i = 0; i < ordinals.length; i++) {
      identifies[i] = sendsWholeRow || identity.contains(published.columns().get(i).name());
    }
    published
        .filters()
        .forEach((operation, text) -> filters.put(operation, bind(text, relation, catalog)));
  }

  private static int[] ordinals(List<ColumnDescriptor> columns, TableDescriptor table) {
    return columns.stream()
        .mapToInt(column -> {
          ColumnDescriptor own = column.hidden() ? null : table.column(column.name());
          return own == null ? ABSENT : table.ordinal(own.id());
        })
        .toArray();
  }

  private static RowExpression bind(String filter, TableDescriptor table, CatalogSnapshot catalog) {
    RowExpressions binder =
        RowExpressions.over(
            new CatalogView(catalog, List.of("public"), Map.of()),
            SessionContext.FOR_TEXTS,
            table.relation(catalog.schemaName(table.schema())));
    return new RowExpression(
        binder.condition(new Parser(ParserConfig.DEFAULT).expression(filter)),
        table,
        UnaryOperator.identity());
  }

  StoredRows rows() {
    return rows;
  }

  /// Returns the table that the changes are reported as.
  TableDescriptor relation() {
    return published.relation();
  }

  RelationMessages description() {
    return description;
  }

  /// Returns the keys that a subscriber checks after each row.
  UniqueKeys immediateKeys() {
    return immediateKeys;
  }

  boolean publishes(Operation operation) {
    return published.operations().contains(operation);
  }

  /// Returns whether a subscriber gets the same row from a delete and an insert as from an update.
  private boolean canReplaceRows() {
    return hasIdentity && publishes(Operation.DELETE) && publishes(Operation.INSERT);
  }

  /// Returns the table's columns that are published, in the order of a tuple.
  List<ColumnDescriptor> columns() {
    return Arrays.stream(ordinals).mapToObj(rows.layout().table().columns()::get).toList();
  }

  /// Returns the published columns of the replica identity; none if the table has no identity.
  List<ColumnDescriptor> identity() {
    return IntStream.range(0, ordinals.length)
        .filter(position -> hasIdentity && identifies[position])
        .mapToObj(columns()::get)
        .toList();
  }

  void insert(@Nullable Object[] row, ChangeSink transaction) {
    if (passes(Operation.INSERT, row)) {
      transaction.insert(description, insertMessage(row));
    }
  }

  /// Inserts the rows that the table's storage has at a timestamp.
  void insertAll(long at, DecoderOutput output, ChangeSink transaction) {
    if (publishes(Operation.INSERT)) {
      rows.forEach(at, output, (key, value) -> insert(rows.decode(key, value, at), transaction));
    }
  }

  void delete(@Nullable Object[] row, ChangeSink transaction) {
    if (passes(Operation.DELETE, row)) {
      transaction.delete(description, deleteMessage(row));
    }
  }

  /// Encodes the net change of a row.
  void update(@Nullable Object[] before, @Nullable Object[] after, ChangeSink transaction) {
    update(before, after, uniqueKeys.of(before, after), transaction);
  }

  /// An update becomes an insert or a delete if the row enters or leaves the row filter.
  void update(
      @Nullable Object[] before,
      @Nullable Object[] after,
      UniqueKeys.Moved moved,
      ChangeSink transaction) {
    boolean was = passes(Operation.UPDATE, before);
    boolean is = passes(Operation.UPDATE, after);
    if (was && is) {
      addUpdate(before, after, moved, transaction);
    } else if (was) {
      transaction.delete(description, deleteMessage(before));
    } else if (is) {
      transaction.insert(description, insertMessage(after));
    }
  }

  private void addUpdate(
      @Nullable Object[] before,
      @Nullable Object[] after,
      UniqueKeys.Moved moved,
      ChangeSink transaction) {
    MessageBuilder message = begin('U');
    if (sendsWholeRow || changesIdentity(before, after)) {
      tuple(before, true, message.int8(oldRowKind()));
    }
    byte[] update = tuple(after, false, message.int8('N'));
    if (moved.isEmpty()) {
      transaction.update(description, update);
    } else if (canReplaceRows()) {
      transaction.update(
          description, new KeyUpdate(moved, update, deleteMessage(before), insertMessage(after)));
    } else {
      transaction.update(description, new KeyUpdate(moved, update, new byte[0], new byte[0]));
    }
  }

  private boolean changesIdentity(@Nullable Object[] before, @Nullable Object[] after) {
    for (int i = 0; i < ordinals.length; i++) {
      if (identifies[i] && !Objects.equals(before[ordinals[i]], after[ordinals[i]])) {
        return true;
      }
    }
    return false;
  }

  private boolean passes(Operation operation, @Nullable Object[] row) {
    RowExpression filter = filters.get(operation);
    if (!publishes(operation) || filter == null) {
      return publishes(operation);
    }
    @Nullable Object[] asRelation = new @Nullable Object[relationOrdinals.length];
    for (int i = 0; i < asRelation.length; i++) {
      asRelation[i] = relationOrdinals[i] == ABSENT ? null : row[relationOrdinals[i]];
    }
    return filter.isTrue(asRelation);
  }

  private byte[] insertMessage(@Nullable Object[] row) {
    return tuple(row, false, begin('I').int8('N'));
  }

  private byte[] deleteMessage(@Nullable Object[] row) {
    return tuple(row, true, begin('D').int8(oldRowKind()));
  }

  private char oldRowKind() {
    return sendsWholeRow ? 'O' : 'K';
  }

  private MessageBuilder begin(char type) {
    return new MessageBuilder(type).int32(description.id());
  }

  /// Adds a row to a message, and returns the message so far.
  private byte[] tuple(@Nullable Object[] row, boolean old, MessageBuilder message) {
    message.int16(ordinals.length);
    for (int i = 0; i < ordinals.length; i++) {
      Object value = old && !identifies[i] ? null : row[ordinals[i]];
      columnFormats.get(i).write(published.columns().get(i).sqlType(), value, message);
    }
    return message.build();
  }
}
