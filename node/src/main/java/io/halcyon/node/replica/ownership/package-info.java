/// Changes which tokens a shard owns (R1), and carries its locks across changes of ownership and
/// leader. Executes the steps of token moves and splits, but does not plan them. Start reading at
/// {@link io.halcyon.node.replica.ownership.TokenOwnership}.
@NullMarked
package io.halcyon.node.replica.ownership;

import org.jspecify.annotations.NullMarked;
