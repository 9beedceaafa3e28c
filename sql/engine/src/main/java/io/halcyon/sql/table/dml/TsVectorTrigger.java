package io.halcyon.sql.table.dml;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.BuiltInTriggers;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Casts;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.search.Configuration;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// `tsvector_update_trigger` and `tsvector_update_trigger_column` (PostgreSQL's manual, 12.4.3).
/// The arguments name the target column, the configuration or its column, and the text columns.
record TsVectorTrigger(TableDescriptor table, TriggerDescriptor trigger) {
  /// Returns whether an update assigns to any of the text columns.
  boolean readsAny(Set<Integer> assigned) {
    return Lists.any(sources(), assigned::contains);
  }

  /// Returns the row with its `tsvector` column computed from the text columns.
  @Nullable Object[] apply(@Nullable Object[] row, SessionContext session) {
    int target = column("tsvector ", trigger.arguments().getFirst(), "tsvector", Types.TSVECTOR);
    Configuration configuration =
        configuration(row, SearchObjects.of(session.services().lastCatalogView()));
    List<String> texts = Lists.map(sources(), source -> Objects.toString(row[source], ""));
    @Nullable Object[] changed = row.clone();
    changed[target] = configuration.vector(texts, 0);
    return changed;
  }

  private List<Integer> sources() {
    return trigger.arguments().stream()
        .skip(2)
        .map(name -> column("", name, "a character", Types.TEXT))
        .toList();
  }

  private Configuration configuration(@Nullable Object[] row, SearchObjects objects) {
    String name = trigger.arguments().get(1);
    if (trigger.function() == BuiltInTriggers.TSVECTOR_UPDATE) {
      if (QuotedName.parts(name).size() < 2) {
        throw new SqlError(
            SqlState.INVALID_PARAMETER_VALUE,
            "text search configuration name \"%s\" must be schema-qualified".formatted(name));
      }
      return objects.compiled(objects.configuration(name).id());
    }
    if (row[
            column(
                "configuration ",
                name,
                "regconfig",
                Objects.requireNonNull(Types.find("regconfig")))]
        instanceof Long oid) {
      return objects.compiled(oid);
    }
    throw new SqlError(
        SqlState.NULL_VALUE_NOT_ALLOWED,
        "configuration column \"%s\" must not be null".formatted(name));
  }

  private int column(String role, String name, String typeName, SqlType type) {
    ColumnDescriptor column = table.column(name);
    if (column == null) {
      throw new SqlError(
          SqlState.UNDEFINED_COLUMN, "%scolumn \"%s\" does not exist".formatted(role, name));
    }
    if (!Casts.isBinaryCoercible(column.sqlType(), type)) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH, "column \"%s\" is not of %s type".formatted(name, typeName));
    }
    return table.ordinal(column.id());
  }
}
