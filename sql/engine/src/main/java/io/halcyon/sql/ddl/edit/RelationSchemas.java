package io.halcyon.sql.ddl.edit;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Persistence;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Chooses the schema of a new table, view, sequence or function, which may be temporary.
public record RelationSchemas(CatalogEditor editor) {

  /// Returns the schema for a new table, view or sequence, whose name must be unused.
  ///
  /// @return null if the name is in use and the statement has `IF NOT EXISTS`
  public @Nullable SchemaDescriptor schemaForNewRelation(
      QualifiedName name, Persistence persistence, boolean ifNotExists) {
    return schemaIfNameUnused(schemaFor(name, persistence), name, ifNotExists);
  }

  /// Returns the schema for a new relation. The temporary schema is created on first use.
  public SchemaDescriptor schemaFor(QualifiedName name, Persistence persistence) {
    List<String> parts = name.parts();
    String given = parts.size() > 1 ? parts.get(parts.size() - 2) : null;
    boolean named = SchemaDescriptor.TEMPORARY.name().equals(given);
    if (persistence != Persistence.TEMPORARY && !named) {
      return editor.view().schemaForNew(parts);
    }
    if (given != null && !named) {
      throw new SqlError(
          SqlState.INVALID_TABLE_DEFINITION,
          "cannot create temporary relation in non-temporary schema",
          name.at());
    }
    editor
        .privilegeChecker()
        .require(RoleDescriptor.Privilege.TEMPORARY, editor.snapshot().database().id());
    if (editor.snapshot().find(SchemaDescriptor.TEMPORARY.id()) == null) {
      editor
          .transaction()
          .edit()
          .put(SchemaDescriptor.TEMPORARY.in(editor.snapshot().database().id()));
    }
    return SchemaDescriptor.TEMPORARY;
  }

  /// Returns the schema for a new function, procedure or aggregate.
  public SchemaDescriptor schemaForRoutine(QualifiedName name) {
    return schemaFor(
        name,
        name.parts().size() == 1 && pathBeginsTemporary()
            ? Persistence.TEMPORARY
            : Persistence.PERMANENT);
  }

  private boolean pathBeginsTemporary() {
    String temporary = SchemaDescriptor.TEMPORARY.name();
    return editor.session().searchPath().stream()
        .filter(each -> each.equals(temporary) || editor.view().hasSchema(each))
        .limit(1)
        .anyMatch(temporary::equals);
  }

  private @Nullable SchemaDescriptor schemaIfNameUnused(
      SchemaDescriptor schema, QualifiedName name, boolean ifNotExists) {
    if (!editor.snapshot().isNameTaken(schema.id(), name.last())) {
      return schema;
    }
    editor.skipOrThrow(ifNotExists, DdlErrors.duplicateRelation(name.last()));
    return null;
  }
}
