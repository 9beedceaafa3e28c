package io.halcyon.sql.ddl.database;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.error.SqlError;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides which database `CREATE DATABASE` copies, and who may copy it. Stateless.
public final class Templates {
  private static final String EMPTY = "template0";
  private static final String DEFAULT = "template1";

  private Templates() {}

  /// Returns the template of a new database; null if it starts empty.
  ///
  /// `template0` and `template1` need not exist. Any role with `CREATEDB` may take these names, and
  /// must not get its objects into the databases of others. `template1` therefore counts only if a
  /// superuser owns it, and `template0` never.
  ///
  /// @throws SqlError 3D000 if there is no such database
  public static @Nullable DatabaseDescriptor of(
      ObjectStatement.CreateDatabase create, CatalogSnapshot catalog) {
    String name = Objects.requireNonNullElse(DatabaseOptions.template(create.options()), DEFAULT);
    DatabaseDescriptor found = catalog.database(name);
    return switch (name) {
      case EMPTY -> null;
      case DEFAULT ->
          found != null
                  && found.template()
                  && PrivilegeChecker.ofOwner(catalog, found.id()).isSuperuser()
              ? found
              : null;
      default -> {
        if (found == null) {
          throw missing(name);
        }
        yield found;
      }
    };
  }

  private static SqlError missing(String name) {
    return new SqlError(
        SqlState.INVALID_CATALOG_NAME, "template database \"%s\" does not exist".formatted(name));
  }

  /// Checks that a user may copy a template into a new database. Rows leave a tablespace only at
  /// the wish of their table's owner.
  ///
  /// @param inside the catalog, scoped to the template
  /// @throws SqlError 42501
  public static void requireCopyable(
      CatalogSnapshot inside, PrivilegeChecker privileges, DatabaseDescriptor created) {
    DatabaseDescriptor template = inside.database();
    if (!template.template() && !privileges.owns(template.id())) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied to copy database \"%s\"".formatted(template.name()));
    }
    if (template.tablespace() != 0 && template.tablespace() != created.tablespace()) {
      inside
          .tablespaces()
          .tablesIn(inside.tablespaces().groupOf(template))
          .forEach(table -> privileges.requireOwner(table.id()));
    }
  }
}
