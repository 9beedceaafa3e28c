/// Authenticates a role by its password and admits its session. It knows no network protocol. Start
/// with {@link io.halcyon.sql.auth.login.ScramExchange} and {@link
/// io.halcyon.sql.auth.login.SessionStartup}.
@NullMarked
package io.halcyon.sql.auth.login;

import org.jspecify.annotations.NullMarked;
