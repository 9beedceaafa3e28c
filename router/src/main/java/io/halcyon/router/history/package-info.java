/// Protects old MVCC versions for reads that outlast the GC window
/// (docs/internals/mvcc-storage.md#garbage-collection). Readers register their timestamps with
/// {@link io.halcyon.router.history.ProtectedTimestamps}, and one thread publishes the oldest to
/// the cluster.
@NullMarked
package io.halcyon.router.history;

import org.jspecify.annotations.NullMarked;
