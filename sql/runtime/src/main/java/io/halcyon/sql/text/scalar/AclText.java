package io.halcyon.sql.text.scalar;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Privileges as PostgreSQL's `aclitem` shows them: `grantee=letters/grantor`. Stateless.
public final class AclText {
  private static final Pattern PLAIN = Pattern.compile("\\w*");

  private AclText() {}

  /// @param grantee empty for `PUBLIC`
  public static String item(String grantee, String letters, String grantor) {
    return name(grantee) + "=" + letters + "/" + name(grantor);
  }

  /// Returns the default privileges of a new object, as `acldefault` does.
  ///
  /// @param kind that function's letter for the kind of object
  public static List<String> ofNew(String kind, String owner) {
    List<String> items = new ArrayList<>();
    switch (kind) {
      case "d" -> items.add(item("", "Tc", owner));
      case "f" -> items.add(item("", "X", owner));
      case "l", "T" -> items.add(item("", "U", owner));
      default -> {
        // Only the owner has privileges.
      }
    }
    if (!kind.equals("c")) {
      items.add(item(owner, allOf(kind), owner));
    }
    return items;
  }

  /// Returns the letters of all privileges that apply to a kind of object.
  public static String allOf(String kind) {
    return switch (kind) {
      case "r" -> "arwdDxt";
      case "s" -> "rwU";
      case "d" -> "CTc";
      case "f" -> "X";
      case "L" -> "rw";
      case "n" -> "UC";
      case "p" -> "sA";
      case "t" -> "C";
      case "l", "F", "S", "T" -> "U";
      default ->
          throw new SqlError(
              SqlState.INVALID_PARAMETER_VALUE, "unrecognized object type abbreviation: " + kind);
    };
  }

  private static String name(String role) {
    return PLAIN.matcher(role).matches() ? role : QuotedName.always(role);
  }
}
