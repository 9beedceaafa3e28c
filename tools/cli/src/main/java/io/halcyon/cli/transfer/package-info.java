/// Import and export of JSON and CSV, with bounded memory. The package depends on the client, but
/// not on the commands.
@NullMarked
package io.halcyon.cli.transfer;

import org.jspecify.annotations.NullMarked;
