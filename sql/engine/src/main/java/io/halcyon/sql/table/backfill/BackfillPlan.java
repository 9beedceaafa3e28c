package io.halcyon.sql.table.backfill;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.ResultFingerprints;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.encoding.EntryDigest;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.reference.ReferenceRecorder;
import io.halcyon.sql.table.TableLayout;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Describes the work that one DDL statement requires on a table's rows. All actions of the
/// statement are combined, so that each row is read once. Most of the plan is derived by comparing
/// the table before and after. It corresponds to phase 3 of PostgreSQL's `ALTER TABLE`. Immutable.
///
/// @param before the table before the statement
/// @param catalog the catalog after the statement
/// @param rewrite null if the table is not rewritten
public record BackfillPlan(TableLayout before, CatalogSnapshot catalog, @Nullable Rewrite rewrite) {

  /// Describes a table rewrite.
  ///
  /// @param values expressions over the old row for the new or retyped columns, by column id. Other
  ///   columns keep their values, or are NULL
  /// @param converted the ids of those columns whose values may change their meaning
  /// @param repeatable whether the same row always produces the same values
  /// @param copies whether the stored keys are only {@linkplain StorageCopy copied}
  public record Rewrite(
      Map<Integer, BoundExpression> values,
      Set<Integer> converted,
      boolean repeatable,
      boolean copies) {
    /// The rewrite of a table that only leaves or joins its colocation group.
    public static final Rewrite COPY = new Rewrite(Map.of(), Set.of(), true, true);

    public Rewrite {
      values = Map.copyOf(values);
      converted = Set.copyOf(converted);
    }
  }

  /// A foreign key with the table that has it.
  public record Reference(TableDescriptor child, ForeignKeyDescriptor key) {}

  /// Returns the table after the statement.
  public TableDescriptor after() {
    return catalog.table(before.table().id());
  }

  String schema() {
    return catalog.schemaName(after().schema());
  }

  /// Returns whether the table leaves or joins its colocation group, and changes in no other way.
  public boolean onlyMoves() {
    TableDescriptor old = before.table();
    return rewrite != null
        && rewrite.values().isEmpty()
        && old.colocated() != after().colocated()
        && old.group() == after().group()
        && old.stored(after().storage())
            .withPlacement(after().placement())
            .withLastMove(after().lastMove())
            .withReplication(old.replication().withRebuild(after().replication().rebuild()))
            .unversioned()
            .equals(after().unversioned());
  }

  /// Returns whether the stored keys are only {@linkplain StorageCopy copied}.
  public boolean copies() {
    return rewrite != null && rewrite.copies();
  }

  /// Returns whether no row has to be read.
  public boolean isEmpty() {
    return indexesToBuild().isEmpty() && !hasRowConstraints() && references().isEmpty();
  }

  /// Returns whether a pass over the rows is needed, in addition to the foreign keys that are
  /// checked {@link #foreignKeysCheckedLast}.
  public boolean needsPass() {
    return !after().partitioned()
        && (!indexesToBuild().isEmpty()
            || hasRowConstraints()
            || !foreignKeysCheckedByRow().isEmpty());
  }

  private boolean hasRowConstraints() {
    return after().columns().stream().anyMatch(this::needsCheck)
        || after().checks().stream().anyMatch(this::needsCheck);
  }

  /// Returns the numbers of the indexes to build.
  public List<Integer> indexesToBuild() {
    return after().indexes().stream()
        .map(IndexDescriptor::number)
        .filter(number -> rewrite != null || before.table().indexNumbered(number) == null)
        .toList();
  }

  /// Returns the indexes to build that need no uniqueness check, because their keys were already
  /// distinct.
  Set<Integer> knownDistinctIndexes() {
    Set<Integer> distinct = new HashSet<>();
    for (IndexDescriptor index : after().indexes()) {
      IndexDescriptor old = before.table().indexNumbered(index.number());
      boolean same = old != null && old.id() == index.id() && index.predicate() == null;
      // A rewrite that changes no values may be repairing an index that has admitted duplicates.
      boolean trusted = index.primary() || rewrite == null || !rewrite.values().isEmpty();
      if (same
          && trusted
          && index.columns().stream().allMatch(column -> column != 0 && !isConverted(column))) {
        distinct.add(index.number());
      }
    }
    return distinct;
  }

  private boolean isConverted(int column) {
    ColumnDescriptor old = oldColumn(column);
    return rewrite != null
        && (rewrite.converted().contains(column)
            || (old != null && old.sqlType().hasOutdatedKeys())
            || after().columnById(column).generated() == ColumnDescriptor.Generated.STORED);
  }

  /// Returns whether a column's values are to be checked.
  boolean needsCheck(ColumnDescriptor column) {
    ColumnDescriptor old = oldColumn(column.id());
    return isComputed(column)
        || (column.notNull()
            && (old == null ? rewrite != null || column.missing() == null : !hasNoNulls(old)));
  }

  /// Returns whether a column has new values, which are to be checked against its domain.
  boolean needsDomainCheck(ColumnDescriptor column) {
    return isComputed(column) || (oldColumn(column.id()) == null && needsCheck(column));
  }

  /// Returns whether a column's old constraints rule NULL out. `IS NOT NULL` of a row implies that
  /// the row itself is not NULL.
  private boolean hasNoNulls(ColumnDescriptor old) {
    TableDescriptor table = before.table();
    int ordinal = table.ordinal(old.id());
    return old.notNull()
        || IntStream.range(0, table.checks().size())
            .filter(i -> table.checks().get(i).validated())
            .mapToObj(before.checks()::get)
            .flatMap(check -> Conjuncts.of(check).stream())
            .anyMatch(each ->
                each
                        instanceof
                        BoundExpression.IsNull(_, BoundExpression.Column column, boolean negated)
                    && negated
                    && column.index() == ordinal);
  }

  /// Returns whether a rewrite computes a column's values instead of keeping them. Computing others
  /// would run their owner's code as the role that caused the rewrite, and under other settings.
  boolean isComputed(ColumnDescriptor column) {
    if (rewrite == null) {
      return false;
    }
    ColumnDescriptor old = oldColumn(column.id());
    if (old == null || rewrite.values().containsKey(column.id())) {
      return true;
    }
    if (column.generated() != ColumnDescriptor.Generated.STORED) {
      return false;
    }
    BoundExpression value = before.defaults().get(before.table().ordinal(old.id()));
    return old.sqlType().declaredOid() != column.sqlType().declaredOid()
        || old.modifier() != column.modifier()
        || !old.sqlType().hasLocaleOf(column.sqlType())
        || (value != null && readsComputed(value));
  }

  /// @param expression over the columns of the old table
  private boolean readsComputed(BoundExpression expression) {
    Set<Integer> read = new HashSet<>();
    BoundTrees.addColumns(expression, read);
    List<ColumnDescriptor> old = before.table().columns();
    return Lists.any(
        after().columns(),
        column ->
            Lists.any(read, at -> at < old.size() && old.get(at).id() == column.id())
                && isComputed(column));
  }

  /// Returns what the statement evaluates in its session for the existing rows: all but the keys.
  ///
  /// @param target the layout of the table after the statement
  public List<BoundExpression> sessionExpressions(TableLayout target) {
    List<BoundExpression> all =
        new ArrayList<>(rewrite == null ? List.of() : rewrite.values().values());
    TableDescriptor table = target.table();
    for (int i = 0; i < table.columns().size(); i++) {
      ColumnDescriptor column = table.columns().get(i);
      if (oldColumn(column.id()) == null
          || (isComputed(column) && column.generated() == ColumnDescriptor.Generated.STORED)) {
        Stream.ofNullable(target.defaults().get(i)).forEach(all::add);
      }
      if (needsDomainCheck(column)) {
        all.addAll(target.domains().getOrDefault(i, List.of()));
      }
    }
    for (int i = 0; i < table.checks().size(); i++) {
      if (needsCheck(table.checks().get(i))) {
        all.add(target.checks().get(i));
      }
    }
    return all;
  }

  /// Returns whether a `CHECK` constraint has to be validated.
  boolean needsCheck(CheckDescriptor check) {
    List<CheckDescriptor> old = before.table().checks();
    return check.validated()
        && IntStream.range(0, old.size())
            .noneMatch(i ->
                old.get(i).id() == check.id()
                    && old.get(i).validated()
                    && !readsComputed(before.checks().get(i)));
  }

  /// Returns a column's old descriptor; null if the column is new.
  @Nullable ColumnDescriptor oldColumn(int column) {
    return before.table().columns().stream()
        .filter(old -> old.id() == column)
        .findFirst()
        .orElse(null);
  }

  /// Returns the foreign keys that need validation, including those of other tables.
  private List<Reference> references() {
    TableDescriptor table = after();
    List<Reference> found = new ArrayList<>();
    if (copies()) {
      return found;
    }
    for (TableDescriptor child :
        Stream.concat(Stream.of(table), catalog.referring(table.id()).stream())
            .distinct()
            .toList()) {
      for (ForeignKeyDescriptor key : child.foreignKeys()) {
        boolean refers =
            child.id() == table.id()
                && (isNew(key) || key.columns().stream().anyMatch(this::isConverted));
        boolean referred =
            key.table() == table.id() && key.referenced().stream().anyMatch(this::isConverted);
        if (key.validated() && (refers || referred)) {
          found.add(new Reference(child, key));
        }
      }
    }
    return found;
  }

  private boolean isNew(ForeignKeyDescriptor key) {
    boolean known =
        before.table().foreignKeys().stream()
            .anyMatch(old -> old.id() == key.id() && old.validated());
    return !known && !key.columns().stream().allMatch(this::isAlwaysNull);
  }

  private boolean isAlwaysNull(int column) {
    return rewrite == null
        && oldColumn(column) == null
        && after().columnById(column).missing() == null;
  }

  /// Returns the foreign keys that are validated row by row during the pass, because both sides are
  /// already in their final storage.
  List<ForeignKeyDescriptor> foreignKeysCheckedByRow() {
    return references().stream().filter(this::isCheckedByRow).map(Reference::key).toList();
  }

  /// Returns the exclusion constraints that need validation. They are checked after the pass.
  public List<IndexDescriptor> exclusions() {
    return Lists.filter(
        after().indexes(),
        index -> index.excludes() && !copies() && indexesToBuild().contains(index.number()));
  }

  /// Returns the foreign keys that can be validated only after the pass.
  public List<Reference> foreignKeysCheckedLast() {
    return references().stream().filter(reference -> !isCheckedByRow(reference)).toList();
  }

  private boolean isCheckedByRow(Reference reference) {
    ForeignKeyDescriptor key = reference.key();
    return rewrite == null
        && !catalog.table(key.table()).partitioned()
        && !(key.table() == after().id() && indexesToBuild().contains(key.index()));
  }

  /// Returns the ids of all tables whose rows the work depends on.
  public SortedSet<Integer> tables() {
    SortedSet<Integer> ids = new TreeSet<>(Set.of(after().id()));
    for (Reference reference : references()) {
      ids.add(reference.child().id());
      catalog
          .partitions()
          .subtree(catalog.table(reference.key().table()))
          .forEach(each -> ids.add(each.id()));
    }
    return ids;
  }

  /// Returns how many shadow storage ids an online backfill needs: one for the table or for each
  /// index, and possibly one for a ledger (see {@link ShadowStorageBuilder}).
  public int shadowIdCount() {
    return rewrite == null ? indexesToBuild().size() : rewrite.repeatable() ? 1 : 2;
  }

  /// Returns the table with its new entries under the given shadow storage ids.
  public TableDescriptor storedUnder(List<Integer> shadowIds) {
    if (rewrite != null) {
      TableDescriptor stored = after().rewrittenInto(shadowIds.getFirst());
      return copies() ? stored.copyOf(before.table()) : stored;
    }
    TableDescriptor table = after();
    List<Integer> built = indexesToBuild();
    for (int i = 0; i < built.size(); i++) {
      int shadowId = shadowIds.get(i);
      table = table.changingIndex(built.get(i), index -> index.storedUnder(shadowId));
    }
    return table;
  }

  /// Returns a digest of everything that the statement's backfill depends on in a catalog from
  /// before the statement.
  public String digest(CatalogSnapshot committed) {
    MessageDigest digest = EntryDigest.sha256();
    SortedSet<Integer> ids = tables();
    after().valueTypes().stream()
        .flatMap(type -> type.withMembers().stream())
        .flatMap(type -> Stream.of(type.oid(), type.declaredOid()))
        .flatMap(oid ->
            Stream.ofNullable(
                RowTypes.relation(oid) == 0
                    ? committed.definitionOf(oid)
                    : committed.find(RowTypes.relation(oid))))
        .forEach(type -> ids.add(type.id()));
    // The statement's tablespace may have been dropped and created again.
    TablespaceDescriptor tablespace = catalog.tablespaces().ofGroup(after().group());
    if (tablespace != null) {
      digest.update(Integer.toString(tablespace.id()).getBytes(StandardCharsets.UTF_8));
    }
    for (int id : ids) {
      Descriptor object = committed.find(id);
      if (object != null) {
        // A table's version is ignored: it also grows when a new foreign key references the table
        // or privileges change.
        digest.update(
            DescriptorCodec.format(
                object instanceof TableDescriptor table ? table.unversioned() : object));
      }
    }
    var results = new ResultFingerprints(after(), ReferenceRecorder.complete(catalog), catalog);
    Stream.concat(results.ofFunctions().stream(), results.ofCasts().stream())
        .forEach(each -> digest.update(each.getBytes(StandardCharsets.UTF_8)));
    if (copies()) {
      digest.update((byte) 1);
    }
    after().indexes().stream()
        .flatMap(index -> Stream.ofNullable(index.settings()))
        .forEach(each -> digest.update(each.toString().getBytes(StandardCharsets.UTF_8)));
    // The value of a constant default may differ between two runs of the statement.
    after()
        .columns()
        .forEach(
            column -> digest.update((column.missing() + "\0").getBytes(StandardCharsets.UTF_8)));
    return HexFormat.of().formatHex(digest.digest());
  }
}
