/// Parses and runs key-value transactions entered line by line, and prints their results. The
/// package does not depend on files or shells. Start at {@link io.halcyon.cli.txn.TxnInterpreter}.
@NullMarked
package io.halcyon.cli.txn;

import org.jspecify.annotations.NullMarked;
