package io.halcyon.client;

/// A notice or warning from a statement.
///
/// @param severity for example `NOTICE` or `WARNING`
public record SqlNotice(String severity, String sqlState, String message) {}
