package io.halcyon.sql.ddl.type;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.bind.Collations;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Collation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes `CREATE`, `ALTER` and `COMMENT ON COLLATION`.
public record CollationDdlExecutor(CatalogEditor editor) {

  public String create(ObjectStatement.CreateCollation create) {
    SchemaDescriptor place = editor.view().schemaForNew(create.name().parts());
    String name = create.name().last();
    Collation definition =
        create.from() == null
            ? CollationOptions.ofCollation(create.options())
            : copied(create.from());
    if (editor.snapshot().collation(place.id(), name) == null) {
      int id = editor.newId();
      if (CollationOptions.namesAsciiClasses(create.options())
          && Collation.isAsciiOnly(editor.view().collation(List.of("C")))) {
        definition = definition.withOid(id).withOwnCharacterClasses();
      }
      editor.put(new CollationDescriptor(id, place.id(), name, definition, null));
    } else {
      editor.skipOrThrow(
          create.ifNotExists(),
          new SqlError(
              SqlState.DUPLICATE_OBJECT, "collation \"%s\" already exists".formatted(name)));
    }
    return "CREATE COLLATION";
  }

  private Collation copied(QualifiedName name) {
    Collation found = editor.view().collation(name.parts());
    if (found == null) {
      throw Collations.missing(name);
    }
    if (found.oid() == Collation.DEFAULT_OID) {
      throw new SqlError(
          SqlState.INVALID_OBJECT_DEFINITION, "collation \"default\" cannot be copied");
    }
    return found;
  }

  public CollationDescriptor find(ObjectRef object) {
    QualifiedName name = ((ObjectRef.Named) object).name();
    CollationDescriptor found = editor.view().userCollation(name.parts());
    if (found == null) {
      throw editor.view().collation(name.parts()) == null
          ? Collations.missing(name)
          : SqlError.unsupported("changing a predefined collation", name.at());
    }
    return found;
  }

  /// Executes `REFRESH VERSION`. Columns and indexes keep their own collation versions until they
  /// are rebuilt.
  public String refresh(ObjectRef.Named object) {

    Collation predefined = Catalog.BUILT_IN.collation(object.name().parts());
    if (predefined != null) {
      reportRefresh(predefined);
    } else {
      CollationDescriptor old = find(object);
      editor.privilegeChecker().requireOwner(old.id());
      reportRefresh(old.definition());
      editor.put(
          new CollationDescriptor(
              old.id(), old.schema(), old.name(), old.definition().refreshed(), old.comment()));
    }
    return "ALTER COLLATION";
  }

  public void reportRefresh(Collation old) {
    editor.notice(
        old.outdated()
            ? "changing version from %s to %s".formatted(old.version(), Collation.ICU_VERSION)
            : "version has not changed");
  }

  /// Moves or renames a collation. A null schema or name stays unchanged.
  public String move(ObjectRef object, @Nullable SchemaDescriptor to, @Nullable String newName) {
    CollationDescriptor old = find(object);
    int place = to == null ? old.schema() : to.id();
    String name = newName == null ? old.name() : newName;
    if (newName == null && place == old.schema()) {
      return "ALTER COLLATION";
    }
    if (editor.snapshot().collation(place, name) != null) {
      throw new SqlError(
          SqlState.DUPLICATE_OBJECT,
          "collation \"%s\" already exists in schema \"%s\""
              .formatted(name, editor.snapshot().schemaName(place)));
    }
    editor.put(new CollationDescriptor(old.id(), place, name, old.definition(), old.comment()));
    return "ALTER COLLATION";
  }

  public String comment(ObjectStatement.Comment comment) {
    CollationDescriptor old = find(comment.target());
    editor.put(
        new CollationDescriptor(
            old.id(), old.schema(), old.name(), old.definition(), comment.text()));
    return "COMMENT";
  }
}
