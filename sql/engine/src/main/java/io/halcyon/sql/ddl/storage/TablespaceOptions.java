package io.halcyon.sql.ddl.storage;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.catalog.PlacementOptions;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.error.SqlError;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Reads the options of `CREATE TABLESPACE` and `ALTER TABLESPACE`. Stateless.
final class TablespaceOptions {
  private static final int VALUE_LENGTH_MAX = 1_024;

  private TablespaceOptions() {}

  /// Returns the old options with the written ones set or reset.
  static PlacementOptions apply(PlacementOptions old, List<Option> written, boolean reset) {
    Map<String, String> labels = old.labels();
    String leaderZone = old.leaderZone();
    Set<String> seen = new HashSet<>();
    for (Option option : written) {
      if (option.namespace() != null || !option.name().matches("labels|leader_zone")) {
        throw invalid(option, "is not recognized")
            .withHint("A tablespace takes labels and leader_zone.");
      }
      if (!seen.add(option.name())) {
        throw invalid(option, "is specified more than once");
      }
      if (reset != (option.value() == null)) {
        throw invalid(option, reset ? "takes no value in RESET" : "needs a value");
      }
      if (option.name().equals("labels")) {
        labels = reset ? Map.of() : labels(option);
      } else {
        leaderZone = reset ? "" : text(option);
      }
    }
    return new PlacementOptions(labels, leaderZone);
  }

  private static Map<String, String> labels(Option option) {
    Map<String, String> labels = new HashMap<>();
    for (String label : text(option).split(",", -1)) {
      String[] pair = label.split("=", -1);
      if (pair.length != 2 || pair[0].isBlank() || pair[1].isBlank()) {
        throw invalid(option, "has the malformed label \"%s\"".formatted(label))
            .withHint("Write labels as 'region=eu,disk=ssd'.");
      }
      if (labels.put(pair[0].strip(), pair[1].strip()) != null) {
        throw invalid(option, "has label \"%s\" twice".formatted(pair[0].strip()));
      }
    }
    return labels;
  }

  private static String text(Option option) {
    String text = OptionText.of(option).strip();
    if (text.isEmpty()
        || text.length() > VALUE_LENGTH_MAX
        || text.chars().anyMatch(Character::isISOControl)) {
      throw invalid(option, "must have 1 to %d printable characters".formatted(VALUE_LENGTH_MAX));
    }
    return text;
  }

  private static SqlError invalid(Option option, String problem) {
    return new SqlError(
        SqlState.INVALID_PARAMETER_VALUE,
        "parameter \"%s\" %s".formatted(option.name(), problem),
        option.at());
  }
}
