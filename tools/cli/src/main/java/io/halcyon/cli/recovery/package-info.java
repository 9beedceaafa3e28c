/// `halcyon recover`: the command-line front end of `io.halcyon.node.recovery`, which contains the
/// recovery logic.
@NullMarked
package io.halcyon.cli.recovery;

import org.jspecify.annotations.NullMarked;
