/// Seeded interleavings of real SQL on a [io.halcyon.cluster.TestCluster]. Start reading at
/// [io.halcyon.cluster.interleaving.Run].
///
/// A run uses its own copy of Halcyon's classes ([io.halcyon.cluster.interleaving.PatchedClasses]),
/// whose waits, threads and randomness belong to the run. If a session blocks in a place that
/// [io.halcyon.cluster.interleaving.Hooks] does not list, the run fails with that thread's stack.
@NullMarked
package io.halcyon.cluster.interleaving;

import org.jspecify.annotations.NullMarked;
