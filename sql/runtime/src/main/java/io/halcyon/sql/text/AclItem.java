package io.halcyon.sql.text;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.text.scalar.AclText;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A parsed `aclitem`. Values of that type are represented as text.
///
/// @param grantee empty for `PUBLIC`
/// @param privileges a bit for each of {@link #NAMES}
/// @param grantable the privileges that are held with the grant option
public record AclItem(String grantee, int privileges, int grantable, String grantor) {
  /// The privileges, in the order of their letters.
  public static final List<String> NAMES =
      List.of(
          "INSERT",
          "SELECT",
          "UPDATE",
          "DELETE",
          "TRUNCATE",
          "REFERENCES",
          "TRIGGER",
          "EXECUTE",
          "USAGE",
          "CREATE",
          "TEMPORARY",
          "CONNECT",
          "SET",
          "ALTER SYSTEM");

  private static final String LETTERS = "arwdDxtXUCTcsA";
  private static final String ROLE = "((?:\"[^\"]*+\")++|[^\"=/\\s]*+)";
  private static final Pattern SYNTAX = Pattern.compile(ROLE + "=([a-zA-Z*]*+)/" + ROLE);

  /// One privilege of an item.
  public record Entry(String privilege, boolean grantable) {}

  /// @throws SqlError 22P02 if the text is malformed
  public static AclItem parse(String text) {
    Matcher parts = SYNTAX.matcher(text.strip());
    if (!parts.matches() || parts.group(3).isEmpty()) {
      throw new SqlError(
              SqlState.INVALID_TEXT_REPRESENTATION,
              "invalid input syntax for type aclitem: \"%s\"".formatted(text))
          .withHint("Write grantee=privileges/grantor.");
    }
    int privileges = 0;
    int grantable = 0;
    int last = 0;
    for (int letter : parts.group(2).chars().toArray()) {
      if (letter == '*') {
        grantable |= last;
      } else if (LETTERS.indexOf(letter) < 0) {
        throw new SqlError(
            SqlState.INVALID_TEXT_REPRESENTATION,
            "invalid mode character: must be one of \"%s\"".formatted(LETTERS));
      } else {
        last = 1 << LETTERS.indexOf(letter);
        privileges |= last;
      }
    }
    return new AclItem(unquoted(parts.group(1)), privileges, grantable, unquoted(parts.group(3)));
  }

  /// Parses a user's input, whose roles must exist.
  static AclItem read(String text, SessionContext session) {
    AclItem item = parse(text);
    var _ = roleId(item.grantee(), session);
    var _ = roleId(item.grantor(), session);
    return item;
  }

  /// Returns the OID of a grantee or grantor; 0 for `PUBLIC`.
  ///
  /// @throws SqlError 42704 if there is no such role
  public static long roleId(String name, SessionContext session) {
    Long id =
        name.isEmpty()
            ? Long.valueOf(0)
            : session.services().nameLookup().roleOid(QuotedName.of(name), session);
    if (id == null) {
      throw new SqlError(SqlState.UNDEFINED_OBJECT, "role \"%s\" does not exist".formatted(name));
    }
    return id;
  }

  private static String unquoted(String name) {
    return name.startsWith("\"")
        ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
        : name;
  }

  /// Returns the items of an `aclitem[]`.
  ///
  /// @throws SqlError 22004 if one is NULL
  public static List<AclItem> all(SqlArray acl) {
    List<AclItem> items = new ArrayList<>();
    for (Object element : acl.elements()) {
      if (!(element instanceof String text)) {
        throw new SqlError(
            SqlState.NULL_VALUE_NOT_ALLOWED, "ACL arrays must not contain null values");
      }
      items.add(parse(text));
    }
    return items;
  }

  public List<Entry> entries() {
    return IntStream.range(0, NAMES.size())
        .filter(bit -> (privileges & (1 << bit)) != 0)
        .mapToObj(bit -> new Entry(NAMES.get(bit), (grantable & (1 << bit)) != 0))
        .toList();
  }

  /// Returns whether it grants at least what another does, between the same roles.
  public boolean includes(AclItem other) {
    return grantee.equals(other.grantee)
        && grantor.equals(other.grantor)
        && (other.privileges & ~privileges) == 0
        && (other.grantable & ~grantable) == 0;
  }

  @Override
  public String toString() {
    String letters =
        entries().stream()
            .map(each ->
                LETTERS.charAt(NAMES.indexOf(each.privilege())) + (each.grantable() ? "*" : ""))
            .collect(Collectors.joining());
    return AclText.item(grantee, letters, grantor);
  }
}
