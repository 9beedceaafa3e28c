package io.halcyon.sql.ddl.storage;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.BooleanText;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeNames;
import java.util.List;
import java.util.Objects;

/// Validates PostgreSQL's storage, vacuum and statistics options for tables. They never change a
/// query result and have nothing to tune here, but rejecting them would break migrations. The
/// client gets a notice that they have no effect.
public record StorageHints(CatalogEditor editor) {
  /// Returns whether an `ALTER TABLE` action only sets such an option.
  public static boolean isHint(AlterAction action) {
    return switch (action) {
      case AlterAction.Options _ -> true;
      case AlterAction.ColumnChange change ->
          change.action().matches("RESET|SET( STATISTICS| STORAGE| COMPRESSION)?");
      default -> false;
    };
  }

  /// Validates an action for which {@link #isHint} holds; a column that it names must exist.
  public void validate(AlterAction action, TableDescriptor table) {
    switch (action) {
      case AlterAction.Options given when given.reset() -> {
        StorageParameter.requireNoValues(given.options());
        noticeNoEffect(withoutPlacement(withoutCaching(withoutShardKey(given))));
      }
      case AlterAction.Options given ->
          validateTableOptions(withoutShardKey(given), table.partitioned());
      case AlterAction.ColumnChange change ->
          validateColumnOption(
              change, Objects.requireNonNull(table.column(change.column())).sqlType());
      default -> throw new IllegalArgumentException("no hint: " + action);
    }
  }

  public void validateTableOptions(List<Option> options, boolean partitioned) {
    // Definitions from PostgreSQL 11 and earlier contain `oids = false`.
    for (Option option : options) {
      if (option.name().equals("oids") && BooleanText.read(OptionText.of(option))) {
        throw new SqlError(
            SqlState.FEATURE_NOT_SUPPORTED, "tables declared WITH OIDS are not supported");
      }
    }
    StorageParameter.require(
        Lists.filter(options, TableCaching::isParameter), List.of(TableCaching.PARAMETER));
    List<Option> given =
        Lists.filter(withoutCaching(options), option -> !option.name().equals("oids"));
    StorageParameter.require(
        Lists.filter(given, StorageHints::isOfPlacement),
        List.of(TableColocation.PARAMETER, TableKeyBlocks.PARAMETER));
    StorageParameter.requireOfTable(withoutPlacement(given), partitioned);
    noticeNoEffect(withoutPlacement(given));
  }

  private static List<Option> withoutShardKey(AlterAction.Options given) {
    return Lists.filter(given.options(), option -> !TableDistribution.isParameter(option));
  }

  private static List<Option> withoutPlacement(List<Option> options) {
    return Lists.filter(options, option -> !isOfPlacement(option));
  }

  private static boolean isOfPlacement(Option option) {
    return TableColocation.isParameter(option) || TableKeyBlocks.isParameter(option);
  }

  public void set(List<Option> options, List<StorageParameter> known) {
    StorageParameter.require(options, known);
    noticeNoEffect(options);
  }

  private static List<Option> withoutCaching(List<Option> options) {
    return Lists.filter(options, option -> !TableCaching.isParameter(option));
  }

  /// As in PostgreSQL, any name may be reset.
  public void reset(List<Option> options) {
    StorageParameter.requireNoValues(options);
    noticeNoEffect(options);
  }

  private void validateColumnOption(AlterAction.ColumnChange change, SqlType type) {
    switch (change.value()) {
      case Option.Options(List<Option> given) when change.action().equals("RESET") -> reset(given);
      case Option.Options(List<Option> given) -> set(given, StorageParameter.OF_COLUMNS);
      case Option.Numeral(String target) -> statistics(Long.parseLong(target));
      case Option.Word(String word) when change.action().equals("SET STORAGE") ->
          storage(word, type);
      case Option.Word(String word) -> compression(word, type);
      case null, default -> noticeNoEffect(change.action());
    }
  }

  public void statistics(long target) {
    if (target < -1) {
      throw invalid("statistics target %d is too low".formatted(target));
    }
    noticeNoEffect("SET STATISTICS");
  }

  private void storage(String mode, SqlType type) {
    if (!mode.matches("(?i)plain|external|extended|main")) {
      throw invalid("invalid storage type \"%s\"".formatted(mode));
    }
    if (!mode.equalsIgnoreCase("plain")) {
      requireVariableLength(type, "can only have storage PLAIN");
    }
    noticeNoEffect("SET STORAGE");
  }

  private void compression(String method, SqlType type) {
    requireVariableLength(type, "does not support compression");
    if (!method.matches("pglz|lz4|default")) {
      throw invalid("invalid compression method \"%s\"".formatted(method));
    }
    noticeNoEffect("SET COMPRESSION");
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

  private void noticeNoEffect(List<Option> options) {
    options.forEach(option -> noticeNoEffect("storage parameter \"%s\"".formatted(option.name())));
  }

  private void noticeNoEffect(String what) {
    editor.notice(what + " has no effect");
  }
}
