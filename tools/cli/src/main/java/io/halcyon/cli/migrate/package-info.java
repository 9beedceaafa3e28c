/// The commands that move a running PostgreSQL database to Halcyon and back. They drive both sides
/// by SQL, and keep their state in the two databases. Start at `MigrateCommand`.
@NullMarked
package io.halcyon.cli.migrate;

import org.jspecify.annotations.NullMarked;
