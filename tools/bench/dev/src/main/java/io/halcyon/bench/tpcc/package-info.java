/// A workload derived from the TPC-C specification, revision 5.11, whose clauses the comments name.
/// It runs the same SQL over JDBC on Halcyon and PostgreSQL. Start reading at `TpccCommand`.
@NullMarked
package io.halcyon.bench.tpcc;

import org.jspecify.annotations.NullMarked;
