package io.halcyon.cli.migrate.schema;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.cli.sql.ScriptStatements;
import io.halcyon.core.runtime.Lists;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the source's schema with the user's `pg_dump`.
///
/// @param program its path, or its name on the `PATH`
public record PgDump(String program) {
  private static final Pattern VERSION = Pattern.compile("\\(PostgreSQL\\) (\\d+)");
  private static final Pattern HEADER =
      Pattern.compile("-- Name: (.*); Type: ([A-Z ]+); Schema: (.*); Owner: .*");
  private static final Pattern ENTRY =
      Pattern.compile("-- TOC entry (\\d+) \\(class (\\d+) OID (\\d+)\\)");
  private static final Pattern DEPENDENCIES = Pattern.compile("-- Dependencies: (\\d+).*");
  private static final Pattern OMITTED = Pattern.compile("SET default_.*");
  private static final Pattern PRIVILEGES =
      Pattern.compile(
          "(?:ALTER DEFAULT PRIVILEGES (?:\"[^\"]*\"|[^\"])*? )?(?:GRANT|REVOKE) ([A-Z,]+) ON ");

  /// Returns the objects in an order in which they can be created.
  ///
  /// @param excluded labels; a table among them is left out with its partitions, indexes and
  ///   constraints
  /// @throws MigrationException if the program is missing or too old, or fails
  List<SchemaObject> read(Database source, Set<String> excluded) {
    requireVersion(source.row("show server_version_num").number(0) / 10_000);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--schema-only",
                "--verbose",
                "--no-password",
                "--no-publications",
                "--no-subscriptions",
                "--no-tablespaces",
                "--no-security-labels",
                "--encoding=UTF8",
                "--lock-wait-timeout=60s",
                "--exclude-schema=" + Sql.STATE_SCHEMA,
                "--dbname=" + source.address().withPassword("").connectionString()));
    source
        .texts(
            "select nspname from pg_namespace where nspname = any (%s)"
                .formatted(Sql.array(excluded)))
        .forEach(schema -> arguments.add("--exclude-schema=" + Sql.name(schema)));
    Set<String> relations = new HashSet<>(excluded);
    relations.addAll(Table.excludedLabels(source, excluded));
    source
        .query(
            """
            select n.nspname, c.relname from pg_class c join pg_namespace n on n.oid = c.relnamespace
            where n.nspname || '.' || c.relname = any (%s)
            """
                .formatted(Sql.array(relations)))
        .forEach(row -> arguments.add("--exclude-table=" + Sql.name(row.text(0), row.text(1))));
    // The dump's literals must mean the same in the session that runs them.
    try {
      return parse(
          new ClientProgram(program)
              .run(arguments, source.address(), "-c standard_conforming_strings=on"));
    } catch (IOException e) {
      throw new MigrationException("cannot run %s: %s".formatted(program, e.getMessage()), e);
    }
  }

  private void requireVersion(long serverMajor) {
    String remedy =
        "install the client programs of PostgreSQL %d or later, or name their pg_dump with --pg-dump"
            .formatted(serverMajor);
    Matcher version;
    try {
      version = VERSION.matcher(new ClientProgram(program).version());
    } catch (IOException e) {
      throw new MigrationException("cannot run %s: %s".formatted(program, remedy), e);
    }
    if (!version.find()) {
      throw new MigrationException("%s is not pg_dump: %s".formatted(program, remedy));
    }
    if (Long.parseLong(version.group(1)) < serverMajor) {
      throw new MigrationException(
          "%s is of PostgreSQL %s, which is older than the source: %s"
              .formatted(program, version.group(1), remedy));
    }
  }

  /// Groups a plain dump's statements by the comments that name their objects. The dump's `SET`s
  /// are left out, because the session that runs the statements has its own.
  static List<SchemaObject> parse(String dump) {
    List<SchemaObject> objects = new ArrayList<>();
    Map<String, String> addresses = new HashMap<>();
    String address = "";
    for (ScriptStatements.Commented statement : ScriptStatements.of(dump)) {
      for (String comment : statement.comments()) {
        Matcher entry = ENTRY.matcher(comment);
        Matcher dependencies = DEPENDENCIES.matcher(comment);
        Matcher header = HEADER.matcher(comment);
        if (entry.matches()) {
          address = entry.group(2).equals("0") ? "" : entry.group(2) + "/" + entry.group(3);
          addresses.put(entry.group(1), address);
        } else if (dependencies.matches() && address.isEmpty()) {
          address = addresses.getOrDefault(dependencies.group(1), "");
        } else if (header.matches()) {
          String schema = header.group(3).equals("-") ? "" : header.group(3);
          objects.add(
              new SchemaObject(
                  header.group(2), schema, header.group(1), address, new ArrayList<>()));
        }
      }
      if (!objects.isEmpty() && !OMITTED.matcher(statement.sql()).matches()) {
        withoutMaintain(statement.sql()).ifPresent(objects.getLast().statements()::add);
      }
    }
    objects.removeIf(object -> object.statements().isEmpty());
    return objects;
  }

  /// Removes the privilege that PostgreSQL has had since version 17, and Halcyon lacks.
  private static Optional<String> withoutMaintain(String sql) {
    Matcher list = PRIVILEGES.matcher(sql);
    if (!list.lookingAt()) {
      return Optional.of(sql);
    }
    List<String> others =
        Lists.filter(List.of(list.group(1).split(",")), p -> !p.equals("MAINTAIN"));
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(
            sql.substring(0, list.start(1))
                + String.join(",", others)
                + sql.substring(list.end(1)));
  }
}
