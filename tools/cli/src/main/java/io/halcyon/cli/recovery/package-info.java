/// `halcyon recover`: the command around `io.halcyon.node.recovery`, which decides everything.
@NullMarked
package io.halcyon.cli.recovery;

import org.jspecify.annotations.NullMarked;
