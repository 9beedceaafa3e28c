/// Liquibase: change logs, roll back, and a snapshot of a schema.
@NullMarked
package io.halcyon.clients.liquibase;

import org.jspecify.annotations.NullMarked;
