package io.halcyon.sql.table;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.PinnedFunctions;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.encoding.EntryDigest;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What one statement that changes a table's schema needs done with the rows: all its actions
/// together, so that each row is read once. Most of it follows from comparing the table before and
/// after. As phase 3 of PostgreSQL's `ALTER TABLE`. Immutable.
///
/// @param before the table as the statement has found it
/// @param catalog as the statement has left it
/// @param rewrite null if the rows stay where they are
public record RowWork(TableLayout before, CatalogSnapshot catalog, @Nullable Rewrite rewrite) {

  /// How rows are written anew.
  ///
  /// @param values of columns that are new or of another type, by their ids, over the row as it
  ///   was. Other columns keep theirs, or are NULL
  /// @param converted ids of those of them whose values may stand for something else than before
  /// @param repeatable whether the same row always comes to the same values
  public record Rewrite(
      Map<Integer, BoundExpression> values, Set<Integer> converted, boolean repeatable) {
    public Rewrite {
      values = Map.copyOf(values);
      converted = Set.copyOf(converted);
    }
  }

  /// A foreign key with the table that has it.
  public record Reference(TableDescriptor child, ForeignKeyDescriptor key) {}

  /// Returns the table as the statement has left it.
  public TableDescriptor after() {
    return catalog.table(before.table().id());
  }

  String schema() {
    return catalog.schemaName(after().schema());
  }

  /// Returns whether the rows need not be looked at.
  public boolean isNone() {
    return built().isEmpty() && !hasConditions() && references().isEmpty();
  }

  /// Returns whether there is more to do than the references that are checked {@link #last}.
  public boolean isPass() {
    return !after().partitioned()
        && (!built().isEmpty() || hasConditions() || !followed().isEmpty());
  }

  private boolean hasConditions() {
    return after().columns().stream().anyMatch(this::checks)
        || after().checks().stream().anyMatch(this::checks);
  }

  /// Returns the numbers of the indexes that get entries.
  public List<Integer> built() {
    return after().indexes().stream()
        .map(IndexDescriptor::number)
        .filter(number -> rewrite != null || before.table().indexNumbered(number) == null)
        .toList();
  }

  /// Returns those of them whose keys differ from row to row because they did before.
  Set<Integer> distinct() {
    Set<Integer> distinct = new HashSet<>();
    for (IndexDescriptor index : after().indexes()) {
      IndexDescriptor old = before.table().indexNumbered(index.number());
      boolean same = old != null && old.id() == index.id() && index.predicate() == null;
      // Who writes rows anew as they are may be mending an index that has let duplicates pass.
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
    ColumnDescriptor old = old(column);
    return rewrite != null
        && (rewrite.converted().contains(column)
            || (old != null && old.sqlType().hasOutdatedKeys())
            || after().columnById(column).generated() == ColumnDescriptor.Generated.STORED);
  }

  /// Returns whether a column's domain and `NOT NULL` are to be checked.
  boolean checks(ColumnDescriptor column) {
    ColumnDescriptor old = old(column.id());
    return rewrite != null
        || (column.notNull() && (old == null ? column.missing() == null : !old.notNull()));
  }

  /// Returns whether a condition is to be checked.
  boolean checks(CheckDescriptor check) {
    return check.validated()
        && (rewrite != null
            || before.table().checks().stream()
                .noneMatch(old -> old.id() == check.id() && old.validated()));
  }

  /// Returns a column as it was; null if it is new.
  @Nullable ColumnDescriptor old(int column) {
    return before.table().columns().stream()
        .filter(old -> old.id() == column)
        .findFirst()
        .orElse(null);
  }

  /// Returns the foreign keys that are not known to hold, also those of other tables.
  private List<Reference> references() {
    TableDescriptor table = after();
    List<Reference> found = new ArrayList<>();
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
    return rewrite == null && old(column) == null && after().columnById(column).missing() == null;
  }

  /// Returns the foreign keys that are checked row by row: both sides are stored as they will stay.
  List<ForeignKeyDescriptor> followed() {
    return references().stream().filter(this::isFollowed).map(Reference::key).toList();
  }

  /// Returns the exclusion constraints that are not known to hold; they are checked when all else
  /// is done.
  public List<IndexDescriptor> exclusions() {
    return Lists.filter(
        after().indexes(), index -> index.excludes() && built().contains(index.number()));
  }

  /// Returns the foreign keys that can be checked only when all else is done.
  public List<Reference> last() {
    return references().stream().filter(reference -> !isFollowed(reference)).toList();
  }

  private boolean isFollowed(Reference reference) {
    ForeignKeyDescriptor key = reference.key();
    return rewrite == null
        && !catalog.table(key.table()).partitioned()
        && !(key.table() == after().id() && built().contains(key.index()));
  }

  /// Returns the ids of all tables whose rows count.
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

  /// Returns how many numbers are needed if the entries are made beside a transaction: one for the
  /// table or for each index, and one for a ledger (see {@link Draft}).
  public int draftCount() {
    return rewrite == null ? built().size() : rewrite.repeatable() ? 1 : 2;
  }

  /// Returns the table with its new entries under drafts.
  public TableDescriptor storedUnder(List<Integer> drafts) {
    if (rewrite != null) {
      return after().stored(drafts.getFirst());
    }
    TableDescriptor table = after();
    List<Integer> built = built();
    for (int i = 0; i < built.size(); i++) {
      int draft = drafts.get(i);
      table = table.changingIndex(built.get(i), index -> index.storedUnder(draft));
    }
    return table;
  }

  /// Returns a digest of all that the work of the same statement depends on in a catalog from
  /// before the statement.
  public String digest(CatalogSnapshot committed) {
    MessageDigest digest = EntryDigest.sha256();
    SortedSet<Integer> ids = tables();
    after().columns().stream()
        .flatMap(column -> Stream.of(column.type(), column.domain()))
        .flatMap(oid -> Stream.ofNullable(committed.definitionOf(oid)))
        .forEach(type -> ids.add(type.id()));
    // The statement's tablespace may have been dropped and created again.
    TablespaceDescriptor tablespace = catalog.tablespaces().ofGroup(after().group());
    if (tablespace != null) {
      digest.update(Integer.toString(tablespace.id()).getBytes(StandardCharsets.UTF_8));
    }
    for (int id : ids) {
      Descriptor object = committed.find(id);
      if (object != null) {
        // A table's version alone grows when a foreign key comes to refer to it, or rights change.
        digest.update(
            DescriptorCodec.format(
                object instanceof TableDescriptor table ? table.unversioned() : object));
      }
    }
    new PinnedFunctions(catalog)
        .meaning(after())
        .forEach(each -> digest.update(each.getBytes(StandardCharsets.UTF_8)));
    // What a constant default has come to may differ from one run of the statement to the next.
    after()
        .columns()
        .forEach(
            column -> digest.update((column.missing() + "\0").getBytes(StandardCharsets.UTF_8)));
    return HexFormat.of().formatHex(digest.digest());
  }
}
