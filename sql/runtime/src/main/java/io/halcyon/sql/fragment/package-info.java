/// Query fragments that are pushed down to shards, and the encoding of their results. The package
/// is independent of plans and transactions. Start with `Fragment` and `FragmentRun`.
@NullMarked
package io.halcyon.sql.fragment;

import org.jspecify.annotations.NullMarked;
