/// Drives an erasure over SQL, all shards and all nodes (docs/internals/erasure.md). It knows no
/// transport. Start at {@link io.halcyon.router.erasure.Erasure}.
@NullMarked
package io.halcyon.router.erasure;

import org.jspecify.annotations.NullMarked;
