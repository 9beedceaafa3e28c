package io.halcyon.sql.parser;

import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.RoleStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.lexer.TokenKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses `DROP`, `COMMENT ON` and `SECURITY LABEL`, which apply to nearly all object kinds.
final class DropParser {
  /// `name=word` or `name=(list of names)`, up to the next parameter.
  private static final Pattern PARAMETER =
      Pattern.compile(
          "\\G(?<name>[^=,]++)=\\s*+(?:\\((?<list>(?:[^\")]++|\"[^\"]*+\")*+)\\)\\s*+|(?<word>[^=,]*+))"
              + "(?:(?<more>,)|\\z)");

  private final Grammar grammar;
  private final Cursor cursor;
  private final Names names;
  private final ObjectRefParser references;

  DropParser(Grammar grammar) {
    this.grammar = grammar;
    this.cursor = grammar.cursor;
    this.names = grammar.names;
    this.references = new ObjectRefParser(grammar);
  }

  Statement drop() {
    Position at = cursor.position();
    int start = cursor.index();
    cursor.expect("drop");
    if (cursor.accept("owned")) {
      cursor.expect("by");
      return new RoleStatement.DropOwned(at, names.list(names::role), names.cascade());
    }
    if (cursor.at("user", "mapping")) {
      return new ForeignParser(grammar).dropUserMapping(at, start);
    }
    if (cursor.accept("role") || cursor.accept("user") || cursor.accept("group")) {
      boolean ifExists = names.ifExists();
      return new RoleStatement.DropRole(at, ifExists, names.list(names::role));
    }
    if (cursor.accept("database")) {
      return dropDatabase(at);
    }
    Position kindAt = cursor.position();
    @Nullable ObjectKind kind = references.kind();
    if (kind == null || isNeverDropped(kind)) {
      throw kind == null
          ? cursor.unexpected()
          : cursor.invalid("syntax error at or near \"" + kind.firstWord() + "\"", kindAt);
    }
    boolean concurrently = kind == ObjectKind.INDEX && cursor.accept("concurrently");
    boolean ifExists = names.ifExists();
    List<ObjectRef> objects =
        takesList(kind)
            ? names.list(() -> references.reference(kind))
            : List.of(references.reference(kind));
    boolean cascade = kind != ObjectKind.TABLESPACE && names.cascade();
    return new ObjectStatement.Drop(at, kind, concurrently, ifExists, objects, cascade);
  }

  private static boolean isNeverDropped(ObjectKind kind) {
    return switch (kind) {
      case ATTRIBUTE, COLUMN, CONSTRAINT, LARGE_OBJECT, ROLE -> true;
      default -> false;
    };
  }

  private static boolean takesList(ObjectKind kind) {
    return switch (kind) {
      case CAST,
          OPERATOR_CLASS,
          OPERATOR_FAMILY,
          POLICY,
          RULE,
          TRIGGER,
          SUBSCRIPTION,
          TABLESPACE,
          TRANSFORM ->
          false;
      default -> true;
    };
  }

  private Statement dropDatabase(Position at) {
    boolean ifExists = names.ifExists();
    String name = names.columnId();
    boolean force = false;
    boolean with = cursor.accept("with");
    if (with || cursor.at("(")) {
      force = !names.parenthesized(this::force).isEmpty();
    }
    return new ObjectStatement.DropDatabase(at, ifExists, name, force);
  }

  private boolean force() {
    cursor.expect("force");
    return true;
  }

  Statement comment() {
    Position at = cursor.position();
    cursor.expect("comment", "on");
    ObjectRef target = target();
    cursor.expect("is");
    return new ObjectStatement.Comment(at, target, textOrNull());
  }

  Statement securityLabel() {
    Position at = cursor.position();
    cursor.expect("security", "label");
    @Nullable String provider = null;
    if (cursor.accept("for")) {
      provider = cursor.kind() == TokenKind.STRING ? names.string() : names.nonReservedWord();
    }
    cursor.expect("on");
    ObjectRef target = target();
    cursor.expect("is");
    @Nullable String label = textOrNull();
    if (ObjectStatement.SecurityLabel.PARAMETERS_PROVIDER.equals(provider)
        && label != null
        && target instanceof ObjectRef.Named table
        && (table.kind() == ObjectKind.TABLE || table.kind() == ObjectKind.MATERIALIZED_VIEW)) {
      AlterAction set = new AlterAction.Options(at, false, parameters(label, at));
      return new TableStatement.AlterTable(
          at, table.kind(), false, table.name(), table.kind() == ObjectKind.TABLE, List.of(set));
    }
    if (ObjectStatement.SecurityLabel.PARAMETERS_PROVIDER.equals(provider)
        && label != null
        && target instanceof ObjectRef.Named role
        && role.kind() == ObjectKind.ROLE) {
      return grant(label, at);
    }
    return new ObjectStatement.SecurityLabel(at, provider, target, label);
  }

  /// Reads the label in which a dump has a table's parameters.
  private List<Option> parameters(String label, Position at) {
    List<Option> options = new ArrayList<>();
    Matcher item = PARAMETER.matcher(label);
    do {
      if (!item.find() || item.group("name").isBlank()) {
        throw cursor.invalid("the label must list parameters as name=value", at);
      }
      String value = Objects.requireNonNullElse(item.group("list"), item.group("word"));
      options.add(new Option(at, null, item.group("name").strip(), new Option.Text(value.strip())));
    } while (item.group("more") != null);
    return options;
  }

  /// Reads the label in which a dump has a grant that PostgreSQL's catalogs cannot show.
  private Statement grant(String label, Position at) {
    Statement grant = Parser.grant(label);
    if (grant == null) {
      throw cursor.invalid("the label must be one GRANT statement", at);
    }
    return grant;
  }

  private ObjectRef target() {
    @Nullable ObjectKind kind = references.kind();
    if (kind == null || kind == ObjectKind.ATTRIBUTE) {
      throw cursor.unexpected();
    }
    return references.reference(kind);
  }

  private @Nullable String textOrNull() {
    return cursor.accept("null") ? null : names.string();
  }
}
