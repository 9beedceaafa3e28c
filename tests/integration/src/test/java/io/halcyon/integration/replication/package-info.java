/// Logical replication between Halcyon and PostgreSQL, in both directions.
@NullMarked
package io.halcyon.integration.replication;

import org.jspecify.annotations.NullMarked;
