package io.halcyon.chaos.application;

import io.halcyon.rpc.HostPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The variables that tell a user's command where the cluster is.
///
/// @param routers the gRPC address of each router
/// @param postgres one address in front of their PostgreSQL ports, because many drivers accept only
///   one
/// @param postgresRouters the PostgreSQL address of each router
/// @param directory of the run
public record ClusterEnvironment(
    List<String> routers,
    String postgres,
    List<String> postgresRouters,
    Path directory,
    long seed) {
  /// Inherited, these would send a client to another database, or with another's credentials.
  private static final String CONNECTION_VARIABLES =
      "PG(HOSTADDR|SERVICE|PASSWORD|REQUIRE.*|SSL.*|GSS.*|CHANNELBINDING|TARGETSESSIONATTRS)"
          + "|HALCYON_(USER|PASSWORD|DATABASE|TLS_.*)";

  void applyTo(Map<String, String> variables) {
    variables.keySet().removeIf(name -> name.matches(CONNECTION_VARIABLES));
    HostPort address = HostPort.parse(postgres);
    variables.put("HALCYON_ROUTER", String.join(",", routers));
    variables.put("PGHOST", address.host());
    variables.put("PGPORT", Integer.toString(address.port()));
    variables.put("PGUSER", "halcyon");
    variables.put("PGDATABASE", "halcyon");
    variables.put("DATABASE_URL", "postgresql://halcyon@" + postgres + "/halcyon");
    variables.put("JDBC_URL", "jdbc:postgresql://" + postgres + "/halcyon?user=halcyon");
    // Not HALCYON_*: the `halcyon` command would take these for misspelled settings.
    variables.put("CHAOS_POSTGRES_ROUTERS", String.join(",", postgresRouters));
    variables.put("CHAOS_DIR", directory.toString());
    variables.put("CHAOS_SEED", Long.toString(seed));
    // Python would deliver its lines to a pipe too late for the timeline.
    variables.putIfAbsent("PYTHONUNBUFFERED", "1");
  }
}
