/// The steps of a migration: its stored state, the write fences, the stream and its reversal. Start
/// at `Phase`.
@NullMarked
package io.halcyon.cli.migrate.replication;

import org.jspecify.annotations.NullMarked;
