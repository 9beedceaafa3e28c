/// Checks of deploy/k8s: the chart as Helm renders it, and the processes as its pods would run
/// them.
@NullMarked
package io.halcyon.chaos.kubernetes;

import org.jspecify.annotations.NullMarked;
