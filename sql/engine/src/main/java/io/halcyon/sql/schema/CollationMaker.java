package io.halcyon.sql.schema;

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
record CollationMaker(Schema schema) {

  String create(ObjectStatement.CreateCollation create) {
    SchemaDescriptor place = schema.view().schemaForNew(create.name().parts());
    String name = create.name().last();
    Collation definition =
        create.from() == null
            ? CollationOptions.ofCollation(create.options())
            : copied(create.from());
    if (schema.snapshot().collation(place.id(), name) == null) {
      schema.put(new CollationDescriptor(schema.newId(), place.id(), name, definition, null));
    } else {
      schema.skipIf(
          create.ifNotExists(),
          new SqlError(
              SqlState.DUPLICATE_OBJECT, "collation \"%s\" already exists".formatted(name)));
    }
    return "CREATE COLLATION";
  }

  private Collation copied(QualifiedName name) {
    Collation found = schema.view().collation(name.parts());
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
    CollationDescriptor found = schema.view().ownCollation(name.parts());
    if (found == null) {
      throw schema.view().collation(name.parts()) == null
          ? Collations.missing(name)
          : SqlError.unsupported("changing a predefined collation", name.at());
    }
    return found;
  }

  /// Executes `REFRESH VERSION`. Columns and indexes keep their own collation versions until they
  /// are rebuilt.
  String refresh(ObjectRef.Named object) {
    if (object.kind() == ObjectKind.DATABASE) {
      return new DatabaseMaker(schema).refreshCollation(object);
    }
    Collation predefined = Catalog.BUILT_IN.collation(object.name().parts());
    if (predefined != null) {
      reportRefresh(predefined);
    } else {
      CollationDescriptor old = find(object);
      schema.authority().requireOwner(old.id());
      reportRefresh(old.definition());
      schema.put(
          new CollationDescriptor(
              old.id(), old.schema(), old.name(), old.definition().refreshed(), old.comment()));
    }
    return "ALTER COLLATION";
  }

  void reportRefresh(Collation old) {
    schema.remark(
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
    if (schema.snapshot().collation(place, name) != null) {
      throw new SqlError(
          SqlState.DUPLICATE_OBJECT,
          "collation \"%s\" already exists in schema \"%s\""
              .formatted(name, schema.snapshot().schemaName(place)));
    }
    for (Descriptor other : schema.snapshot().dependents(old.id())) {
      if (old.namedIn(Dependencies.texts(other), schema.snapshot())) {
        throw SqlError.unsupported(
            "renaming collation \"%s\", which an expression of \"%s\" names,"
                .formatted(old.name(), other.name()));
      }
    }
    schema.put(new CollationDescriptor(old.id(), place, name, old.definition(), old.comment()));
    return "ALTER COLLATION";
  }

  String comment(ObjectStatement.Comment comment) {
    CollationDescriptor old = find(comment.target());
    schema.put(
        new CollationDescriptor(
            old.id(), old.schema(), old.name(), old.definition(), comment.text()));
    return "COMMENT";
  }

  String drop(ObjectStatement.Drop drop) {
    for (ObjectRef object : drop.objects().stream().distinct().toList()) {
      QualifiedName name = ((ObjectRef.Named) object).name();
      if (schema.view().collation(name.parts()) == null) {
        schema.skipIf(drop.ifExists(), Collations.missing(name));
      } else {
        CollationDescriptor found = find(object);
        schema
            .consequences()
            .ofDropping(found.id(), found.schema(), () -> remove(found, drop.cascade()));
      }
    }
    return "DROP COLLATION";
  }

  void remove(CollationDescriptor collation, boolean cascade) {
    String described = "collation " + collation.name();
    List<String> left = new ArrayList<>();
    for (Descriptor user : schema.snapshot().dependents(collation.id())) {
      List<Use> uses = uses(user.id(), collation);
      // Removing one dependent may remove others, so the list is recomputed each time.
      while (cascade && !uses.isEmpty()) {
        schema.cascadesTo(uses.getFirst().described());
        uses.getFirst().removal().run();
        uses = uses(user.id(), collation);
      }
      uses.forEach(use -> left.add(use.described() + " depends on " + described));
      Descriptor now = schema.snapshot().find(user.id());
      if (uses.isEmpty() && now != null && collation.usedBy(now, schema.snapshot())) {
        throw new SqlError(
                SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                "cannot drop %s because an expression of \"%s\" names it"
                    .formatted(described, now.name()))
            .withHint("Drop that default, policy, trigger or domain constraint first.");
      }
    }
    Dropper.requireNone(left, described);
    schema.transaction().edit().remove(collation.id());
  }

  /// A dependent of the collation, with the action by which `CASCADE` removes it.
  private record Use(String described, Runnable removal) {}

  private List<Use> uses(int object, CollationDescriptor collation) {
    Descriptor user = schema.snapshot().find(object);
    if (user == null || !collation.usedBy(user, schema.snapshot())) {
      return List.of();
    }
    return switch (user) {
      case TableDescriptor table
          when table.query() == null
              || (!collation.namedIn(List.of(table.query()), schema.snapshot())
                  && !Lists.any(table.columns(), each -> collation.matches(each.collation()))) ->
          usesIn(table, collation);
      case Relation view ->
          List.of(
              new Use(view.described(), () -> new Dropper(schema).remove(view, true, Set.of())));
      case DomainDescriptor domain when collation.matches(domain.collation()) ->
          List.of(
              new Use(
                  "type " + domain.name(),
                  () -> new TypeEditor(schema).remove(domain, true, Set.of())));
      default -> List.of();
    };
  }

  private List<Use> usesIn(TableDescriptor table, CollationDescriptor collation) {
    List<Use> uses = new ArrayList<>();
    for (ColumnDescriptor column : table.columns()) {
      if (collation.matches(column.collation())) {
        uses.add(
            new Use(
                "column %s of table %s".formatted(column.name(), table.name()),
                () -> new TypeEditor(schema).removeColumn(table, column)));
      }
    }
    for (IndexDescriptor index : table.indexes()) {
      if (Lists.any(index.parts(), part -> collation.matches(part.collation()))
          || collation.namedIn(index.texts(), schema.snapshot())) {
        uses.add(
            new Use(
                "index " + index.name(),
                () -> {
                  new Dropper(schema).removeKeysTo(table, index, "index " + index.name(), true);
                  new Dropper(schema).remove(schema.snapshot().table(table.id()), index);
                }));
      }
    }
    for (CheckDescriptor check : table.checks()) {
      if (collation.namedIn(List.of(check.condition()), schema.snapshot())) {
        uses.add(
            new Use(
                "constraint %s on table %s".formatted(check.name(), table.name()),
                () ->
                    schema.put(
                        table.withChecks(
                            Lists.filter(table.checks(), each -> each.id() != check.id())))));
      }
    }
    return uses;
  }
}
