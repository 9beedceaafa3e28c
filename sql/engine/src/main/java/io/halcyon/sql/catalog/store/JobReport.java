package io.halcyon.sql.catalog.store;

import org.jspecify.annotations.Nullable;

/// A job as users are told of it.
///
/// @param run how far it is; null when it has ended
public record JobReport(Job job, @Nullable JobRun run) {}
