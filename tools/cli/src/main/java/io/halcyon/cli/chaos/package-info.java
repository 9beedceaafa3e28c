/// `halcyon chaos`: starts a temporary cluster, injects the faults of {@link io.halcyon.chaos}, and
/// reports the results. Start at {@link io.halcyon.cli.chaos.ChaosCommand}.
@NullMarked
package io.halcyon.cli.chaos;

import org.jspecify.annotations.NullMarked;
