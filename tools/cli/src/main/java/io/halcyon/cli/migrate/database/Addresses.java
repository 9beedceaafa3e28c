package io.halcyon.cli.migrate.database;

/// The addresses of both sides, for the command and for each other.
///
/// @param sourceFromTarget the source as Halcyon's routers reach it
/// @param targetFromSource the target as the PostgreSQL server reaches it
public record Addresses(
    Address source, Address target, Address sourceFromTarget, Address targetFromSource) {
  public Address of(Side side) {
    return side == Side.SOURCE ? source : target;
  }

  /// Returns the address at which the other side subscribes to this one.
  public Address ofPublisher(Side side) {
    return side == Side.SOURCE ? sourceFromTarget : targetFromSource;
  }
}
