/// The client side of the routers' Backup service.
@NullMarked
package io.halcyon.backup.rpc;

import org.jspecify.annotations.NullMarked;
