/// The `halcyon admin` commands, for operators. They use gRPC only through the `rpc` subpackage.
@NullMarked
package io.halcyon.cli.admin;

import org.jspecify.annotations.NullMarked;
