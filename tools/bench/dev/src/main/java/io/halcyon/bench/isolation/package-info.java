/// Measures how far one slow node or statement delays the rest of a cluster. Each part runs on real
/// processes, which it sees only as a client and an operator do. Start reading at
/// `IsolationCommand`.
@NullMarked
package io.halcyon.bench.isolation;

import org.jspecify.annotations.NullMarked;
