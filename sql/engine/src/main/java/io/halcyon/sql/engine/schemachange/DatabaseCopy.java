package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.store.JobKind;
import io.halcyon.sql.ddl.database.DatabaseDdlExecutor;
import io.halcyon.sql.ddl.database.Templates;
import io.halcyon.sql.error.SqlError;

/// The specification of the job that runs `CREATE DATABASE … TEMPLATE`.
///
/// @param template the template's id
/// @param created the new database; its id is ignored
/// @param owner the id of its owner
/// @param user the id of the submitter's role; 0 for a superuser without a role
public record DatabaseCopy(int template, DatabaseDescriptor created, int owner, int user) {
  public static final JobKind<DatabaseCopy> KIND =
      new JobKind<>("database copy", DatabaseCopy.class, JobKind.Lifetime.FINITE);

  /// Checks that the submitter may create the database in a version of the whole catalog, and
  /// returns its owner. The template may be gone.
  ///
  /// @throws SqlError as the statement would
  public RoleDescriptor authorizeIn(CatalogSnapshot catalog) {
    PrivilegeChecker submitter =
        user == 0
            ? PrivilegeChecker.of(catalog, "", false)
            : PrivilegeChecker.of(catalog, role(catalog, user).name());
    RoleDescriptor newOwner = role(catalog, owner);
    DatabaseDdlExecutor.requireCreateDb(submitter, "create database");
    DatabaseDdlExecutor.requireNameUnused(catalog, created.name());
    if (!submitter.isMemberOf(newOwner)) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "must be member of role \"%s\"".formatted(newOwner.name()));
    }
    if (catalog.find(template) != null) {
      Templates.requireCopyable(catalog.in(template), submitter, created);
    }
    if (created.tablespace() != 0 && catalog.find(created.tablespace()) == null) {
      throw new SqlError(SqlState.UNDEFINED_OBJECT, "the new database's tablespace was dropped");
    }
    return newOwner;
  }

  private static RoleDescriptor role(CatalogSnapshot catalog, int id) {
    if (catalog.find(id) instanceof RoleDescriptor role) {
      return role;
    }
    throw new SqlError(SqlState.UNDEFINED_OBJECT, "role %d was concurrently dropped".formatted(id));
  }
}
