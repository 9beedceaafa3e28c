package io.halcyon.clients.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.clients.ClusterOfSuites;
import io.halcyon.clients.Command;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;

/// A database that client programs find through their environment.
record ClientDatabase(ClusterOfSuites cluster, String name) {
  /// Creates an empty database, for a program that examines all schemas.
  static ClientDatabase create(ClusterOfSuites cluster, String name) throws SQLException {
    try (Connection connection = cluster.connect("public", "");
        Statement statement = connection.createStatement()) {
      statement.execute("drop database if exists \"" + name + "\"");
      statement.execute("create database \"" + name + "\"");
    }
    return new ClientDatabase(cluster, name);
  }

  /// Runs a program, which must succeed, and returns its output.
  String run(Path directory, String... command) {
    String url =
        "postgresql://%s@%s:%s/%s".formatted(cluster.user(), cluster.host(), cluster.port(), name);
    Map<String, String> environment =
        Map.of(
            "PGHOST",
            cluster.host(),
            "PGPORT",
            cluster.port(),
            "PGUSER",
            cluster.user(),
            "PGDATABASE",
            name,
            "DATABASE_URL",
            url,
            "PYTHONDONTWRITEBYTECODE",
            "1");
    Command.Result result = Command.run(directory, environment, List.of(command));
    assertThat(result.code()).as("%s says: %s", List.of(command), result.output()).isZero();
    result
        .output()
        .lines()
        .filter(line -> line.startsWith("covered:"))
        .forEach(System.out::println);
    return result.output();
  }
}
