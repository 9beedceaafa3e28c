/// Runs servers as processes of this machine, for `halcyon cluster`, the chaos runs and the
/// benchmarks. It knows no cluster and no faults: the callers choose the addresses, the JVM's
/// tuning and when to start or stop.
///
/// A command line is a [io.halcyon.chaos.launcher.JvmCommand] with
/// [io.halcyon.chaos.launcher.ServerArguments]. [io.halcyon.chaos.launcher.Processes] starts,
/// signals and stops it, and [io.halcyon.chaos.launcher.HttpProbe] checks its readiness.
@NullMarked
package io.halcyon.chaos.launcher;

import org.jspecify.annotations.NullMarked;
