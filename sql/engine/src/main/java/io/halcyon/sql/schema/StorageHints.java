package io.halcyon.sql.schema;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.text.scalar.BooleanText;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeNames;
import java.util.List;
import java.util.Objects;

/// Validates PostgreSQL's storage, vacuum and statistics options for tables. They never change a
/// query result and have nothing to tune here, but rejecting them would break migrations. The
/// client gets a notice that they have no effect.
record StorageHints(Schema schema) {
  /// Returns whether an `ALTER TABLE` action only sets such an option.
  static boolean isOne(AlterAction action) {
    return switch (action) {
      case AlterAction.Options _ -> true;
      case AlterAction.Simple simple -> simple.action().matches("SET (UN)?LOGGED");
      case AlterAction.ColumnChange change ->
          change.action().matches("RESET|SET( STATISTICS| STORAGE| COMPRESSION)?");
      default -> false;
    };
  }

  /// Validates an action for which {@link #isOne} holds; a column that it names must exist.
  void take(AlterAction action, TableDescriptor table) {
    switch (action) {
      case AlterAction.Options said when said.reset() -> reset(said.options());
      case AlterAction.Options said -> takeOfTable(said.options(), table.partitioned());
      case AlterAction.ColumnChange change ->
          takeOfColumn(change, Objects.requireNonNull(table.column(change.column())).sqlType());
      case AlterAction.Simple simple ->
          schema.remark(simple.action() + " has no effect: all tables are durable");
      default -> throw new IllegalArgumentException("no hint: " + action);
    }
  }

  void takeOfTable(List<Option> options, boolean partitioned) {
    // Definitions from PostgreSQL 11 and earlier contain `oids = false`.
    for (Option option : options) {
      if (option.name().equals("oids") && BooleanText.read(LocalOption.text(option))) {
        throw new SqlError(
            SqlState.FEATURE_NOT_SUPPORTED, "tables declared WITH OIDS are not supported");
      }
    }
    List<Option> said = Lists.filter(options, option -> !option.name().equals("oids"));
    StorageParameter.requireOfTable(said, partitioned);
    idle(said);
  }

  void set(List<Option> options, List<StorageParameter> known) {
    StorageParameter.require(options, known);
    idle(options);
  }

  /// As in PostgreSQL, any name may be reset.
  void reset(List<Option> options) {
    StorageParameter.requireNoValues(options);
    idle(options);
  }

  private void takeOfColumn(AlterAction.ColumnChange change, SqlType type) {
    switch (change.value()) {
      case Option.Options(List<Option> said) when change.action().equals("RESET") -> reset(said);
      case Option.Options(List<Option> said) -> set(said, StorageParameter.OF_COLUMNS);
      case Option.Numeral(String target) -> statistics(Long.parseLong(target));
      case Option.Word(String word) when change.action().equals("SET STORAGE") ->
          storage(word, type);
      case Option.Word(String word) -> compression(word, type);
      case null, default -> idle(change.action());
    }
  }

  void statistics(long target) {
    if (target < -1) {
      throw invalid("statistics target %d is too low".formatted(target));
    }
    idle("SET STATISTICS");
  }

  private void storage(String mode, SqlType type) {
    if (!mode.matches("(?i)plain|external|extended|main")) {
      throw invalid("invalid storage type \"%s\"".formatted(mode));
    }
    if (!mode.equalsIgnoreCase("plain")) {
      requireVariableLength(type, "can only have storage PLAIN");
    }
    idle("SET STORAGE");
  }

  private void compression(String method, SqlType type) {
    requireVariableLength(type, "does not support compression");
    if (!method.matches("pglz|lz4|default")) {
      throw invalid("invalid compression method \"%s\"".formatted(method));
    }
    idle("SET COMPRESSION");
  }

  private static void requireVariableLength(SqlType type, String otherwise) {
    if (type.length() > 0) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "column data type %s %s".formatted(TypeNames.display(type, -1), otherwise));
    }
  }

  private static SqlError invalid(String message) {
    return new SqlError(SqlState.INVALID_PARAMETER_VALUE, message);
  }

  private void idle(List<Option> options) {
    options.forEach(option -> idle("storage parameter \"%s\"".formatted(option.name())));
  }

  private void idle(String what) {
    schema.remark(what + " has no effect");
  }
}
