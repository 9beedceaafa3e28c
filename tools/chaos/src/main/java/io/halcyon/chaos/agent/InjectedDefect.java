package io.halcyon.chaos.agent;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// A safeguard that the agent can disable in a server.
public enum InjectedDefect {
  REFRESH("refresh", "transactions commit later than they read, whatever changed in between"),
  FLOOR("floor", "answers do not wait until every node's clock has passed them"),
  FSYNC("fsync", "logs are not forced to disk before they are acknowledged"),
  TERM("term", "entries of an earlier term are appended and applied"),
  INVALIDATION("invalidation", "the scan cache keeps rows that have changed"),
  LEASES("leases", "DDL and writes of cached tables do not wait for catalog leases"),
  PACE("pace", "nodes that have become slow go on leading shards");

  private final String title;
  private final String description;

  InjectedDefect(String title, String description) {
    this.title = title;
    this.description = description;
  }

  /// Returns the name that users type.
  public String title() {
    return title;
  }

  /// Returns a description of the defect's effect.
  public String description() {
    return description;
  }

  public static Optional<InjectedDefect> named(String name) {
    return Arrays.stream(values()).filter(each -> each.title.equals(name)).findFirst();
  }

  public static List<String> titles() {
    return Arrays.stream(values()).map(InjectedDefect::title).toList();
  }
}
