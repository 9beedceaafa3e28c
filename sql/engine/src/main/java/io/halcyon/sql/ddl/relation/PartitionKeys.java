package io.halcyon.sql.ddl.relation;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.IndexElement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.PartitionHash;
import io.halcyon.sql.catalog.PartitionKey;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.ddl.expression.ImmutableExpressions;
import io.halcyon.sql.ddl.expression.ReferencedColumnFinder;
import io.halcyon.sql.ddl.expression.StoredCollations;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.ddl.index.CreateIndexExecutor;
import io.halcyon.sql.encoding.KeyTypes;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds `PARTITION BY`.
record PartitionKeys(CatalogEditor editor, TableDescriptor table) {
  private static final int PARTS_MAX = 32;

  PartitionKey bind(TableStatement.PartitionBy written) {
    PartitionKey.Strategy strategy =
        Arrays.stream(PartitionKey.Strategy.values())
            .filter(each -> each.name().equalsIgnoreCase(written.strategy()))
            .findAny()
            .orElseThrow(() ->
                new SqlError(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "unrecognized partitioning strategy \"%s\"".formatted(written.strategy())));
    if (written.keys().size() > PARTS_MAX) {
      throw new SqlError(
          SqlState.TOO_MANY_COLUMNS,
          "cannot partition using more than %d columns".formatted(PARTS_MAX));
    }
    if (strategy == PartitionKey.Strategy.LIST && written.keys().size() > 1) {
      throw invalid("cannot use \"list\" partition strategy with more than one column");
    }
    List<IndexDescriptor.Part> parts = Lists.map(written.keys(), this::part);
    List<BoundExpression> computed =
        Lists.filter(
            Lists.map(written.keys(), this::bind),
            each -> !(each instanceof BoundExpression.Column));
    PartitionKey key =
        new PartitionKey(strategy, parts, CreateIndexExecutor.settingsFor(editor, computed));
    for (SqlType type : key.typesIn(table)) {
      KeyTypes.require(type);
      if (strategy == PartitionKey.Strategy.HASH && type.isNondeterministic()) {
        throw SqlError.unsupported(
            "hash partitioning by a nondeterministic collation", written.at());
      }
      if (strategy == PartitionKey.Strategy.HASH && !PartitionHash.supports(type)) {
        throw SqlError.unsupported("hash partitioning by a value of type " + type, written.at());
      }
    }
    return key;
  }

  private BoundExpression bind(IndexElement element) {
    return RowExpressions.over(editor.view(), editor.session(), table.relation(""))
        .bind(element.expression());
  }

  private IndexDescriptor.Part part(IndexElement element) {
    if (element.operatorClass() != null || element.collation() != null) {
      throw SqlError.unsupported("an operator class or COLLATE in a partition key", element.at());
    }
    Expression written = element.expression();
    BoundExpression bound = bind(element);
    StoredSql.requireNoSubquery(bound, "partition key expression");
    List<String> columns = new ReferencedColumnFinder(table, editor.view()).find(written);
    if (Lists.any(
        columns,
        name ->
            ObjectLookup.requireColumn(table, name).generated()
                == ColumnDescriptor.Generated.STORED)) {
      throw invalid("cannot use generated column in partition key").at(element.at());
    }
    if (bound instanceof BoundExpression.Column column) {
      return new IndexDescriptor.Part(
              table.columns().get(column.index()).id(), null, 0, false, false)
          .collated(pinned(bound.type()));
    }
    if (!ImmutableExpressions.isImmutable(bound)) {
      throw invalid("functions in partition key expression must be marked IMMUTABLE");
    }
    if (columns.isEmpty()) {
      throw invalid("cannot use constant expression as partition key");
    }
    return new IndexDescriptor.Part(
            0,
            StoredSql.ofKey(written, table, editor.view(), editor.session()),
            bound.type().oid(),
            false,
            false)
        .collated(pinned(bound.type()));
  }

  /// The partition key keeps the collation version under which rows were routed, even when its
  /// columns are reindexed.
  private @Nullable Collation pinned(SqlType type) {
    return new StoredCollations(editor.view()).derived(type, "partition key").collation();
  }

  private static SqlError invalid(String message) {
    return new SqlError(SqlState.INVALID_OBJECT_DEFINITION, message);
  }

  /// @param verb the action on the column, for the error message
  /// @throws SqlError 42P16 if the table's partition key references the column
  void requireUnused(String column, String verb) {
    PartitionKey key = table.partitionKey();
    ReferencedColumnFinder columns =
        new ReferencedColumnFinder(table, SystemTables.viewForStoredSql(editor.snapshot()));
    if (key != null
        && Lists.any(
            key.parts(),
            part ->
                part.expression() == null
                    ? table.columnById(part.column()).name().equals(column)
                    : columns.find(StoredSql.parse(part.expression())).contains(column))) {
      throw new SqlError(
          SqlState.INVALID_TABLE_DEFINITION,
          "cannot %s column \"%s\" because it is part of the partition key of relation \"%s\""
              .formatted(verb, column, table.name()));
    }
  }
}
