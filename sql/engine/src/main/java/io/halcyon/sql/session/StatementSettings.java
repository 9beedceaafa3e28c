package io.halcyon.sql.session;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.context.CurrentSettings;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext.DateOrder;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.settings.ParsedSettings;
import io.halcyon.sql.settings.RoleFrame;
import io.halcyon.sql.settings.Settings;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The session's settings, as one of its statements or cursors sees them. Owned by the session's
/// thread.
///
/// @param initial the settings with which the statement began
/// @param frame {@link Settings#frame} at that time
record StatementSettings(Settings settings, ParsedSettings initial, @Nullable RoleFrame frame)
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

  /// A cursor that a `SECURITY DEFINER` function has returned shows the role that has received it.
  @Override
  public String user() {
    ParsedSettings now = settings.parsed();
    return isDefiner(now) ? settings.userSince(frame) : now.securityContext().user();
  }

  @Override
  public String sessionUser() {
    return trusted().securityContext().sessionUser();
  }

  @Override
  public List<String> searchPath() {
    return trusted().searchPath();
  }

  @Override
  public <R> R resume(Supplier<R> work) {
    if (!hasCrossed()) {
      return work.get();
    }
    return settings.runAndRestore(() -> {
      settings.setLocal(
          "search_path", String.join(", ", Lists.map(initial.searchPath(), QuotedName::of)));
      return work.get();
    });
  }

  private ParsedSettings trusted() {
    return hasCrossed() ? initial : settings.parsed();
  }

  /// A cursor can be passed into or out of a `SECURITY DEFINER` function. It keeps its privileges,
  /// so neither side may choose what the other's names mean, or take the other's identity.
  private boolean hasCrossed() {
    return settings.frame() != frame && (isDefiner(settings.parsed()) || isDefiner(initial));
  }

  private static boolean isDefiner(ParsedSettings parsed) {
    return parsed.securityContext().reason() == SecurityContext.Reason.DEFINER;
  }
}
