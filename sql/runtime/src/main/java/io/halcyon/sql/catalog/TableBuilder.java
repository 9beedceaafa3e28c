package io.halcyon.sql.catalog;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A mutable copy of a {@link TableDescriptor}, so that only one place has to carry all fields
/// over.
final class TableBuilder {
  final int id;
  int storage;
  long version;
  int schema;
  String name;
  List<ColumnDescriptor> columns;
  List<IndexDescriptor> indexes;
  List<CheckDescriptor> checks;
  List<ForeignKeyDescriptor> foreignKeys;
  int nextColumn;
  int nextIndex;
  @Nullable String comment;
  @Nullable Materialized materialized;
  boolean cached;
  List<TriggerDescriptor> triggers;
  RowSecurity security;
  Map<Integer, String> constraintComments;
  @Nullable PartitionKey partitionKey;
  @Nullable Partition partition;
  TableReplication replication;
  Placement placement;
  KeyBlocks keyBlocks;
  @Nullable TableMove lastMove;
  int copiedFrom;
  List<Integer> nextShardKey;

  TableBuilder(TableDescriptor from) {
    id = from.id();
    storage = from.storage();
    version = from.version();
    schema = from.schema();
    name = from.name();
    columns = from.columns();
    indexes = from.indexes();
    checks = from.checks();
    foreignKeys = from.foreignKeys();
    nextColumn = from.nextColumn();
    nextIndex = from.nextIndex();
    comment = from.comment();
    materialized = from.materialized();
    cached = from.cached();
    triggers = from.triggers();
    security = from.security();
    constraintComments = from.constraintComments();
    partitionKey = from.partitionKey();
    partition = from.partition();
    replication = from.replication();
    placement = from.placement();
    keyBlocks = from.keyBlocks();
    lastMove = from.lastMove();
    copiedFrom = from.copiedFrom();
    nextShardKey = from.nextShardKey();
  }

  TableDescriptor build() {
    return new TableDescriptor(
        id,
        storage,
        version,
        schema,
        name,
        columns,
        indexes,
        checks,
        foreignKeys,
        nextColumn,
        nextIndex,
        comment,
        materialized,
        cached,
        triggers,
        security,
        constraintComments,
        partitionKey,
        partition,
        replication,
        placement,
        keyBlocks,
        lastMove,
        copiedFrom,
        nextShardKey);
  }
}
