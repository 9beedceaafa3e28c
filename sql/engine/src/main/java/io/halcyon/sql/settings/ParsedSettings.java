package io.halcyon.sql.settings;

import io.halcyon.sql.auth.privilege.SetRole;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.context.DateStyle;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.text.scalar.Encoding;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;

/// The settings that every statement needs, parsed once.
///
/// @param mode the default transaction mode
public record ParsedSettings(
    SecurityContext securityContext,
    ZoneId zone,
    DateStyle dateStyle,
    SessionContext.DateOrder dateOrder,
    int extraFloatDigits,
    List<String> searchPath,
    TransactionMode mode,
    long statementTimeoutMillis,
    Encoding clientEncoding) {
  static ParsedSettings of(Settings settings, SecurityContext securityContext) {
    return new ParsedSettings(
        securityContext,
        ZoneSetting.zone(settings.get("TimeZone")),
        DateStyle.of(settings.get(DateStyle.SETTING)),
        DateStyleSetting.order(settings.get(DateStyle.SETTING)),
        Integer.parseInt(settings.get("extra_float_digits")),
        path(settings.get("search_path"), securityContext),
        TransactionModes.ofSettings(settings),
        Long.parseLong(settings.get("statement_timeout")),
        Encoding.valueOf(settings.get("client_encoding")));
  }

  /// Returns the identities of a session with these values of `session_authorization` and `role`.
  static SecurityContext identities(String login, String sessionUser, String role) {
    String current = role.equals(SetRole.NONE) ? sessionUser : role;
    boolean itself = current.equals(login) && sessionUser.equals(login);
    return new SecurityContext(
        current,
        sessionUser,
        itself ? SecurityContext.Reason.LOGIN : SecurityContext.Reason.ROLE,
        login);
  }

  private static List<String> path(String text, SecurityContext securityContext) {
    List<String> path = new ArrayList<>();
    for (String name : QuotedName.list(text)) {
      String meant = name.equals("$user") ? securityContext.user() : name;
      if (!meant.isEmpty()) {
        path.add(meant);
      }
    }
    // In a definer's function, the temporary schema is searched last. Otherwise a caller could
    // shadow a table with a temporary one that has a trigger.
    String temporary = SchemaDescriptor.TEMPORARY.name();
    if (securityContext.reason() == SecurityContext.Reason.DEFINER && !path.contains(temporary)) {
      path.add(temporary);
    }
    return List.copyOf(path);
  }
}
