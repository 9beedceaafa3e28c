package io.halcyon.sql.ddl.storage;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Dependents;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Placement;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.catalog.Tablespaces;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.TableRewritePlan;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Chooses the placement groups of new tables, and moves tables between groups.
public record TablePlacement(CatalogEditor editor) {

  /// Returns the group of a new table or materialized view.
  ///
  /// @param named the statement's tablespace, if any
  /// @param parent null unless it is a partition
  /// @param sources the relations that a materialized view reads
  public int ofNew(
      @Nullable String named, @Nullable TableDescriptor parent, List<Integer> sources) {
    if (named != null) {
      return permitted(named);
    }
    if (parent != null && (parent.group() != 0 || ofDatabase() != 0)) {
      return parent.group();
    }
    String preset = editor.session().services().settings().find("default_tablespace");
    if (preset != null && !preset.isEmpty()) {
      if (tablespaces().named(preset) == null
          && !preset.equals(TablespaceDescriptor.DEFAULT_NAME)) {
        throw TablespaceDescriptor.missing(preset)
            .withHint("The setting default_tablespace names it. Create it, or reset the setting.");
      }
      return permitted(preset);
    }
    Set<Integer> read = tablespaces().groupsBehind(sources);
    if (read.size() > 1) {
      throw new SqlError(
              SqlState.INVALID_OBJECT_DEFINITION,
              "the materialized view reads tables of several tablespaces")
          .withHint("Say where its rows may be stored with a TABLESPACE clause.");
    }
    return read.isEmpty() ? ofDatabase() : read.iterator().next();
  }

  /// Returns a tablespace's group after checking privileges. As in PostgreSQL, only the database's
  /// default tablespace needs none.
  private int permitted(String name) {
    int group = tablespaces().groupNamed(name);
    if (group != ofDatabase()) {
      requireCreate(group);
    }
    return group;
  }

  private void requireCreate(int group) {
    TablespaceDescriptor tablespace = tablespaces().ofGroup(group);
    if (tablespace != null) {
      editor.privilegeChecker().require(RoleDescriptor.Privilege.CREATE, tablespace.id());
    } else if (!editor.privilegeChecker().isSuperuser()) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for tablespace pg_default");
    }
  }

  /// Checks the tablespace that an index names, if any.
  public void requireOfTable(TableDescriptor table, Constraint.IndexParameters index, Position at) {
    String named = index.tablespace();
    if (named != null && tablespaces().groupNamed(named) != table.group()) {
      throw SqlError.unsupported("an index in another tablespace than its table", at)
          .withHint("ALTER TABLE … SET TABLESPACE moves a table with its indexes.");
    }
  }

  /// Checks the tablespace that a temporary table names, if any.
  public static void requireNoneOfTemporary(@Nullable String named) {
    if (named != null && !named.equals(TablespaceDescriptor.DEFAULT_NAME)) {
      throw SqlError.unsupported("a temporary table in a tablespace")
          .withDetail("Its rows stay in the router's memory.");
    }
  }

  /// Executes `SET TABLESPACE`. Partitions in the table's old tablespace move with it; others stay.
  public void move(TableDescriptor table, String name, boolean only) {
    if (table.temporary()) {
      requireNoneOfTemporary(name);
      return;
    }
    editor.privilegeChecker().requireOwner(table.id());
    move(only ? List.of(table) : withFollowers(table), permitted(name));
  }

  /// Moves an unpinned table that is being attached into the tablespace of its parent.
  public void attach(TableDescriptor table, TableDescriptor parent) {
    if (table.group() == 0 && parent.group() != 0) {
      editor.notice(
          "moving \"%s\" to tablespace \"%s\""
              .formatted(table.name(), tablespaces().nameOf(parent.group())));
      move(withFollowers(table), parent.group());
    }
  }

  private List<TableDescriptor> withFollowers(TableDescriptor table) {
    return Lists.filter(
        editor.snapshot().partitions().subtree(table), each -> each.group() == table.group());
  }

  /// Returns the database with a new default tablespace. Tables in the old tablespace move only if
  /// this is the transaction's database, which `sql.engine.schemachange.TablespaceMove` ensures.
  public DatabaseDescriptor move(DatabaseDescriptor database, String name) {
    int from = tablespaces().groupOf(database);
    int to = tablespaces().groupNamed(name);
    if (from == to) {
      return database;
    }
    requireCreate(to);
    if (database.id() == editor.snapshot().database().id()) {
      move(tablespaces().tablesIn(from), to);
    }
    TablespaceDescriptor target = tablespaces().ofGroup(to);
    return database.inTablespace(target == null ? 0 : target.id());
  }

  private void move(List<TableDescriptor> tables, int group) {
    for (TableDescriptor table : tables) {
      TableRewritePlan plan = editor.rewritePlanFor(table);
      // A table that leaves a tablespace may be large, so it is spread.
      if (plan.target().group() != group) {
        plan.moveTo(StorageLocation.inGroup(group));
      }
      if (group != 0 && table.placement().mode() == Placement.Mode.COLOCATED) {
        editor.put(editor.snapshot().table(table.id()).withPlacement(Placement.DEFAULT));
      }
    }
    if (group != 0) {
      warnOfCopies(tables, group);
    }
  }

  private void warnOfCopies(List<TableDescriptor> moved, int group) {
    Set<Integer> ids = Set.copyOf(Lists.map(moved, TableDescriptor::id));
    List<TableDescriptor> read =
        moved.stream()
            .flatMap(table -> editor.snapshot().partitions().withAncestors(table).stream())
            .toList();
    for (Descriptor dependent : new Dependents(editor.snapshot()).transitive(read)) {
      if (dependent instanceof TableDescriptor view
          && view.materialized() != null
          && view.group() != group
          && !ids.contains(view.id())) {
        editor
            .session()
            .services()
            .notices()
            .send(
                new SqlError(
                    SqlState.WARNING,
                    "materialized view \"%s\" stays in tablespace \"%s\" and may hold the moved rows"
                        .formatted(view.name(), tablespaces().nameOf(view.group()))));
      }
    }
  }

  private int ofDatabase() {
    return tablespaces().groupOf(editor.snapshot().database());
  }

  private Tablespaces tablespaces() {
    return editor.snapshot().tablespaces();
  }
}
