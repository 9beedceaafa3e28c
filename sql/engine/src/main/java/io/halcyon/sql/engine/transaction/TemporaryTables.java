package io.halcyon.sql.engine.transaction;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.TableStatement.OnCommit;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDependencies;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.ddl.edit.DdlTransaction;
import io.halcyon.sql.encoding.MissingValueTexts;
import io.halcyon.sql.engine.catalog.LayoutCache;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.reference.ReferenceRecorder;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The temporary tables, views, sequences and functions of one session. Only that session sees
/// them, and neither they nor their rows are stored, so they disappear however the session ends.
/// Owned by the session's thread.
public final class TemporaryTables implements DdlTransaction.Temporary {
  private final TemporaryRows rows;
  private final Map<Integer, OnCommit> atCommit = new HashMap<>();
  private List<Descriptor> known = List.of();
  // The catalog in which they were last committed; null if there are none.
  private @Nullable CatalogSnapshot knownIn;
  private int nextNumber = -1;
  private boolean used;
  private final Map<Integer, ViewDependencies> views = new HashMap<>();
  // The committed catalog on which the temporary objects were last overlaid; the next field caches
  // the result.
  private @Nullable LayoutCache overlayBase;
  private @Nullable LayoutCache overlay;

  public TemporaryTables(ProcessMemory memory) {
    this.rows = new TemporaryRows(memory);
  }

  /// Drops all temporary objects. A transaction in progress must not continue.
  public void clear() {
    rows.clear();
    atCommit.clear();
    views.clear();
    known = List.of();
    knownIn = null;
    overlayBase = null;
    overlay = null;
  }

  TemporaryRows rows() {
    return rows;
  }

  /// Returns whether no committed transaction has left a temporary object.
  public boolean isEmpty() {
    return known.isEmpty();
  }

  /// Drops all temporary objects in a transaction.
  public static void dropAll(EngineTransaction transaction) {
    List<Descriptor> objects =
        Lists.filter(
            transaction.snapshot().temporary(), each -> !(each instanceof SchemaDescriptor));
    for (Descriptor object : objects) {
      if (object instanceof TableDescriptor table) {
        transaction
            .tableModifier()
            .deferredConstraints()
            .requireUnaffected(
                transaction.snapshot(),
                transaction.snapshot().with(List.of(), List.of(table.id())),
                "DISCARD TEMP");
        transaction.storages().drop(table);
      }
    }
    if (!objects.isEmpty()) {
      transaction.edit().removeAll(Lists.map(objects, Descriptor::id));
    }
  }

  /// Returns a catalog version with the temporary objects overlaid. Objects with columns of a
  /// dropped type are omitted, and so are tables whose rows no longer fit a composite type.
  LayoutCache overlay(LayoutCache committed) {
    if (known.isEmpty()) {
      return committed;
    }
    LayoutCache made = overlay;
    if (made == null || committed != overlayBase) {
      CatalogSnapshot catalog = committed.snapshot();
      List<Descriptor> left = known.stream().filter(object -> typesExist(object, catalog)).toList();
      CatalogSnapshot overlaid = withoutBrokenUsers(catalog.with(left, List.of()));
      if (knownIn != null && knownIn.version() != catalog.version()) {
        overlaid = overlaid.with(forLaterTypes(knownIn, overlaid), List.of());
      }
      made = committed.updatedTo(overlaid);
      overlayBase = committed;
      overlay = made;
    }
    return made;
  }

  /// Returns the tables that another session's change of a type or a function may concern. Their
  /// new versions get new layouts.
  private static List<Descriptor> forLaterTypes(CatalogSnapshot before, CatalogSnapshot after) {
    List<Descriptor> tables = new ArrayList<>();
    for (Descriptor object : after.temporary()) {
      if (object instanceof TableDescriptor table) {
        TableDescriptor now = MissingValueTexts.follow(table, before, after);
        boolean concerned =
            Lists.any(
                before.references().of(table),
                each -> !Objects.equals(before.find(each.id()), after.find(each.id())));
        tables.add(concerned ? now.next() : now);
      }
    }
    return tables;
  }

  private CatalogSnapshot withoutBrokenUsers(CatalogSnapshot catalog) {
    List<Integer> broken = new ArrayList<>();
    views.forEach((id, needed) -> {
      if (catalog.find(id) != null && !needed.areMetBy(catalog)) {
        broken.add(id);
      }
    });
    for (Descriptor object : known) {
      if (catalog.find(object.id()) instanceof FunctionDescriptor aggregate
          && Lists.any(
              aggregate.supportFunctions(),
              id -> id >= CatalogSnapshot.FIRST_USER_ID && catalog.find(id) == null)) {
        broken.add(aggregate.id());
      }
    }
    return broken.isEmpty() ? catalog : withoutBrokenUsers(catalog.with(List.of(), broken));
  }

  private static boolean typesExist(Descriptor object, CatalogSnapshot catalog) {
    if (object instanceof ViewDescriptor view) {
      return view.types().stream().allMatch(type -> catalog.findType(type) != null);
    }
    if (object instanceof FunctionDescriptor function) {
      return Dependencies.types(function)
              .allMatch(type -> type == 0 || catalog.findType(type) != null)
          && function.relations().stream().allMatch(id -> catalog.find(id) != null);
    }
    return !(object instanceof TableDescriptor table)
        || table.columns().stream()
            .allMatch(column ->
                catalog.findType(column.declaredType()) != null
                    && fieldsFit(column, table, catalog));
  }

  /// Another session cannot see the table, so it may change the type of a field, or drop one that
  /// is part of a key.
  private static boolean fieldsFit(
      ColumnDescriptor column, TableDescriptor table, CatalogSnapshot catalog) {
    boolean inKey =
        table.indexes().stream().anyMatch(index -> index.columns().contains(column.id()));
    for (SqlType was : column.sqlType().withMembers()) {
      Map<Integer, SqlType> now = new HashMap<>();
      catalog.current(was).fields().forEach(field -> now.put(field.number(), field.type()));
      for (TypeDetails.Field field : was.fields()) {
        SqlType type = now.get(field.number());
        if (type == null ? inKey : !type.equals(field.type())) {
          return false;
        }
      }
    }
    return true;
  }

  @Override
  public @Nullable CatalogSnapshot overlaid() {
    return overlayBase == null ? null : overlayBase.snapshot();
  }

  @Override
  public int nextNumber() {
    return nextNumber--;
  }

  @Override
  public void defined(long bytes) {
    used |= bytes > 0;
    rows.reserveDefinitions(bytes);
  }

  @Override
  public void atCommit(TableDescriptor table, OnCommit what) {
    if (what == OnCommit.DROP || what == OnCommit.DELETE_ROWS) {
      atCommit.put(table.id(), what);
    }
  }

  /// Returns whether even the commit of a query empties or drops a table.
  public boolean hasOnCommitActions() {
    return !atCommit.isEmpty();
  }

  /// Applies the `ON COMMIT` actions before a transaction commits.
  ///
  /// @throws SqlError 0A000 if that would delete rows which another table references
  public void beforeCommit(EngineTransaction transaction) {
    atCommit.forEach((id, what) -> {
      if (transaction.snapshot().find(id) instanceof TableDescriptor table) {
        transaction.storages().drop(table);
        if (what == OnCommit.DROP) {
          drop(table, transaction);
        } else {
          requireAllEmptied(table, transaction.snapshot());
        }
      }
    });
  }

  private void requireAllEmptied(TableDescriptor table, CatalogSnapshot catalog) {
    for (TableDescriptor child : catalog.referring(table.id())) {
      if (!atCommit.containsKey(child.id())) {
        throw new SqlError(
                SqlState.FEATURE_NOT_SUPPORTED, "unsupported ON COMMIT and foreign key combination")
            .withDetail(
                "Table \"%s\" references \"%s\", but they do not have the same ON COMMIT setting."
                    .formatted(child.name(), table.name()));
      }
    }
  }

  /// Drops a table with its sequences, and the views, functions and foreign keys that refer to it.
  private static void drop(TableDescriptor table, EngineTransaction transaction) {
    transaction
        .edit()
        .removeAll(Lists.map(transaction.snapshot().sequencesOf(table.id()), Descriptor::id));
    for (TableDescriptor child : transaction.snapshot().referring(table.id())) {
      List<ForeignKeyDescriptor> kept =
          child.foreignKeys().stream().filter(key -> key.table() != table.id()).toList();
      transaction.edit().put(child.withForeignKeys(kept).next());
    }
    dropWithUsers(table.id(), transaction, new HashSet<>());
  }

  /// @param seen the objects that are being dropped; functions may call each other
  private static void dropWithUsers(int object, EngineTransaction transaction, Set<Integer> seen) {
    for (Descriptor user : transaction.snapshot().dependents(object)) {
      if ((user instanceof ViewDescriptor || user instanceof FunctionDescriptor)
          && seen.add(user.id())) {
        dropWithUsers(user.id(), transaction, seen);
      }
    }
    transaction.edit().remove(object);
  }

  private static Descriptor withoutStaleGrants(Descriptor object, CatalogSnapshot catalog) {
    if (!(object instanceof SchemaDescriptor schema)) {
      return object;
    }
    SchemaDescriptor left = schema;
    for (int id : schema.access().keySet()) {
      if (catalog.find(id) == null) {
        left = left.withAccess(id, null);
      }
    }
    return left;
  }

  /// Records the temporary objects of a transaction that has committed.
  public void afterCommit(EngineTransaction transaction) {
    if (nextNumber == -1 && !used) {
      return; // the session never had a temporary object
    }
    CatalogSnapshot catalog = transaction.snapshot();
    List<Descriptor> current =
        Lists.map(catalog.temporary(), each -> withoutStaleGrants(each, catalog));
    knownIn = current.isEmpty() ? null : catalog;
    if (!current.equals(known) || transaction.edit().hasChanges()) {
      views.clear();
      for (Descriptor object : current) {
        if (object instanceof ViewDescriptor view) {
          if (catalog.references().current(view.id()) == null) {
            ReferenceRecorder.record(view, catalog);
          }
          views.put(view.id(), new ViewDependencies(view, catalog));
        }
      }
      overlay = null;
    }
    if (!current.equals(known)) {
      known = current;
      overlayBase = null;
      overlay = null;
      rows.commitDefinitions(
          current.stream().mapToLong(each -> transaction.snapshot().bytesOf(each.id())).sum());
    }
    atCommit.keySet().removeIf(id -> transaction.snapshot().find(id) == null);
  }
}
