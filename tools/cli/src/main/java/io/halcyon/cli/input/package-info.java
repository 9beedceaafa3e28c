/// How commands read users' text: encodings, byte-order marks, line numbers, quoted words and the
/// process's arguments. Knows no file format and no command. Start reading at TextInput.
@NullMarked
package io.halcyon.cli.input;

import org.jspecify.annotations.NullMarked;
