/// Serves gets, scans, SQL fragments and backup pages at leaders and followers, under C1, C2 and
/// C4. Evaluates no write. Start reading at {@link io.halcyon.node.replica.read.ReadDispatcher},
/// then {@link io.halcyon.node.replica.read.Reads}.
@NullMarked
package io.halcyon.node.replica.read;

import org.jspecify.annotations.NullMarked;
