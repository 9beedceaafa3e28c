/// The migration of a PostgreSQL under load, with the command and the servers as processes.
@NullMarked
package io.halcyon.clients.migration;

import org.jspecify.annotations.NullMarked;
