/// TLS, privileges on keys and the audit log.
@NullMarked
package io.halcyon.integration.security;

import org.jspecify.annotations.NullMarked;
