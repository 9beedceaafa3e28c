package io.halcyon.sql.text.scalar;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Privileges as PostgreSQL's `aclitem` shows them: `grantee=letters/grantor`. Stateless.
public final class AclText {
  private static final Pattern PLAIN = Pattern.compile("\\w*");

  private AclText() {}

  /// @param grantee empty for everybody
  public static String item(String grantee, String letters, String grantor) {
    return name(grantee) + "=" + letters + "/" + name(grantor);
  }

  /// Returns who may do what with an object that has just been made, as `acldefault` does.
  ///
  /// @param kind the letter by which that function knows the kind of object
  public static List<String> ofNew(String kind, String owner) {
    List<String> items = new ArrayList<>();
    switch (kind) {
      case "d" -> items.add(item("", "Tc", owner));
      case "f" -> items.add(item("", "X", owner));
      case "l", "T" -> items.add(item("", "U", owner));
      default -> {
        // It is its owner's alone.
      }
    }
    if (!kind.equals("c")) {
      items.add(item(owner, allOf(kind), owner));
    }
    return items;
  }

  /// Returns the letters of all privileges that there are on a kind of object.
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
    return PLAIN.matcher(role).matches() ? role : '"' + role.replace("\"", "\"\"") + '"';
  }
}
