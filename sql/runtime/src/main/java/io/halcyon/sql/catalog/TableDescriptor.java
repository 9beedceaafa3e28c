package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A table.
///
/// @param storage the storage id in the keys of its rows and index entries
/// @param version increases with each change of the descriptor
/// @param columns in the order of `SELECT *`
/// @param indexes the primary index first
/// @param foreignKeys the foreign keys by which it references other tables
/// @param nextColumn the id of the next column
/// @param nextIndex the number of the next index
/// @param materialized null unless it is a materialized view, which is stored like a table
/// @param cached whether routers keep its rows in memory; every write then raises `version`
/// @param triggers sorted by name, which is their firing order
/// @param partitionKey null unless it is partitioned; its own storage then stays empty
/// @param partition null unless it is a partition
/// @param lastMove why it last left or joined its colocation group; null if it never has
/// @param copiedFrom see {@link #origin}; 0 if that is `storage`
/// @param nextShardKey the ids of the columns that distribute the primary key which it has yet to
///   get; otherwise empty
public record TableDescriptor(
    int id,
    int storage,
    long version,
    int schema,
    String name,
    List<ColumnDescriptor> columns,
    List<IndexDescriptor> indexes,
    List<CheckDescriptor> checks,
    List<ForeignKeyDescriptor> foreignKeys,
    int nextColumn,
    int nextIndex,
    @Nullable String comment,
    @Nullable Materialized materialized,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean cached,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<TriggerDescriptor> triggers,
    @JsonInclude(value = JsonInclude.Include.CUSTOM, valueFilter = RowSecurity.OmitNone.class)
        RowSecurity security,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Integer, String> constraintComments,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable PartitionKey partitionKey,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Partition partition,
    @JsonInclude(
            value = JsonInclude.Include.CUSTOM,
            valueFilter = TableReplication.OmitDefault.class)
        TableReplication replication,
    @JsonInclude(value = JsonInclude.Include.CUSTOM, valueFilter = Placement.OmitDefault.class)
        Placement placement,
    @JsonInclude(value = JsonInclude.Include.CUSTOM, valueFilter = KeyBlocks.OmitNone.class)
        KeyBlocks keyBlocks,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable TableMove lastMove,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) int copiedFrom,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Integer> nextShardKey)
    implements Descriptor, Relation {
  /// The name of the table parameter that sets {@link #cached}.
  public static final String CACHED_PARAMETER = "cached";

  public TableDescriptor {
    // System columns stay last, so that the others usually have the same ordinals in partitions.
    columns =
        partitionKey == null
            ? List.copyOf(columns)
            : columns.stream().sorted(Comparator.comparing(column -> column.id() < 0)).toList();
    indexes = List.copyOf(indexes);
    checks = List.copyOf(checks);
    foreignKeys = List.copyOf(foreignKeys);
    security = Objects.requireNonNullElse(security, RowSecurity.NONE);
    replication = Objects.requireNonNullElse(replication, TableReplication.DEFAULT);
    placement = Objects.requireNonNullElse(placement, Placement.DEFAULT);
    keyBlocks = Objects.requireNonNullElse(keyBlocks, KeyBlocks.NONE);
    nextShardKey =
        nextShardKey == null
                || nextShardKey.isEmpty()
                || !Lists.map(columns, ColumnDescriptor::id).containsAll(nextShardKey)
            ? List.of()
            : List.copyOf(nextShardKey);
    constraintComments =
        constraintComments == null || constraintComments.isEmpty()
            ? Map.of()
            : ofThose(constraintComments, constraints(indexes, checks, foreignKeys).values());
    triggers =
        triggers == null
            ? List.of()
            : triggers.stream().sorted(Comparator.comparing(TriggerDescriptor::name)).toList();
    if (partition != null) {
      Set<Integer> parts = new HashSet<>(Lists.map(indexes, IndexDescriptor::id));
      checks.forEach(check -> parts.add(check.id()));
      foreignKeys.forEach(key -> parts.add(key.id()));
      triggers.forEach(trigger -> parts.add(trigger.id()));
      partition = partition.retaining(parts);
    }
  }

  /// Creates a table without indexes or constraints.
  ///
  /// @param id also its storage id
  public TableDescriptor(int id, int schema, String name, List<ColumnDescriptor> columns) {
    this(
        id,
        id,
        1,
        schema,
        name,
        columns,
        List.of(),
        List.of(),
        List.of(),
        columns.size() + 1,
        IndexDescriptor.PRIMARY + 1,
        null,
        null,
        false,
        List.of(),
        RowSecurity.NONE,
        Map.of(),
        null,
        null,
        TableReplication.DEFAULT,
        Placement.DEFAULT,
        KeyBlocks.NONE,
        null,
        0,
        List.of());
  }

  private static Map<Integer, String> ofThose(
      Map<Integer, String> comments, Collection<Integer> ids) {
    Map<Integer, String> kept = new TreeMap<>(comments);
    kept.keySet().retainAll(ids);
    return Collections.unmodifiableMap(kept);
  }

  /// Returns the ids of constraints by name. A key constraint has the id of its index.
  private static Map<String, Integer> constraints(
      List<IndexDescriptor> indexes,
      List<CheckDescriptor> checks,
      List<ForeignKeyDescriptor> foreignKeys) {
    Map<String, Integer> ids = new HashMap<>();
    Lists.filter(indexes, IndexDescriptor::constraint)
        .forEach(each -> ids.put(each.name(), each.id()));
    checks.forEach(each -> ids.put(each.name(), each.id()));
    foreignKeys.forEach(each -> ids.put(each.name(), each.id()));
    return ids;
  }

  /// Returns the id of the key's index, check or foreign key with this name, or null.
  public @Nullable Integer constraint(String named) {
    return constraints(indexes, checks, foreignKeys).get(named);
  }

  /// Returns a copy with another comment on a {@link #constraint}.
  public TableDescriptor commenting(int constraint, @Nullable String text) {
    TableBuilder builder = new TableBuilder(this);
    builder.constraintComments = new HashMap<>(constraintComments);
    builder.constraintComments.compute(constraint, (_, _) -> text);
    return builder.build();
  }

  @Override
  @JsonIgnore
  public @Nullable String query() {
    return materialized == null ? null : materialized.query();
  }

  @Override
  @JsonIgnore
  public List<Integer> uses() {
    return materialized == null ? List.of() : materialized.uses();
  }

  @Override
  @JsonIgnore
  public Map<String, Relation.Found> names() {
    return materialized == null ? Map.of() : materialized.names();
  }

  /// Returns whether this is a temporary table, which is private to a session and stored in it.
  @JsonIgnore
  public boolean temporary() {
    return storage < 0;
  }

  @JsonIgnore
  public IndexDescriptor primary() {
    return indexes.getFirst();
  }

  /// Returns whether the primary index is a declared primary key.
  @JsonIgnore
  public boolean hasPrimaryKey() {
    return primary().constraint();
  }

  /// Returns the columns of the primary index in the order in which a `ctid` has them. It is that
  /// of their names, on which a table and its partitions agree.
  public List<ColumnDescriptor> identifyingColumns() {
    List<ColumnDescriptor> key = new ArrayList<>();
    primary().parts().forEach(part -> key.add(columnById(part.column())));
    key.sort(Comparator.comparing(ColumnDescriptor::visibleName));
    return key;
  }

  /// Returns the index that is its replica identity; null if there is none.
  public @Nullable IndexDescriptor identityIndex() {
    return switch (replication.identity()) {
      case DEFAULT -> hasPrimaryKey() ? primary() : null;
      case INDEX ->
          indexes.stream()
              .filter(index -> index.id() == replication.index())
              .findFirst()
              .orElse(null);
      case FULL, NOTHING -> null;
    };
  }

  /// Returns the columns of its replica identity, in the table's order.
  public List<ColumnDescriptor> identityColumns() {
    if (replication.identity() == ReplicaIdentity.FULL) {
      return Lists.filter(columns, column -> !column.hidden());
    }
    IndexDescriptor index = identityIndex();
    return index == null
        ? List.of()
        : Lists.filter(columns, column -> index.columns().contains(column.id()));
  }

  /// Returns the visible column with this name, or null.
  public @Nullable ColumnDescriptor column(String wanted) {
    for (ColumnDescriptor column : columns) {
      if (column.name().equals(wanted) && !column.hidden()) {
        return column;
      }
    }
    return null;
  }

  /// Returns the position of a column in {@link #columns}.
  ///
  /// @throws IllegalArgumentException if no column has this id
  public int ordinal(int columnId) {
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).id() == columnId) {
        return i;
      }
    }
    throw new IllegalArgumentException("no column " + columnId + " in table " + name);
  }

  public ColumnDescriptor columnById(int columnId) {
    return columns.get(ordinal(columnId));
  }

  /// Returns an index by its name; null if there is none.
  public @Nullable IndexDescriptor index(String wanted) {
    return indexes.stream().filter(index -> index.name().equals(wanted)).findFirst().orElse(null);
  }

  /// Returns an index by its number; null if there is none.
  public @Nullable IndexDescriptor indexNumbered(int number) {
    return indexes.stream().filter(index -> index.number() == number).findFirst().orElse(null);
  }

  /// Returns the table as the binder sees it.
  ///
  /// @param schemaName the name of its schema
  public RelationDescriptor relation(String schemaName) {
    List<RelationDescriptor.Column> seen = new ArrayList<>();
    for (ColumnDescriptor column : columns) {
      seen.add(
          new RelationDescriptor.Column(
              column.name(),
              column.sqlType(),
              column.modifier(),
              column.notNull(),
              column.hidden()));
    }
    List<Integer> key =
        hasPrimaryKey() && primary().isPublic()
            ? primary().columns().stream().map(this::ordinal).toList()
            : List.of();
    RelationDescriptor.Kind kind =
        materialized == null
            ? RelationDescriptor.Kind.TABLE
            : materialized.populated()
                ? RelationDescriptor.Kind.MATERIALIZED
                : RelationDescriptor.Kind.UNPOPULATED;
    return new RelationDescriptor(id, version, schemaName, name, seen, key, kind, null);
  }

  /// Returns a copy in which the user-defined types of columns and index expressions are resolved.
  public TableDescriptor resolved(IntFunction<@Nullable SqlType> types) {
    if (Dependencies.userTypes(this).isEmpty() && !Lists.any(columns, each -> each.domain() != 0)) {
      return this;
    }
    TableBuilder builder = new TableBuilder(this);
    builder.columns = Lists.map(columns, column -> column.resolved(types));
    builder.indexes =
        Lists.map(
            indexes,
            index -> index.withParts(Lists.map(index.parts(), part -> part.resolved(types))));
    return builder.build();
  }

  /// Returns the types of its columns, followed by the user-defined types of its index expressions.
  public List<SqlType> valueTypes() {
    List<SqlType> types = new ArrayList<>(Lists.map(columns, ColumnDescriptor::sqlType));
    for (IndexDescriptor index : indexes) {
      for (IndexDescriptor.Part part : index.parts()) {
        if (part.ownType() != null) {
          types.add(part.ownType());
        }
      }
    }
    return types;
  }

  public TableDescriptor withColumns(List<ColumnDescriptor> newColumns, int next) {
    TableBuilder builder = new TableBuilder(this);
    builder.columns = newColumns;
    builder.nextColumn = next;
    return builder.build();
  }

  /// Returns the table with one column changed.
  public TableDescriptor changing(int columnId, UnaryOperator<ColumnDescriptor> change) {
    List<ColumnDescriptor> changed = new ArrayList<>(columns);
    int at = ordinal(columnId);
    changed.set(at, change.apply(changed.get(at)));
    return withColumns(changed, nextColumn);
  }

  public TableDescriptor withIndexes(List<IndexDescriptor> newIndexes, int next) {
    TableBuilder builder = new TableBuilder(this);
    builder.indexes = newIndexes;
    builder.nextIndex = next;
    return builder.build();
  }

  /// Returns the table with one index changed.
  public TableDescriptor changingIndex(int number, UnaryOperator<IndexDescriptor> change) {
    List<IndexDescriptor> changed = new ArrayList<>(indexes);
    changed.replaceAll(index -> index.number() == number ? change.apply(index) : index);
    return withIndexes(changed, nextIndex);
  }

  /// Returns a copy with one trigger replaced by another; either may be null.
  public TableDescriptor replacing(
      @Nullable TriggerDescriptor old, @Nullable TriggerDescriptor now) {
    TableBuilder builder = new TableBuilder(this);
    builder.triggers =
        Stream.concat(triggers.stream().filter(each -> !each.equals(old)), Stream.ofNullable(now))
            .toList();
    return builder.build();
  }

  public TableDescriptor secured(RowSecurity newSecurity) {
    TableBuilder builder = new TableBuilder(this);
    builder.security = newSecurity;
    return builder.build();
  }

  public TableDescriptor withReplication(TableReplication other) {
    TableBuilder builder = new TableBuilder(this);
    builder.replication = other;
    return builder.build();
  }

  public TableDescriptor withPlacement(Placement other) {
    TableBuilder builder = new TableBuilder(this);
    builder.placement = other;
    return builder.build();
  }

  /// Returns a copy with another choice of blocks. Its rows are to be rewritten if {@link
  /// #hasKeyBlocks} changes.
  public TableDescriptor withKeyBlocks(KeyBlocks other) {
    TableBuilder builder = new TableBuilder(this);
    builder.keyBlocks = other;
    return builder.build();
  }

  /// Returns whether its keys are laid out in blocks. The tokens of a colocated table ignore them.
  public boolean hasKeyBlocks() {
    List<IndexDescriptor.Part> key = primary().parts();
    return keyBlocks.enabled() && key.size() == 1 && key.getFirst().typeIn(this).isInteger();
  }

  /// Returns whether an index has the table's blocks, because the primary key's column determines
  /// its shards. Inverted and local indexes have that column after their parts.
  public boolean hasKeyBlocks(IndexDescriptor index) {
    return hasKeyBlocks()
        && !index.excludes()
        && (index.inverted()
            || index.partFrom() >= index.parts().size()
            || index.parts().get(index.partFrom()).column()
                == primary().parts().getFirst().column());
  }

  public TableDescriptor withNextShardKey(List<Integer> ids) {
    TableBuilder builder = new TableBuilder(this);
    builder.nextShardKey = ids;
    return builder.build();
  }

  public TableDescriptor withChecks(List<CheckDescriptor> newChecks) {
    TableBuilder builder = new TableBuilder(this);
    builder.checks = newChecks;
    return builder.build();
  }

  public TableDescriptor withForeignKeys(List<ForeignKeyDescriptor> newKeys) {
    TableBuilder builder = new TableBuilder(this);
    builder.foreignKeys = newKeys;
    return builder.build();
  }

  public TableDescriptor named(int newSchema, String newName) {
    TableBuilder builder = new TableBuilder(this);
    builder.schema = newSchema;
    builder.name = newName;
    return builder.build();
  }

  public TableDescriptor commented(@Nullable String text) {
    TableBuilder builder = new TableBuilder(this);
    builder.comment = text;
    return builder.build();
  }

  /// Returns a copy without the comments on the table and its parts.
  public TableDescriptor uncommented() {
    TableBuilder builder = new TableBuilder(this);
    builder.comment = null;
    builder.constraintComments = Map.of();
    builder.columns = Lists.map(columns, column -> column.commented(null));
    builder.indexes = Lists.map(indexes, index -> index.commented(null));
    builder.triggers = Lists.map(triggers, each -> each.with(each.name(), each.enabled(), null));
    builder.security = security.changing(policy -> policy.named(policy.name(), null));
    return builder.build();
  }

  /// Returns the placement group of its rows and indexes; 0 unless it is pinned.
  public int group() {
    return StoredKey.groupOf(storage);
  }

  /// Returns which shards have its rows.
  public StorageLocation location() {
    return StorageLocation.of(storage);
  }

  /// Returns which shards have the entries of one of its indexes. That is {@link #location()},
  /// unless the index was built after the table's colocation group had run out of storage ids.
  public StorageLocation location(IndexDescriptor index) {
    return StorageLocation.of(index.storage() == 0 ? storage : index.storage());
  }

  /// Returns the colocation group of its rows, or {@link ColocationGroups#NONE}.
  public int colocationGroup() {
    return StoredKey.colocationGroupOf(storage);
  }

  /// Returns whether one shard has all its rows.
  public boolean colocated() {
    return colocationGroup() != ColocationGroups.NONE;
  }

  public boolean partitioned() {
    return partitionKey != null;
  }

  /// Returns the id of the partitioned table that this is a partition of; 0 for none.
  public int parent() {
    return partition == null ? 0 : partition.parent();
  }

  public boolean defaultPartition() {
    return partition != null && partition.bound().equals(PartitionBound.DEFAULT);
  }

  /// Returns the id of the parent's index, constraint or trigger from which `own` is inherited; 0
  /// for none.
  public int inheritedFrom(int own) {
    return partition == null ? 0 : partition.inherited().getOrDefault(own, 0);
  }

  public TableDescriptor inheriting(int own, int ofParent) {
    return withPartition(Objects.requireNonNull(partition).inheriting(own, ofParent));
  }

  public TableDescriptor withPartition(@Nullable Partition link) {
    TableBuilder builder = new TableBuilder(this);
    builder.partition = link;
    return builder.build();
  }

  /// Returns a partitioned copy of a new table.
  public TableDescriptor partitionedBy(PartitionKey key) {
    TableBuilder builder = new TableBuilder(this);
    builder.partitionKey = key;
    builder.columns =
        Stream.concat(columns.stream(), PartitionKey.systemColumns().stream()).toList();
    return builder.build();
  }

  /// Returns the table as a materialized view.
  public TableDescriptor materializing(Materialized view) {
    TableBuilder builder = new TableBuilder(this);
    builder.materialized = view;
    return builder.build();
  }

  public TableDescriptor withCached(boolean isCached) {
    TableBuilder builder = new TableBuilder(this);
    builder.cached = isCached;
    return builder.build();
  }

  /// Returns a copy with a new storage id, and therefore without rows.
  public TableDescriptor stored(int newStorage) {
    TableBuilder builder = new TableBuilder(this);
    builder.storage = newStorage;
    builder.copiedFrom = 0;
    builder.replication = replication.withRebuild(null);
    builder.indexes = indexes.stream().map(index -> index.storedUnder(0)).toList();
    return builder.build();
  }

  /// Like {@link #stored}, for a rewrite that goes on under another storage id.
  public TableDescriptor rewrittenInto(int newStorage) {
    return stored(newStorage).withReplication(replication);
  }

  /// Returns the storage id under which its rows were written before any move copied them. It
  /// changes with every other replacement of the storage, and is a part of `xmin` and `ctid`.
  public int origin() {
    return copiedFrom == 0 ? storage : copiedFrom;
  }

  /// Returns a copy whose storage has the unchanged keys and values of an earlier version.
  public TableDescriptor copyOf(TableDescriptor earlier) {
    TableBuilder builder = new TableBuilder(this);
    builder.copiedFrom = earlier.origin();
    return builder.build();
  }

  /// Returns whether moves alone have replaced the storage of an earlier version.
  public boolean isMoveOf(TableDescriptor earlier) {
    return storage != earlier.storage && origin() == earlier.origin();
  }

  public TableDescriptor withLastMove(@Nullable TableMove move) {
    TableBuilder builder = new TableBuilder(this);
    builder.lastMove = move;
    return builder.build();
  }

  /// Returns a copy with the version incremented.
  public TableDescriptor next() {
    TableBuilder builder = new TableBuilder(this);
    builder.version = version + 1;
    return builder.build();
  }

  /// Returns a copy for comparisons that ignore the version.
  public TableDescriptor unversioned() {
    TableBuilder builder = new TableBuilder(this);
    builder.version = 0;
    return builder.build();
  }
}
