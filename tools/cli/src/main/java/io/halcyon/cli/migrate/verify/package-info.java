/// Compares the rows of both sides while one of them takes writes. Start at `Verification`.
@NullMarked
package io.halcyon.cli.migrate.verify;

import org.jspecify.annotations.NullMarked;
