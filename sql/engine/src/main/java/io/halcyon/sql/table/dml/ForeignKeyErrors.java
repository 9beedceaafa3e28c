package io.halcyon.sql.table.dml;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.table.KeyText;
import io.halcyon.sql.table.dml.ForeignKeys.Check;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates foreign key violation errors with PostgreSQL's messages. Owned by the session's thread.
record ForeignKeyErrors(TableModifier tableModifier) {
  SqlError missingParent(Check check) {
    TableDescriptor parent = tableModifier.layout(check.key().table()).table();
    return new SqlError(
            SqlState.FOREIGN_KEY_VIOLATION,
            "insert or update on table \"%s\" violates foreign key constraint \"%s\""
                .formatted(check.child().name(), check.key().name()))
        .withDetail(
            "Key %s is not present in table \"%s\"."
                .formatted(text(check.child(), check.key().columns(), check), parent.name()))
        .about(subject(check));
  }

  private String text(TableDescriptor table, List<Integer> columns, Check check) {
    @Nullable Object[] row = new @Nullable Object[table.columns().size()];
    List<Integer> ordinals = ForeignKeys.ordinals(table, columns);
    for (int i = 0; i < ordinals.size(); i++) {
      row[ordinals.get(i)] = check.values()[i];
    }
    return KeyText.of(table, ordinals, row, tableModifier.context());
  }

  private SqlError.Subject subject(Check check) {
    return new SqlError.Subject(
        tableModifier.schemaOf(check.child()),
        check.child().name(),
        null,
        null,
        check.key().name());
  }

  SqlError stillReferenced(Check check) {
    TableDescriptor parent = tableModifier.layout(check.key().table()).table();
    return new SqlError(
            SqlState.FOREIGN_KEY_VIOLATION,
            ("update or delete on table \"%s\" violates foreign key constraint \"%s\""
                    + " on table \"%s\"")
                .formatted(parent.name(), check.key().name(), check.child().name()))
        .withDetail(
            "Key %s is still referenced from table \"%s\"."
                .formatted(text(parent, check.key().referenced(), check), check.child().name()))
        .about(subject(check));
  }
}
