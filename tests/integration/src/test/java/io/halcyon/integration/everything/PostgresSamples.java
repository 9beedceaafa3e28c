package io.halcyon.integration.everything;

import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Adapts the {@link SampleDatabase} to what a version of PostgreSQL has. The maps have regular
/// expressions for parts of statements, with their replacements.
record PostgresSamples(int version) {
  /// None has `DISTRIBUTE BY`, or pgvector installed, or an equality for a domain over an enum. A
  /// role keeps its name in a migration, and not its OID.
  private static final Map<String, String> IN_ALL =
      Map.of(
          "CREATE EXTENSION IF NOT EXISTS \"vector\".*|^.* USING hnsw .*|^.* ORDER BY embedding .*",
              "",
          "embedding vector\\(2\\)", "embedding text",
          " DISTRIBUTE BY \\(account\\)", "",
          " d_mood = ", " d_mood::objects.mood = ",
          "'10'::\"regrole\"", "'postgres'::regrole");

  /// The build of `.ci/run` has no ICU either.
  private static final Map<String, String> IN_13 =
      Map.of(
          "\\(provider = icu, .*", "(locale = 'C')",
          ", multirange_type_name = objects.mood_set| NULLS NOT DISTINCT| WITH \\(security_invoker\\)",
              "",
          "^.*span_multirange.*|^.* FOR TABLES IN SCHEMA .*| \\(id, mood\\) WHERE \\(id > 1\\)", "",
          "RETURN a \\+ b", "LANGUAGE sql AS 'SELECT a + b'",
          " rngmultitypid::regtype,|, colliculocale", "");

  SampleDatabase database() {
    Pattern missing = Pattern.compile(version == 13 ? "vector|.*multirange|mood_set" : "vector");
    return SampleDatabase.of(
        ObjectSamples.all("host=127.0.0.1 port=1"),
        Lists.filter(TypeSamples.all(), type -> !missing.matcher(type.name()).matches()));
  }

  /// Returns a session that edits the statements of the samples and of each {@link Aspect}.
  ///
  /// @param postgres whether it is PostgreSQL's, and not Halcyon's
  Sql adapt(Sql sql, boolean postgres) {
    List<Map.Entry<String, String>> edits = new ArrayList<>(IN_ALL.entrySet());
    if (version == 13) {
      edits.addAll(IN_13.entrySet());
    } else if (version >= 17 && postgres) {
      edits.add(Map.entry("colliculocale", "colllocale"));
    }
    return text -> {
      String edited = text;
      for (Map.Entry<String, String> edit : edits) {
        edited = edited.replaceAll(edit.getKey(), edit.getValue());
      }
      return edited.isBlank() ? List.of() : sql.run(edited);
    };
  }
}
