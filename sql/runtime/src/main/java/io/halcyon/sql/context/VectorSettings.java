package io.halcyon.sql.context;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// pgvector's settings (docs/develop/vector-search.md). Stateless.
public final class VectorSettings {
  /// A positive integer setting.
  public record Count(String name, int usual, int max) {
    public int in(SessionContext session) {
      String text = session.services().settings().find(name);
      // Earlier releases stored any text under these names, for roles and databases.
      return text != null && allows(text) ? Integer.parseInt(text) : usual;
    }

    private boolean allows(String text) {
      long value = DIGITS.matcher(text).matches() ? Long.parseLong(text) : 0;
      return value >= 1 && value <= max;
    }
  }

  public static final Count PROBES = new Count("ivfflat.probes", 1, 32_768);
  public static final Count MAX_PROBES = new Count("ivfflat.max_probes", 32_768, 32_768);
  public static final Count EF_SEARCH = new Count("hnsw.ef_search", 40, 1_000);
  public static final Count MAX_SCAN_TUPLES =
      new Count("hnsw.max_scan_tuples", 20_000, Integer.MAX_VALUE);

  private static final List<Count> COUNTS = List.of(PROBES, MAX_PROBES, EF_SEARCH, MAX_SCAN_TUPLES);
  private static final Pattern DIGITS = Pattern.compile("[0-9]{1,10}");

  private VectorSettings() {}

  /// Returns false if the session requests exact searches.
  public static boolean usesIndexes(SessionContext session) {
    return !"off".equals(session.services().settings().find("enable_indexscan"));
  }

  public static Map<String, String> defaults() {
    Map<String, String> defaults =
        new HashMap<>(
            Map.of(
                "hnsw.iterative_scan",
                "off",
                "ivfflat.iterative_scan",
                "off",
                "hnsw.scan_mem_multiplier",
                "1"));
    defaults.put("enable_indexscan", "on");
    COUNTS.forEach(each -> defaults.put(each.name(), Integer.toString(each.usual())));
    return defaults;
  }

  /// @throws SqlError 22023 if the setting is a {@link Count} and the value is invalid for it
  public static void requireValid(String name, String text) {
    for (Count count : COUNTS) {
      if (count.name().equals(name) && !count.allows(text)) {
        throw new SqlError(
                SqlState.INVALID_PARAMETER_VALUE,
                "invalid value for parameter \"%s\": \"%s\"".formatted(name, text))
            .withHint("Give a whole number from 1 to %d.".formatted(count.max()));
      }
    }
  }
}
