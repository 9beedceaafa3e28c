/// The web console on the router's HTTP ports. Topology and load are public, like `/metrics`.
/// Statements, names, keys and controls require administrative privileges.
///
/// Start reading at {@link io.halcyon.router.console.Console}.
@NullMarked
package io.halcyon.router.console;

import org.jspecify.annotations.NullMarked;
