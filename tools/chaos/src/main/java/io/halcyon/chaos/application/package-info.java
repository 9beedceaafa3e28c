/// Runs the user's commands against the cluster of a chaos run, records their output, and leaves
/// none of their processes behind. It knows the routers' addresses, but no faults. Start reading at
/// `ApplicationRun`.
@NullMarked
package io.halcyon.chaos.application;

import org.jspecify.annotations.NullMarked;
