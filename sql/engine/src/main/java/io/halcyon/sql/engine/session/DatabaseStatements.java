package io.halcyon.sql.engine.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.database.Templates;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.engine.prepare.DatabaseFlagUpdate;
import io.halcyon.sql.engine.schemachange.DatabaseCopy;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.engine.transaction.WriteAccess;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.printer.Printer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs the statements on databases that are more than one change of the catalog. Owned by the
/// session's thread.
record DatabaseStatements(DdlRunner ddl, JobControl jobs) {
  /// Runs a {@link DatabaseFlagUpdate}, and returns the command tag.
  String update(
      DataStatement.Update update,
      @Nullable Object[] parameters,
      EngineTransaction transaction,
      SessionContext context) {
    WriteAccess.require(transaction, update);
    CatalogSnapshot catalog = transaction.confirmedSnapshot();
    if (!PrivilegeChecker.of(catalog, context).isSuperuser()) {
      throw new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for table pg_database")
          .withHint("The owner of a database can use ALTER DATABASE.");
    }
    var alter = Objects.requireNonNull(DatabaseFlagUpdate.of(update)).asDdl(parameters);
    if (alter == null
        || catalog.databases().stream().noneMatch(each -> each.name().equals(alter.name()))) {
      return "UPDATE 0";
    }
    var _ = ddl.run(alter, transaction, context);
    return "UPDATE 1";
  }

  /// Runs `CREATE DATABASE`, and returns the command tag. With a template, the session's
  /// transaction only checks the options, and a job creates the database.
  String create(
      ObjectStatement.CreateDatabase create,
      EngineTransaction transaction,
      SessionContext context) {
    String tag = ddl.run(create, transaction, context);
    CatalogSnapshot after = transaction.snapshot();
    DatabaseDescriptor created = after.requireDatabase(create.name());
    DatabaseDescriptor template = Templates.of(create, after);
    // A new `template1` is not its own template.
    if (template == null || template.id() == created.id()) {
      return tag;
    }
    CurrentTransaction current = ddl.current();
    DdlErrors.requireAutocommit("CREATE DATABASE", current.options().isAutocommit());
    if (current.isFenced()) {
      // The job's commits would escape the fence.
      throw SqlError.unsupported("copying a database in a scheduled run");
    }
    RoleDescriptor role = PrivilegeChecker.of(after, context).role();
    var copy =
        new DatabaseCopy(
            template.id(), created, after.owner(created.id()).id(), role == null ? 0 : role.id());
    var _ = copy.authorizeIn(transaction.edit().base().whole());
    var submitter = Job.Submitter.of(context, after, ddl.database());
    // The job has transactions of its own.
    current.discard();
    int id =
        jobs.submit(
            Printer.print(create),
            submitter,
            DatabaseCopy.KIND.task(copy, create.name(), copy.user()));
    var _ = jobs.await(id, current::isCancelled);
    return tag;
  }
}
