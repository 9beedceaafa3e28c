/// The versions of a transaction's own writes, by the command that issued each (docs/adr/0072).
@NullMarked
package io.halcyon.core.command;

import org.jspecify.annotations.NullMarked;
