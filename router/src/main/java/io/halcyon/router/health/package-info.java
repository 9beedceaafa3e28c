/// The health checks behind both `halcyon doctor` and the console. It knows no transport. Start at
/// {@link io.halcyon.router.health.HealthChecks}.
@NullMarked
package io.halcyon.router.health;

import org.jspecify.annotations.NullMarked;
