/// Injects machine faults into a server process: a wrong clock, a slow disk, or writes lost in a
/// power failure. It can also disable one of the server's safeguards, to show that a run detects
/// the defect.
///
/// Servers have no switches for this. `ServerAgent` is a Java agent that patches their classes at
/// load time, only in processes that a test starts with it. Start reading at `Machine`, which is
/// the test's side.
@NullMarked
package io.halcyon.chaos.agent;

import org.jspecify.annotations.NullMarked;
