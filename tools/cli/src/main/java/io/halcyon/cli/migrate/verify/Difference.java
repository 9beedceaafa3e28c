package io.halcyon.cli.migrate.verify;

/// A row that differs between the sides.
///
/// @param row its key, such as `(id)=(7)`
public record Difference(String table, String row, String problem) {}
