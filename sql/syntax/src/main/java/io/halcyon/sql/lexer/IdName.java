package io.halcyon.sql.lexer;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// An identifier of stored SQL that denotes an object by its id
/// (docs/internals/stored-sql.md#format). The text has it in braces, as in `{c16384.2}`. Syntax
/// trees have it as a {@link #name} that no user can write.
///
/// @param id see {@link Kind}; otherwise 0
/// @param part see {@link Kind}; otherwise 0
public record IdName(Kind kind, int id, int part) {
  static final char MARK = '\0';

  private static final Pattern FORMAT =
      Pattern.compile("([a-z])(-?[0-9]{1,10})?(?:\\.([0-9]{1,9}))?");

  public static final String WHOLE_ROW = new IdName(Kind.WHOLE_ROW, 0).name();
  public static final String OWNER = new IdName(Kind.OWNER, 0).name();
  public static final String BUILT_IN = new IdName(Kind.BUILT_IN, 0).name();

  /// What an identifier denotes. The letters are stored.
  public enum Kind {
    /// A relation, function, operator, collation, index, schema or text search object.
    OBJECT('o'),
    /// A relation whose alias its author has not chosen.
    UNALIASED('r'),
    /// A type, by OID.
    TYPE('t'),
    /// A column of a relation, or a field of a composite type; `part` is its `attnum`.
    PART('c'),
    /// The type of the literal that follows, which names no label and no field.
    VALUE('v'),
    /// A row of a composite type, whose named arguments are the fields.
    CONSTRUCTOR('k'),
    /// In place of a column, the row of a `FROM` item.
    WHOLE_ROW('w'),
    /// In place of a `FROM` item, the table that has the expression.
    OWNER('s'),
    /// Before a name, that it denotes no user's object.
    BUILT_IN('b'),
    /// After the text, one of its {@linkplain io.halcyon.sql.error.Position#laterCasts later
    /// casts}.
    LATER_CAST('x');

    private final char letter;

    Kind(char letter) {
      this.letter = letter;
    }
  }

  public IdName(Kind kind, int id) {
    this(kind, id, 0);
  }

  /// Returns whether an identifier of a syntax tree is one of these.
  public static boolean is(String name) {
    return !name.isEmpty() && name.charAt(0) == MARK;
  }

  /// Returns whether an identifier of a syntax tree is one of a kind.
  public static boolean is(String name, Kind kind) {
    return is(name) && name.length() > 1 && name.charAt(1) == kind.letter;
  }

  /// Returns the one that an identifier {@linkplain #is(String) is}.
  public static IdName required(String name) {
    return Objects.requireNonNull(of(name));
  }

  /// Returns null for an ordinary identifier.
  public static @Nullable IdName of(String name) {
    Matcher parts = is(name) ? FORMAT.matcher(name).region(1, name.length()) : null;
    if (parts != null && parts.matches()) {
      for (Kind kind : Kind.values()) {
        if (kind.letter == name.charAt(1)) {
          return new IdName(kind, number(parts.group(2)), number(parts.group(3)));
        }
      }
    }
    return null;
  }

  private static int number(@Nullable String digits) {
    return digits == null ? 0 : Integer.parseInt(digits);
  }

  /// Returns the identifier that stands for it in a syntax tree.
  public String name() {
    return MARK + written();
  }

  private String written() {
    return kind.letter + (id == 0 ? "" : Integer.toString(id)) + (part == 0 ? "" : "." + part);
  }

  /// Returns it as a stored text has it.
  @Override
  public String toString() {
    return "{" + written() + "}";
  }

  /// Returns those of a stored text, in their order.
  public static List<IdName> in(String sql) {
    List<IdName> found = new ArrayList<>();
    var _ =
        replaceIn(
            sql,
            each -> {
              found.add(each);
              return "";
            });
    return found;
  }

  /// Returns a stored text with each of them replaced by other text.
  public static String replaceIn(String sql, Function<IdName, String> replacement) {
    if (sql.indexOf('{') < 0) {
      return sql;
    }
    TokenList tokens = Lexer.scanStored(sql);
    StringBuilder result = new StringBuilder();
    int copied = 0;
    for (int i = 0; i < tokens.count(); i++) {
      IdName name = tokens.kind(i) == TokenKind.IDENTIFIER ? of(tokens.text(i)) : null;
      if (name != null) {
        result.append(sql, copied, tokens.start(i)).append(replacement.apply(name));
        copied = tokens.end(i);
      }
    }
    return result.append(sql, copied, sql.length()).toString();
  }

  /// Returns the {@link Kind#LATER_CAST} identifiers that end a stored text, as text.
  public static String laterCastsOf(String sql) {
    int from = sql.length();
    while (sql.startsWith("}", from - 1)
        && sql.startsWith(" {x", sql.lastIndexOf('{', from - 1) - 1)) {
      from = sql.lastIndexOf('{', from - 1) - 1;
    }
    return sql.substring(from);
  }

  /// Returns a stored text with other ids.
  public static String renumbered(String sql, IntUnaryOperator ids) {
    return replaceIn(
        sql,
        each ->
            new IdName(each.kind, each.id == 0 ? 0 : ids.applyAsInt(each.id), each.part)
                .toString());
  }
}
