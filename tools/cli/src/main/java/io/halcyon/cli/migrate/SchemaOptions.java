package io.halcyon.cli.migrate;

import io.halcyon.cli.migrate.schema.PgDump;
import io.halcyon.cli.migrate.schema.SchemaChoices;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Option;

/// A picocli mixin with the choices about the schema's copy.
final class SchemaOptions {
  @Option(
      names = "--exclude",
      paramLabel = "NAME",
      description = "Leave out a schema or an object, named as check prints it. May be repeated.")
  private List<String> excluded = new ArrayList<>();

  @Option(
      names = "--shard-key",
      paramLabel = "TABLE=COLUMNS",
      description =
          "Distribute a table by these columns of its primary key, as in"
              + " public.readings=tenant,sensor. May be repeated.")
  private Map<String, String> shardKeys = new LinkedHashMap<>();

  @Option(
      names = "--pg-dump",
      paramLabel = "PROGRAM",
      defaultValue = "pg_dump",
      description = "A pg_dump that is at least as new as the source (${DEFAULT-VALUE}).")
  private String pgDump = "pg_dump";

  SchemaChoices choices() {
    Map<String, List<String>> columns = new LinkedHashMap<>();
    shardKeys.forEach((table, names) -> columns.put(table, List.of(names.split(" *, *"))));
    return new SchemaChoices(new PgDump(pgDump), Set.copyOf(excluded), columns);
  }
}
