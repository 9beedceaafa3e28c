/// Deterministic simulations of the clock rules C1 to C4, and of single-key operations and
/// transactions under them.
///
/// The package owns the virtual clocks, the seeded scheduler and network, a model of Raft, and a
/// harness that drives the production classes of `txn`. The {@link io.halcyon.simulation.Oracle}
/// checks the invariants after every event. That harness does not use `node`, `router` or `client`;
/// the simulations of placement groups and large clusters drive classes of `node` and `router`
/// directly. Start with {@link io.halcyon.simulation.Simulation}.
@NullMarked
package io.halcyon.simulation;

import org.jspecify.annotations.NullMarked;
