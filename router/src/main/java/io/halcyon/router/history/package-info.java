/// Keeps old versions for reads that take longer than the gc window
/// (docs/internals/mvcc-storage.md#garbage-collection). Readers tell {@link
/// io.halcyon.router.history.OldReads} where they are; one thread tells the cluster.
@NullMarked
package io.halcyon.router.history;

import org.jspecify.annotations.NullMarked;
