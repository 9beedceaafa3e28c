package io.halcyon.sql.restore;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.text.scalar.StringText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A backup's catalog in which one table is renamed, so that it can be restored next to the
/// original. Its partitions, indexes and sequences get names derived from the new name, and move
/// with it to a new schema.
///
/// Foreign keys to other tables are omitted, because the old rows would block or follow deletions
/// in live tables. Used by one thread.
final class RenamedTable {
  /// The placeholder id of a schema that the backup lacks. No stored object has this id.
  private static final int NEW_SCHEMA = CatalogSnapshot.FIRST_USER_ID - 1;

  private final CatalogSnapshot saved;
  private final TableDescriptor root;
  private final String name;
  private final SchemaDescriptor schema;
  private final Set<String> given = new HashSet<>();
  private final List<Descriptor> changed = new ArrayList<>();

  /// @param saved the backup's catalog, scoped to the table's database
  /// @param newName `[SCHEMA.]TABLE`
  RenamedTable(CatalogSnapshot saved, TableDescriptor root, String newName) {
    List<String> parts = RestoreScope.parts(newName, 2);
    this.saved = saved;
    this.root = root;
    this.name = parts.getLast();
    this.schema =
        schema(saved, parts.size() == 1 ? saved.schemaName(root.schema()) : parts.getFirst());
    if (schema.id() == NEW_SCHEMA) {
      changed.add(schema);
    }
    given.add(name);
    List<TableDescriptor> tables = saved.partitions().subtree(root);
    Set<Integer> ids = Set.copyOf(Lists.map(tables, TableDescriptor::id));
    for (TableDescriptor table : tables) {
      rename(
          table.withForeignKeys(
              Lists.filter(table.foreignKeys(), key -> ids.contains(key.table()))));
    }
  }

  private static SchemaDescriptor schema(CatalogSnapshot saved, String name) {
    if (name.startsWith("pg_") || name.equals("information_schema")) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "cannot restore into the system schema \"%s\"".formatted(name));
    }
    SchemaDescriptor found = saved.schema(name);
    return found == null
        ? new SchemaDescriptor(NEW_SCHEMA, saved.database().id(), name, null)
        : found;
  }

  CatalogSnapshot catalog() {
    return saved.with(changed, List.of());
  }

  /// Returns the table's name in {@link #catalog}, as SQL.
  String qualifiedName() {
    return QuotedName.joined(List.of(schema.name(), name));
  }

  private void rename(TableDescriptor table) {
    String own = table.id() == root.id() ? name : derived(table.name());
    changed.add(
        table
            .named(schema.id(), own)
            .withIndexes(
                Lists.map(table.indexes(), index -> index.named(derived(index.name()))),
                table.nextIndex()));
    for (SequenceDescriptor sequence : saved.sequencesOf(table.id())) {
      changed.add(sequence.named(schema.id(), derived(sequence.name())));
    }
  }

  /// With `orders` as `old`, `orders_pkey` becomes `old_pkey`, and `by_day` becomes `old_by_day`.
  private String derived(String old) {
    String whole =
        name.equals(root.name())
            ? old
            : old.startsWith(root.name())
                ? name + old.substring(root.name().length())
                : name + "_" + old;
    String candidate = StringText.name(whole);
    for (int number = 1; !given.add(candidate); number++) {
      String suffix = Integer.toString(number);
      candidate = StringText.name(suffix + whole).substring(suffix.length()) + suffix;
    }
    return candidate;
  }
}
