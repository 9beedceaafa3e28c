/// The Admin service of a cluster under test, in terms of the driver's servers.
@NullMarked
package io.halcyon.chaos.cluster.rpc;

import org.jspecify.annotations.NullMarked;
