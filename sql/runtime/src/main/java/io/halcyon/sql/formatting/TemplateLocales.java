package io.halcyon.sql.formatting;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Refuses the patterns of a template that PostgreSQL would take from the session's locale, unless
/// that gives them as `C` does. Clients often set a locale and never format with it, so the
/// settings themselves accept any. Stateless.
public final class TemplateLocales {
  private static final Pattern C = Pattern.compile("(C|POSIX)(\\..*)?");

  /// These have the names of days and months, the point and the comma of `C`.
  private static final Pattern ENGLISH =
      Pattern.compile("(C|POSIX|en_(US|GB|AU|CA|IE|NZ))(\\..*)?");

  private static final Pattern QUOTED = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"?");
  private static final Pattern NAMES = Pattern.compile("TM|tm");
  private static final Pattern SEPARATORS = Pattern.compile("(?i)D|(?<!S)G");
  private static final Pattern CURRENCY = Pattern.compile("(?i)(?<!P)L");

  private TemplateLocales() {}

  /// Returns a template of dates and times.
  ///
  /// @throws SqlError 0A000 if it needs another locale
  public static String ofTime(String template, SessionContext session) {
    require("lc_time", ENGLISH, NAMES, template, session);
    return template;
  }

  /// Returns a template of numbers.
  ///
  /// @throws SqlError 0A000 if it needs another locale
  public static String ofNumber(String template, SessionContext session) {
    require("lc_numeric", ENGLISH, SEPARATORS, template, session);
    require("lc_monetary", C, CURRENCY, template, session);
    return template;
  }

  private static void require(
      String setting,
      Pattern supported,
      Pattern localized,
      String template,
      SessionContext session) {
    String locale = session.services().setting(setting);
    if (locale == null || locale.equals("C") || supported.matcher(locale).matches()) {
      return;
    }
    Matcher found = localized.matcher(QUOTED.matcher(template).replaceAll(" "));
    if (found.find()) {
      throw SqlError.unsupported(
              "template pattern \"%s\" with %s \"%s\"".formatted(found.group(), setting, locale))
          .withHint("Set %s to \"C\".".formatted(setting));
    }
  }
}
