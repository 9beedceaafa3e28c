/// A node's persistent metadata: its ids, its incarnation and the bound of its clock.
@NullMarked
package io.halcyon.node.identity;

import org.jspecify.annotations.NullMarked;
