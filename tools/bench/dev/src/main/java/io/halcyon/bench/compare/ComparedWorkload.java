package io.halcyon.bench.compare;

import java.util.List;

/// One kind of operation whose cost is compared.
sealed interface ComparedWorkload {
  List<String> BUILT_IN =
      List.of("put", "get", "point", "index", "update", "increment", "insert", "transfer", "scan");

  /// A few scans occupy all cores, and more would only queue.
  int SCAN_CLIENTS_MAX = 2;

  String name();

  int clients();

  /// @param name a workload of `bench kv`
  record KeyValue(String name, int clients) implements ComparedWorkload {}

  record Sql(String name, int clients, SqlScript script) implements ComparedWorkload {}

  /// @throws IllegalArgumentException if the name is not in {@link #BUILT_IN}
  static ComparedWorkload builtIn(String name, int clients) {
    if (!BUILT_IN.contains(name)) {
      throw new IllegalArgumentException(
          "unknown workload " + name + "; known are " + String.join(", ", BUILT_IN));
    }
    return switch (name) {
      case "put", "get" -> new KeyValue(name, clients);
      case "scan" -> new Sql(name, Math.min(clients, SCAN_CLIENTS_MAX), SqlScript.builtIn(name));
      default -> new Sql(name, clients, SqlScript.builtIn(name));
    };
  }
}
