/// The `halcyon` command-line tool. Start reading at {@link io.halcyon.cli.HalcyonCommand}; each
/// feature has its own package. This module may depend on every other module, and none depends on
/// it.
@NullMarked
package io.halcyon.cli;

import org.jspecify.annotations.NullMarked;
