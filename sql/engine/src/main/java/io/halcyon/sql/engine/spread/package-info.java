/// Spreads colocated tables that have grown large or hot (docs/internals/colocation.md). It decides
/// and starts jobs; `sql.engine.schemachange` carries them out. Start at [SpreadPolicy].
@NullMarked
package io.halcyon.sql.engine.spread;

import org.jspecify.annotations.NullMarked;
