/// Clients in other languages, each a script that is given the cluster's address.
@NullMarked
package io.halcyon.clients.scripts;

import org.jspecify.annotations.NullMarked;
