/// The built-in functions, operators and casts, and overload resolution: PostgreSQL's catalogs and
/// its type conversion rules (chapter 10 of its manual). It knows signatures, but neither
/// implementations (`kernel`) nor syntax trees (`bind`).
///
/// Objects are identified by PostgreSQL's OIDs, which never change and are sent to shard leaders.
/// Start with `Functions` and `CandidateChoice`.
@NullMarked
package io.halcyon.sql.function;

import org.jspecify.annotations.NullMarked;
