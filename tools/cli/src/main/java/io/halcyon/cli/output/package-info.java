/// Command output: tables, JSON, progress and failures. The package does not depend on any command.
@NullMarked
package io.halcyon.cli.output;

import org.jspecify.annotations.NullMarked;
