package io.halcyon.sql.ddl.storage;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The index parameter `local`, which stores each entry on its row's shard. Stateless.
public final class LocalOption {
  private LocalOption() {}

  public static boolean is(Option option) {
    return option.namespace() == null && option.name().equals("local");
  }

  /// Returns whether a statement requests a local index.
  ///
  /// @throws SqlError 22023 for an invalid value; 0A000 if the index is unique
  public static boolean of(TableStatement.CreateIndex create) {
    Option option = enabled(create.parameters());
    if (option != null && create.unique()) {
      throw refusal("a unique index", option);
    }
    return option != null;
  }

  /// @throws SqlError 0A000 if the index of a constraint is declared local
  public static void refuseForConstraint(Constraint.IndexParameters parameters) {
    Option option = enabled(parameters);
    if (option != null) {
      throw refusal("the index of a constraint", option);
    }
  }

  private static SqlError refusal(String what, Option option) {
    return new SqlError(
            SqlState.FEATURE_NOT_SUPPORTED, what + " cannot be declared local", option.at())
        .withDetail("Conflicting rows could be on different shards.")
        .withHint(
            "Remove the parameter. A unique index that contains the shard key is local without it.");
  }

  private static @Nullable Option enabled(Constraint.IndexParameters parameters) {
    List<Option> given = Lists.filter(parameters.options(), LocalOption::is);
    if (given.size() > 1) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "parameter \"local\" specified more than once",
          given.get(1).at());
    }
    return !given.isEmpty() && isTrue(given.getFirst()) ? given.getFirst() : null;
  }

  private static boolean isTrue(Option option) {
    String text = OptionText.of(option);
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true", "t", "on", "yes", "y", "1" -> true;
      case "false", "f", "off", "no", "n", "0" -> false;
      default ->
          throw new SqlError(
              SqlState.INVALID_PARAMETER_VALUE,
              "invalid value for boolean option \"local\": " + text,
              option.at());
    };
  }
}
