/// Keeps old versions for reads that take longer than the gc window (docs/adr/0065). Readers tell
/// {@link io.halcyon.router.history.OldReads} where they are; one thread tells the cluster.
@NullMarked
package io.halcyon.router.history;

import org.jspecify.annotations.NullMarked;
