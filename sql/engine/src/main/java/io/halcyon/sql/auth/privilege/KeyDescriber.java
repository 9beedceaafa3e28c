package io.halcyon.sql.auth.privilege;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.DecodedKey;
import io.halcyon.sql.lexer.QuotedName;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Names stored keys as `accounts(id=7)`, or as `accounts` for a user who may not read the key.
/// Immutable.
public final class KeyDescriber {
  private final CatalogSnapshot catalog;
  private final int database;
  private final BiPredicate<TableDescriptor, IndexDescriptor> readable;

  private KeyDescriber(
      CatalogSnapshot catalog,
      int database,
      BiPredicate<TableDescriptor, IndexDescriptor> readable) {
    this.catalog = catalog;
    this.database = database;
    this.readable = readable;
  }

  /// Returns a describer that shows all keys of all databases.
  public static KeyDescriber forSuperuser(CatalogSnapshot catalog) {
    return new KeyDescriber(catalog.whole(), catalog.database().id(), (_, _) -> true);
  }

  public static KeyDescriber of(CatalogSnapshot catalog, PrivilegeChecker user) {
    return user.isSuperuser()
        ? forSuperuser(catalog)
        : new KeyDescriber(
            catalog,
            catalog.database().id(),
            (table, index) -> mayRead(catalog, user, table, index));
  }

  /// Returns a describer that shows only the names of tables and indexes.
  public static KeyDescriber withoutValues(CatalogSnapshot catalog) {
    return new KeyDescriber(catalog, catalog.database().id(), (_, _) -> false);
  }

  /// Describes a key. Returns null unless it belongs to a table or sequence that is visible to the
  /// user.
  public @Nullable String describe(byte[] key) {
    DecodedKey decoded = DecodedKey.of(catalog, key);
    if (decoded == null) {
      return catalog.find(DecodedKey.storageOf(key)) instanceof SequenceDescriptor sequence
          ? name(sequence)
          : null;
    }
    String name = name(decoded.table());
    IndexDescriptor index = decoded.index();
    if (index == null) {
      return name;
    }
    boolean shown = !decoded.columns().isEmpty() && readable.test(decoded.table(), index);
    return name
        + (shown ? "(" + String.join(", ", decoded.columns()) + ")" : "")
        + (index.primary() ? "" : " in index " + QuotedName.of(index.name()));
  }

  /// Returns the name of a relation, or null unless it is visible to the user.
  public @Nullable String relation(int id) {
    return catalog.find(id) instanceof Relation relation ? name(relation) : null;
  }

  private String name(Relation relation) {
    String schema = catalog.schemaName(relation.schema());
    String name = QuotedName.of(relation.name());
    if (relation instanceof Descriptor object
        && catalog.find(catalog.databaseOf(object)) instanceof DatabaseDescriptor other
        && other.id() != database) {
      return QuotedName.of(other.name()) + "." + QuotedName.of(schema) + "." + name;
    }
    return schema.equals("public") ? name : QuotedName.of(schema) + "." + name;
  }

  /// Evaluating a policy needs the row, which is not available, so row-level security hides every
  /// key. A partition can also be read through its ancestors.
  private static boolean mayRead(
      CatalogSnapshot catalog,
      PrivilegeChecker user,
      TableDescriptor table,
      IndexDescriptor index) {
    return Lists.any(
        catalog.partitions().withAncestors(table),
        through ->
            user.hasPrivilege(Privilege.USAGE, through.schema())
                && !user.isSubjectToPoliciesOf(through)
                && index.columns().stream()
                    .allMatch(id ->
                        mayRead(
                            user,
                            through,
                            id == 0 ? null : through.column(table.columnById(id).name()))));
  }

  /// @param column null for an expression or a hidden column
  private static boolean mayRead(
      PrivilegeChecker user, TableDescriptor table, @Nullable ColumnDescriptor column) {
    return column == null
        ? user.hasPrivilege(Privilege.SELECT, table.id())
        : user.hasColumnPrivilege(Privilege.SELECT, table.id(), column.id());
  }
}
