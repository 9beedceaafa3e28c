package io.halcyon.sql.ddl.database;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.auth.role.Owners;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.pgcatalog.SystemTables;
import java.util.Objects;

/// Executes `CREATE SCHEMA`.
public record SchemaDdlExecutor(CatalogEditor editor) {

  public String create(ObjectStatement.CreateSchema create) {
    if (!create.elements().isEmpty()) {
      throw SqlError.unsupported("CREATE SCHEMA with elements", create.at());
    }
    RoleSpec owner = create.owner();
    RoleDescriptor newObjectOwner =
        owner == null ? null : Owners.requireMembership(editor.snapshot(), editor.session(), owner);
    editor.setNewObjectOwner(newObjectOwner);
    String name =
        create.name() == null ? Objects.requireNonNull(newObjectOwner).name() : create.name();
    if (isNameUnused(name)) {
      editor
          .transaction()
          .edit()
          .put(new SchemaDescriptor(editor.newId(), editor.snapshot().database().id(), name, null));
    } else {
      editor.skipOrThrow(
          create.ifNotExists(),
          new SqlError(SqlState.DUPLICATE_SCHEMA, "schema \"%s\" already exists".formatted(name)));
    }
    return "CREATE SCHEMA";
  }

  /// @throws SqlError 42939 if the name is reserved for system schemas
  public boolean isNameUnused(String name) {
    if (name.startsWith("pg_")) {
      throw new SqlError(SqlState.RESERVED_NAME, "unacceptable schema name \"%s\"".formatted(name))
          .withDetail("The prefix \"pg_\" is reserved for system schemas.");
    }
    return editor.snapshot().schema(name) == null && !SystemTables.byName().containsKey(name);
  }
}
