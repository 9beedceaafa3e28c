/// Tokens, their hash function, and the explicit ring of virtual nodes. The package does not know
/// which nodes store a shard.
@NullMarked
package io.halcyon.core.ring;

import org.jspecify.annotations.NullMarked;
