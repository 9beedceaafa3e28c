/// A workload derived from TPC-H, over JDBC. The data generator and the query texts come from
/// `io.trino.tpch`. Start with {@link io.halcyon.bench.tpch.TpchCommand}.
@NullMarked
package io.halcyon.bench.tpch;

import org.jspecify.annotations.NullMarked;
