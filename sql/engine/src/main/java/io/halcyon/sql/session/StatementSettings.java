package io.halcyon.sql.session;

import io.halcyon.sql.context.CurrentSettings;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext.DateOrder;
import io.halcyon.sql.settings.ParsedSettings;
import io.halcyon.sql.settings.Settings;
import java.time.ZoneId;
import java.util.List;

/// The session's settings, as one of its statements or cursors sees them. Owned by the session's
/// thread.
///
/// @param initial the settings with which the statement began
/// @param callers as {@link Settings#callers} were then
record StatementSettings(Settings settings, ParsedSettings initial, List<SecurityContext> callers)
    implements CurrentSettings {
  @Override
  public ZoneId zone() {
    return settings.parsed().zone();
  }

  @Override
  public DateOrder dateOrder() {
    return settings.parsed().dateOrder();
  }

  @Override
  public int extraFloatDigits() {
    return settings.parsed().extraFloatDigits();
  }

  /// A cursor that a `SECURITY DEFINER` function has returned shows the role that fetches from it.
  @Override
  public String user() {
    ParsedSettings now = settings.parsed();
    boolean returned = !isDefiner(now) || callers.contains(now.securityContext());
    return (returned ? now : trusted()).securityContext().user();
  }

  @Override
  public String sessionUser() {
    return trusted().securityContext().sessionUser();
  }

  @Override
  public List<String> searchPath() {
    return trusted().searchPath();
  }

  /// A cursor can be passed into or out of a `SECURITY DEFINER` function. It keeps its privileges,
  /// so the other side must not choose what its names mean, nor lend it the function's identity.
  private ParsedSettings trusted() {
    ParsedSettings now = settings.parsed();
    return (isDefiner(now) || isDefiner(initial))
            && !now.securityContext().equals(initial.securityContext())
        ? initial
        : now;
  }

  private static boolean isDefiner(ParsedSettings parsed) {
    return parsed.securityContext().reason() == SecurityContext.Reason.DEFINER;
  }
}
