/// The parts of queries that run at the shards, and their results as bytes. Knows no plans or
/// transactions. Start with `Fragment` and `FragmentRun`.
@NullMarked
package io.halcyon.sql.fragment;

import org.jspecify.annotations.NullMarked;
