/// The options shared by all commands that connect to a cluster: routers, TLS and output format.
@NullMarked
package io.halcyon.cli.connection;

import org.jspecify.annotations.NullMarked;
