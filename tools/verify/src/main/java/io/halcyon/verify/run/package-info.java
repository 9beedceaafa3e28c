/// Runs workloads against a database while faults are injected, and saves the results: counts,
/// histories, verdicts and the report. Start at {@link io.halcyon.verify.run.Runner}.
@NullMarked
package io.halcyon.verify.run;

import org.jspecify.annotations.NullMarked;
