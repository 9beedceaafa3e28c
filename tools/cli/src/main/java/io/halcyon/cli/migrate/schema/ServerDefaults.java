package io.halcyon.cli.migrate.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.MigrationException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The settings of the source's server that change what an application sees, whether they come from
/// its files, its command line or its environment.
///
/// They are read with `psql`, because the JDBC driver overrides the time zone and the date style
/// when it connects, and PostgreSQL then shows the server's nowhere.
///
/// @param values those that Halcyon's database must set
/// @param hidden those that the migration's role overrides, and the database does not
public record ServerDefaults(Map<String, String> values, List<String> hidden) {
  private static final Set<String> CHANGING_VALUES =
      Set.of(
          "TimeZone",
          "DateStyle",
          "IntervalStyle",
          "timezone_abbreviations",
          "default_text_search_config",
          "bytea_output",
          "extra_float_digits",
          "lc_monetary",
          "lc_numeric",
          "lc_time",
          "array_nulls",
          "transform_null_equals",
          "standard_conforming_strings",
          "xmlbinary",
          "xmloption");

  private static final Set<String> OTHERS =
      Set.of(
          "default_transaction_isolation",
          "search_path",
          "statement_timeout",
          "lock_timeout",
          "idle_in_transaction_session_timeout");

  /// Halcyon's defaults for these are not PostgreSQL's.
  private static final Set<String> ALWAYS =
      Set.of("default_transaction_isolation", "TimeZone", "default_text_search_config");

  private static final String OF_DATABASE =
      """
      select split_part(unnest(setconfig), '=', 1) from pg_db_role_setting
      where setrole = 0
        and setdatabase in (0, (select oid from pg_database where datname = current_database()))
      """;

  /// Returns whether a setting decides how values are read, computed or printed.
  public static boolean changesValues(String name) {
    return CHANGING_VALUES.contains(name);
  }

  /// @param pgDump has `psql` beside it, unless that is on the `PATH`
  public static ServerDefaults read(Database source, PgDump pgDump) {
    List<String> names = new ArrayList<>(CHANGING_VALUES);
    names.addAll(OTHERS);
    // The database's search path applies to this session, so every name has its schema.
    String query =
        """
        select name, source, pg_catalog.encode(pg_catalog.convert_to(setting, 'UTF8'), 'hex'),
          setting operator(pg_catalog.=) boot_val
        from pg_catalog.pg_settings where name operator(pg_catalog.=) any ('{%s}'::pg_catalog.text[])
        """
            .formatted(String.join(",", names));
    List<String> ofDatabase = source.texts(OF_DATABASE);
    ServerDefaults defaults = new ServerDefaults(new TreeMap<>(), new ArrayList<>());
    for (String line : psql(source, pgDump, query).lines().toList()) {
      String[] row = line.split("\\|", -1);
      if (ofDatabase.contains(row[0])) {
        continue;
      }
      if (row[1].endsWith("user")) {
        defaults.hidden.add(row[0]);
      } else if (ALWAYS.contains(row[0]) || !row[3].equals("t")) {
        defaults.values.put(row[0], new String(HexFormat.of().parseHex(row[2]), UTF_8));
      }
    }
    return defaults;
  }

  private static String psql(Database source, PgDump pgDump, String query) {
    List<String> arguments =
        List.of(
            "--no-psqlrc",
            "--no-password",
            "--no-align",
            "--tuples-only",
            "--command=" + query,
            "--dbname=" + source.address().withPassword("").connectionString());
    Path beside = Path.of(pgDump.program()).resolveSibling("psql");
    String program = beside.toFile().canExecute() ? beside.toString() : "psql";
    try {
      return new ClientProgram(program).run(arguments, source.address(), "");
    } catch (IOException e) {
      throw new MigrationException(
          "cannot run psql: install PostgreSQL's client programs, with psql beside pg_dump or on the PATH",
          e);
    }
  }
}
