package io.halcyon.sql.formatting;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Rejects the locale-dependent patterns of a template, unless the session's locale formats them
/// like `C`. Clients often set a locale and never format with it, so the settings themselves accept
/// any value. Stateless.
public final class TemplateLocales {
  private static final Pattern C = Pattern.compile("(C|POSIX)(\\..*)?");

  /// These locales have the same day names, month names and number separators as `C`.
  private static final Pattern ENGLISH =
      Pattern.compile("(C|POSIX|en_(US|GB|AU|CA|IE|NZ))(\\..*)?");

  private static final Pattern QUOTED = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"?");
  private static final Pattern NAMES = Pattern.compile("TM|tm");
  private static final Pattern SEPARATORS = Pattern.compile("(?i)D|(?<!S)G");
  private static final Pattern CURRENCY = Pattern.compile("(?i)(?<!P)L");

  private TemplateLocales() {}

  /// Validates and returns a date and time template.
  ///
  /// @throws SqlError 0A000 if it needs another locale
  public static String ofTime(String template, SessionContext session) {
    require("lc_time", ENGLISH, NAMES, template, session);
    return template;
  }

  /// Validates and returns a number template.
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
    String locale = session.services().settings().find(setting);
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
