/// Connects subscriptions to their sources, with PostgreSQL's JDBC driver, which no other package
/// of a server uses. Knows nothing of the local tables. Start with `PostgresSource`.
@NullMarked
package io.halcyon.router.subscription;

import org.jspecify.annotations.NullMarked;
