/// Finds the obstacles to a migration without changing either side. Start at `MigrationCheck`.
@NullMarked
package io.halcyon.cli.migrate.check;

import org.jspecify.annotations.NullMarked;
