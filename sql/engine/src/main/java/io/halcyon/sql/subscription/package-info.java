/// What a subscription reads: its connection string, the interface to its source, which the router
/// implements, and the messages of `pgoutput`. Knows neither the network nor the local tables.
/// Start with `Source`.
@NullMarked
package io.halcyon.sql.subscription;

import org.jspecify.annotations.NullMarked;
