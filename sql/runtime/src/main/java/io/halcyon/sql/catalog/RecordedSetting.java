package io.halcyon.sql.catalog;

import org.jspecify.annotations.Nullable;

/// The value that a setting had in the session that created an index or a partition key
/// (docs/internals/catalog-and-ddl.md#stored-expressions).
///
/// @param name in lower case
/// @param value null for a custom setting that was undefined
public record RecordedSetting(String name, @Nullable String value) {}
