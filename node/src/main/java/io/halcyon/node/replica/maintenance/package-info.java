/// A replica's background work: expiry, resolution of abandoned intents, erasure, and hashes for
/// consistency checks. The node decides when each runs. The classes are independent of each other;
/// {@link io.halcyon.node.replica.maintenance.Expirer} is the simplest.
@NullMarked
package io.halcyon.node.replica.maintenance;

import org.jspecify.annotations.NullMarked;
