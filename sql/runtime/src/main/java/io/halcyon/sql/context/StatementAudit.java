package io.halcyon.sql.context;

import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tells the audit trail what a running statement does beyond what its text says. A method that
/// writes a record throws 58030 if it cannot, and the action must not run.
public interface StatementAudit {
  /// Records nothing. Code without a session has no privileges for an audited action.
  StatementAudit NONE =
      new StatementAudit() {
        @Override
        public <T> T perform(AuditEvent event, Supplier<T> action) {
          return action.get();
        }

        @Override
        public <T> T set(String name, @Nullable String value, boolean local, Supplier<T> action) {
          return action.get();
        }

        @Override
        public void detail(String name, String value) {}

        @Override
        public void onCatalogChange(CatalogSnapshot before, CatalogSnapshot after) {}

        @Override
        public void onWrite(
            CatalogSnapshot catalog,
            TableDescriptor table,
            Privilege privilege,
            List<Integer> columns) {}
      };

  /// Runs an administrative action that no rollback undoes, between its attempt and its outcome.
  <T> T perform(AuditEvent event, Supplier<T> action);

  /// Runs a function's change of a setting, and records it like the equivalent `SET`.
  ///
  /// @param value null to reset it
  <T> T set(String name, @Nullable String value, boolean local, Supplier<T> action);

  /// Adds a field to the outcome of the running statement.
  void detail(String name, String value);

  /// Adds the changed objects to the outcome of the running DDL.
  void onCatalogChange(CatalogSnapshot before, CatalogSnapshot after);

  /// Called before `COPY` or a referential action writes a table.
  ///
  /// @param columns their `attnum`s; empty for all
  void onWrite(
      CatalogSnapshot catalog, TableDescriptor table, Privilege privilege, List<Integer> columns);
}
