package io.halcyon.sql.lexer;

/// A non-fatal message to the client.
///
/// @param sqlState the SQLSTATE, for instance 42622 for a truncated identifier
public record Notice(String sqlState, String message) {}
