/// Identifies this build, the cluster versions that it supports, and the progress of a rolling
/// upgrade.
@NullMarked
package io.halcyon.rpc.version;

import org.jspecify.annotations.NullMarked;
