/// Connections to the two sides of a migration, and the tables that they replicate. It knows
/// nothing of a migration's steps. Start at `Database`.
@NullMarked
package io.halcyon.cli.migrate.database;

import org.jspecify.annotations.NullMarked;
