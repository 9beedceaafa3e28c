/// Text input for commands: encodings, byte-order marks, line numbers, quoted words and process
/// arguments. The package does not depend on any file format or command. Start reading at
/// TextInput.
@NullMarked
package io.halcyon.cli.input;

import org.jspecify.annotations.NullMarked;
