/// What makes a server process suffer from its machine: a wrong clock, a slow disk, writes that a
/// loss of power undoes; or lack one of its safeguards, so that it is seen whether a run notices.
///
/// Servers have no switches for that. `ServerAgent` is a Java agent that changes their classes
/// while they are loaded, in processes that a test has started with it and nowhere else. Start
/// reading at `Machine`, which is the test's side.
@NullMarked
package io.halcyon.chaos.agent;

import org.jspecify.annotations.NullMarked;
