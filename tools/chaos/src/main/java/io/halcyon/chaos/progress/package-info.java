/// Checks that work which can succeed does succeed. `UncontendedSessions` runs transactions that
/// have no contention, `AbortCheck` requires an explanation for each that fails, and
/// `RecoveryCheck` requires that their throughput returns after faults. It knows only when faults
/// occurred and what they can explain. Start reading at `ProgressMonitor`.
@NullMarked
package io.halcyon.chaos.progress;

import org.jspecify.annotations.NullMarked;
