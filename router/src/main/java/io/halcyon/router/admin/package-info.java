/// Administration: combines the nodes' reports and routes each command to the node that can execute
/// it. Plain blocking code for virtual threads; no gRPC.
@NullMarked
package io.halcyon.router.admin;

import org.jspecify.annotations.NullMarked;
