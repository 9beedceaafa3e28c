package io.halcyon.sql.text;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.type.SqlType;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses user input, checking `USAGE` on the schema of a qualified object name. Names in stored
/// definitions need no such check. Stateless.
public final class CheckedNames {
  /// Matches the database and schema qualifiers of a name. Its group is the schema.
  private static final Pattern QUALIFIED =
      Pattern.compile("(?:\\s*+((?:\"[^\"]*+\")++|[^\\s\".(]++)\\s*+\\.){1,2}");

  private static final Set<String> IN_SCHEMAS =
      Set.of("regclass", "regtype", "regproc", "regprocedure", "regconfig");

  private CheckedNames() {}

  /// As {@link TextFormats#read}.
  ///
  /// @throws SqlError 42501 if the text names an object in a schema that the user may not use
  public static Object read(SqlType type, int modifier, String text, SessionContext session) {
    if (IN_SCHEMAS.contains(type.name())) {
      Matcher qualified = QUALIFIED.matcher(text);
      if (qualified.lookingAt()) {
        session
            .services()
            .objectAccess()
            .requireUsage(QuotedName.parts(qualified.group(1)).getFirst(), session);
      }
    }
    return TextFormats.read(type, modifier, text, session);
  }

  /// Returns whether a name is qualified with another schema than that of an extension. SQL finds
  /// an extension's objects in every schema, but a test for their existence must not.
  public static boolean isOutside(Extension extension, String text, SessionContext session) {
    Matcher qualified = QUALIFIED.matcher(text);
    return qualified.lookingAt()
        && !QuotedName.parts(qualified.group(1))
            .getFirst()
            .equals(session.services().displayNames().extensionSchema(extension));
  }
}
