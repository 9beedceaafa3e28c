package io.halcyon.sql.engine.session;

import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.database.Templates;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.engine.schemachange.DatabaseCopy;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.printer.Printer;

/// Runs `CREATE DATABASE`. With a template, the statement only checks its options in the session's
/// transaction, and a job creates the database. Owned by the session's thread.
record DatabaseCreation(DdlRunner ddl, JobControl jobs) {
  /// Returns the command tag.
  String run(ObjectStatement.CreateDatabase create, EngineTransaction transaction, SessionContext context) {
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
    RoleDescriptor role = PrivilegeChecker.of(after, context).role();
    var copy =
        new DatabaseCopy(template.id(), created, after.owner(created.id()).id(), role == null ? 0 : role.id());
    var _ = copy.authorizeIn(transaction.edit().base().whole());
    var submitter = Job.Submitter.of(context, ddl.database());
    // The job has transactions of its own.
    current.discard();
    int id = jobs.submit(Printer.print(create), submitter, DatabaseCopy.KIND.task(copy, create.name(), copy.user()));
    var _ = jobs.await(id, current::isCancelled);
    return tag;
  }
}
