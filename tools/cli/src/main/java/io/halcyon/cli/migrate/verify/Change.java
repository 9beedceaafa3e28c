package io.halcyon.cli.migrate.verify;

import org.jspecify.annotations.Nullable;

/// A change to one key after the publisher's snapshot.
///
/// @param row the new row's digests; null for a deletion
/// @param applied whether the subscriber's snapshot must contain it
/// @param name the row's name; empty unless `applied`
record Change(long @Nullable [] row, boolean applied, String name) {}
