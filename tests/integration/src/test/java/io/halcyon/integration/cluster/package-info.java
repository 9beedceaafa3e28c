/// Membership, placement, splits and token moves.
@NullMarked
package io.halcyon.integration.cluster;

import org.jspecify.annotations.NullMarked;
