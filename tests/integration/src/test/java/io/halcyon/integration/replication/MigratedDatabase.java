package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.cli.migrate.database.Address;
import io.halcyon.cli.migrate.database.Addresses;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.replication.StepListener;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// A database of one name on both sides of a migration.
///
/// @param target the `host:port` of Halcyon's PostgreSQL protocol
record MigratedDatabase(PrivatePostgres postgres, String target, String name) {
  static final StepListener SILENT =
      new StepListener() {
        @Override
        public void step(String description) {}

        @Override
        public void rows(long count, double fraction) {}
      };

  MigratedDatabase create(String schema) {
    postgres.execute("postgres", "create database " + name);
    postgres.execute(name, schema);
    return this;
  }

  private int port(Side side) {
    return side == Side.SOURCE ? postgres.port() : Integer.parseInt(target.replaceFirst(".*:", ""));
  }

  private String uri(Side side, int port) {
    return "postgresql://%s@127.0.0.1:%d/%s?sslmode=disable"
        .formatted(side == Side.SOURCE ? "postgres" : "halcyon", port, name);
  }

  String uri(Side side) {
    return uri(side, port(side));
  }

  Address address(Side side) {
    return Address.parse(side, uri(side));
  }

  Addresses addresses() {
    return new Addresses(
        address(Side.SOURCE), address(Side.TARGET), address(Side.SOURCE), address(Side.TARGET));
  }

  /// Only the command's connections pass through the proxy.
  Addresses addresses(CrashingProxy proxy) throws IOException {
    return new Addresses(
        Address.parse(Side.SOURCE, uri(Side.SOURCE, proxy.forward(port(Side.SOURCE)))),
        Address.parse(Side.TARGET, uri(Side.TARGET, proxy.forward(port(Side.TARGET)))),
        address(Side.SOURCE),
        address(Side.TARGET));
  }

  void execute(Side side, String sql) {
    try (Database database = Database.open(address(side))) {
      database.execute(sql);
    }
  }

  List<String> query(Side side, String sql) {
    try (Database database = Database.open(address(side))) {
      return database.texts(sql);
    }
  }

  /// Runs `halcyon migrate`, with this database for each side that the arguments do not name.
  Run migrate(String... arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    for (Side side : Side.values()) {
      if (!words.contains("--" + side.key())) {
        words.addAll(List.of("--" + side.key(), uri(side)));
      }
    }
    if (arguments[0].equals("start")) {
      words.addAll(List.of("--pg-dump", postgres.program("pg_dump").toString()));
    }
    return MigrateCommands.run(words);
  }

  String succeed(String... arguments) {
    Run run = migrate(arguments);
    assertThat(run.code()).as("%s", run).isZero();
    return run.out();
  }

  /// Returns all that a command has printed, which must exit with 1.
  String refuse(String... arguments) {
    Run run = migrate(arguments);
    assertThat(run.code()).as("%s", run).isEqualTo(1);
    return run.out() + run.err();
  }
}
