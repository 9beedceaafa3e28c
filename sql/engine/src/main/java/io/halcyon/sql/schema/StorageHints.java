package io.halcyon.sql.schema;

import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// What PostgreSQL can be told of how to store a table, vacuum it and sample it. None of it changes
/// an answer, and there is nothing here that it could tune; but migrations stop if it is refused.
/// So whoever says it is told that it has no effect.
record StorageHints(Schema schema) {
  private static final Pattern OF_TABLES =
      Pattern.compile(
          "fillfactor|(log_)?autovacuum_\\w+|vacuum_\\w+|toast_tuple_target|parallel_workers");
  private static final Set<String> OF_COLUMNS = Set.of("n_distinct", "n_distinct_inherited");

  /// Returns whether an action of `ALTER TABLE` is about nothing else.
  static boolean isOne(AlterAction action) {
    return switch (action) {
      case AlterAction.Options _ -> true;
      case AlterAction.Simple simple -> simple.action().matches("SET (UN)?LOGGED");
      case AlterAction.ColumnChange change ->
          change.action().matches("RESET|SET( STATISTICS| STORAGE| COMPRESSION)?");
      default -> false;
    };
  }

  void take(AlterAction action) {
    switch (action) {
      case AlterAction.Options said -> take(said.options());
      case AlterAction.ColumnChange(_, _, _, Option.Options(List<Option> said)) ->
          take(said, OF_COLUMNS::contains);
      case AlterAction.ColumnChange change -> idle(change.action());
      case AlterAction.Simple simple ->
          schema.remark(simple.action() + " has no effect: all tables are durable");
      default -> throw new IllegalArgumentException("no hint: " + action);
    }
  }

  /// Takes the parameters of a table.
  void take(List<Option> options) {
    take(options, OF_TABLES.asMatchPredicate());
  }

  void take(List<Option> options, Predicate<String> known) {
    for (Option option : options) {
      String what = "storage parameter \"%s\"".formatted(option.name());
      if (!known.test(option.name())) {
        throw SqlError.unsupported(what, option.at());
      }
      idle(what);
    }
  }

  private void idle(String what) {
    schema.remark(what + " has no effect");
  }
}
