/// A complete chaos run: cluster, workloads and faults, the verdict, and the saved files. Start
/// reading at `ChaosRun`.
@NullMarked
package io.halcyon.chaos.run;

import org.jspecify.annotations.NullMarked;
