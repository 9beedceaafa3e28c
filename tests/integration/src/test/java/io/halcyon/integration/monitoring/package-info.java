/// Metrics, traces and the web console.
@NullMarked
package io.halcyon.integration.monitoring;

import org.jspecify.annotations.NullMarked;
