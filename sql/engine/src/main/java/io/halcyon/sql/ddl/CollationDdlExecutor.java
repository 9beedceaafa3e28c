package io.halcyon.sql.ddl;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.bind.Collations;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.type.Collation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Executes `CREATE`, `ALTER`, `COMMENT ON` and `DROP COLLATION`.
record CollationDdlExecutor(DdlExecutor ddl) {

  String create(ObjectStatement.CreateCollation create) {
    SchemaDescriptor place = ddl.view().schemaForNew(create.name().parts());
    String name = create.name().last();
    Collation definition =
        create.from() == null
            ? CollationOptions.ofCollation(create.options())
            : copied(create.from());
    if (ddl.snapshot().collation(place.id(), name) == null) {
      ddl.put(new CollationDescriptor(ddl.newId(), place.id(), name, definition, null));
    } else {
      ddl.skipOrThrow(
          create.ifNotExists(),
          new SqlError(
              SqlState.DUPLICATE_OBJECT, "collation \"%s\" already exists".formatted(name)));
    }
    return "CREATE COLLATION";
  }

  private Collation copied(QualifiedName name) {
    Collation found = ddl.view().collation(name.parts());
    if (found == null) {
      throw Collations.missing(name);
    }
    if (found.oid() == Collation.DEFAULT_OID) {
      throw new SqlError(
          SqlState.INVALID_OBJECT_DEFINITION, "collation \"default\" cannot be copied");
    }
    return found;
  }

  CollationDescriptor find(ObjectRef object) {
    QualifiedName name = ((ObjectRef.Named) object).name();
    CollationDescriptor found = ddl.view().userCollation(name.parts());
    if (found == null) {
      throw ddl.view().collation(name.parts()) == null
          ? Collations.missing(name)
          : SqlError.unsupported("changing a predefined collation", name.at());
    }
    return found;
  }

  /// Executes `REFRESH VERSION`. Columns and indexes keep their own collation versions until they
  /// are rebuilt.
  String refresh(ObjectRef.Named object) {
    if (object.kind() == ObjectKind.DATABASE) {
      return new DatabaseDdlExecutor(ddl).refreshCollation(object);
    }
    Collation predefined = Catalog.BUILT_IN.collation(object.name().parts());
    if (predefined != null) {
      reportRefresh(predefined);
    } else {
      CollationDescriptor old = find(object);
      ddl.privilegeChecker().requireOwner(old.id());
      reportRefresh(old.definition());
      ddl.put(
          new CollationDescriptor(
              old.id(), old.schema(), old.name(), old.definition().refreshed(), old.comment()));
    }
    return "ALTER COLLATION";
  }

  void reportRefresh(Collation old) {
    ddl.notice(
        old.outdated()
            ? "changing version from %s to %s".formatted(old.version(), Collation.ICU_VERSION)
            : "version has not changed");
  }

  /// Moves or renames a collation. A null schema or name stays unchanged.
  String move(ObjectRef object, @Nullable SchemaDescriptor to, @Nullable String newName) {
    CollationDescriptor old = find(object);
    int place = to == null ? old.schema() : to.id();
    String name = newName == null ? old.name() : newName;
    if (newName == null && place == old.schema()) {
      return "ALTER COLLATION";
    }
    if (ddl.snapshot().collation(place, name) != null) {
      throw new SqlError(
          SqlState.DUPLICATE_OBJECT,
          "collation \"%s\" already exists in schema \"%s\""
              .formatted(name, ddl.snapshot().schemaName(place)));
    }
    for (Descriptor other : ddl.snapshot().dependents(old.id())) {
      if (old.namedIn(Dependencies.texts(other), ddl.snapshot())) {
        throw SqlError.unsupported(
            "renaming collation \"%s\", which an expression of \"%s\" names,"
                .formatted(old.name(), other.name()));
      }
    }
    ddl.put(new CollationDescriptor(old.id(), place, name, old.definition(), old.comment()));
    return "ALTER COLLATION";
  }

  String comment(ObjectStatement.Comment comment) {
    CollationDescriptor old = find(comment.target());
    ddl.put(
        new CollationDescriptor(
            old.id(), old.schema(), old.name(), old.definition(), comment.text()));
    return "COMMENT";
  }

  String drop(ObjectStatement.Drop drop) {
    for (ObjectRef object : drop.objects().stream().distinct().toList()) {
      QualifiedName name = ((ObjectRef.Named) object).name();
      if (ddl.view().collation(name.parts()) == null) {
        ddl.skipOrThrow(drop.ifExists(), Collations.missing(name));
      } else {
        CollationDescriptor found = find(object);
        ddl.cascadeEffects()
            .runDrop(found.id(), found.schema(), () -> remove(found, drop.cascade()));
      }
    }
    return "DROP COLLATION";
  }

  void remove(CollationDescriptor collation, boolean cascade) {
    String described = "collation " + collation.name();
    List<String> left = new ArrayList<>();
    for (Descriptor user : ddl.snapshot().dependents(collation.id())) {
      List<Dependent> uses = dependents(user.id(), collation);
      // Removing one dependent may remove others, so the list is recomputed each time.
      while (cascade && !uses.isEmpty()) {
        ddl.recordCascade(uses.getFirst().described());
        uses.getFirst().removal().run();
        uses = dependents(user.id(), collation);
      }
      uses.forEach(use -> left.add(use.described() + " depends on " + described));
      Descriptor current = ddl.snapshot().find(user.id());
      if (uses.isEmpty() && current != null && collation.usedBy(current, ddl.snapshot())) {
        throw new SqlError(
                SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                "cannot drop %s because an expression of \"%s\" names it"
                    .formatted(described, current.name()))
            .withHint("Drop that default, policy, trigger or domain constraint first.");
      }
    }
    DropExecutor.requireNoDependents(left, described);
    ddl.transaction().edit().remove(collation.id());
  }

  /// A dependent of the collation, with the action by which `CASCADE` removes it.
  private record Dependent(String described, Runnable removal) {}

  private List<Dependent> dependents(int object, CollationDescriptor collation) {
    Descriptor user = ddl.snapshot().find(object);
    if (user == null || !collation.usedBy(user, ddl.snapshot())) {
      return List.of();
    }
    return switch (user) {
      case TableDescriptor table
          when table.query() == null
              || (!collation.namedIn(List.of(table.query()), ddl.snapshot())
                  && !Lists.any(table.columns(), each -> collation.matches(each.collation()))) ->
          dependentsIn(table, collation);
      case Relation view ->
          List.of(
              new Dependent(
                  view.described(), () -> new DropExecutor(ddl).remove(view, true, Set.of())));
      case DomainDescriptor domain when collation.matches(domain.collation()) ->
          List.of(
              new Dependent(
                  "type " + domain.name(),
                  () -> new TypeEditor(ddl).remove(domain, true, Set.of())));
      default -> List.of();
    };
  }

  private List<Dependent> dependentsIn(TableDescriptor table, CollationDescriptor collation) {
    List<Dependent> uses = new ArrayList<>();
    for (ColumnDescriptor column : table.columns()) {
      if (collation.matches(column.collation())) {
        uses.add(
            new Dependent(
                "column %s of table %s".formatted(column.name(), table.name()),
                () -> new TypeEditor(ddl).removeColumn(table, column)));
      }
    }
    for (IndexDescriptor index : table.indexes()) {
      if (Lists.any(index.parts(), part -> collation.matches(part.collation()))
          || collation.namedIn(index.texts(), ddl.snapshot())) {
        uses.add(
            new Dependent(
                "index " + index.name(),
                () -> {
                  new DropExecutor(ddl)
                      .removeForeignKeysTo(table, index, "index " + index.name(), true);
                  new DropExecutor(ddl).remove(ddl.snapshot().table(table.id()), index);
                }));
      }
    }
    for (CheckDescriptor check : table.checks()) {
      if (collation.namedIn(List.of(check.condition()), ddl.snapshot())) {
        uses.add(
            new Dependent(
                "constraint %s on table %s".formatted(check.name(), table.name()),
                () ->
                    ddl.put(
                        table.withChecks(
                            Lists.filter(table.checks(), each -> each.id() != check.id())))));
      }
    }
    return uses;
  }
}
