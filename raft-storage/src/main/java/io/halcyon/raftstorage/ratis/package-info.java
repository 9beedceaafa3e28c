/// Implements {@link io.halcyon.raftstorage.log} with Apache Ratis.
///
/// Owns all code that depends on Ratis: its settings, the server of a process, the state machine,
/// and the translation of its exceptions. Must not interpret entries beyond their evaluated term.
/// Start reading at {@link io.halcyon.raftstorage.ratis.RatisHost}. It builds on `files` (a log on
/// disk), `rpc` (messages between replicas) and `internal` (Ratis's private members), none of which
/// depends on this package.
///
/// Ratis's linearizable reads and leases are not used; docs/internals/raft-and-ratis.md explains
/// why.
@NullMarked
package io.halcyon.raftstorage.ratis;

import org.jspecify.annotations.NullMarked;
