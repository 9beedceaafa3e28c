package io.halcyon.sql.catalog.store;

import org.jspecify.annotations.Nullable;

/// A job as it is reported to users.
///
/// @param run the job's progress; null after it has ended
public record JobReport(Job job, @Nullable JobRun run) {}
