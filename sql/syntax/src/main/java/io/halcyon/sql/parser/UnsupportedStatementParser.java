package io.halcyon.sql.parser;

import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.UnsupportedStatement;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.lexer.TokenKind;
import io.halcyon.sql.lexer.TokenList;

/// Parses statements on objects that Halcyon does not support: it checks their syntax and retains
/// only their text. Covers `ALTER` and standalone commands; see `DefinitionParser` for `CREATE`.
final class UnsupportedStatementParser {
  private final Grammar grammar;
  private final Cursor cursor;
  private final Names names;

  private final ObjectRefParser references;

  UnsupportedStatementParser(Grammar grammar) {
    this.grammar = grammar;
    this.cursor = grammar.cursor;
    this.names = grammar.names;

    this.references = new ObjectRefParser(grammar);
  }

  /// Creates the statement from the tokens between `start` and the current one.
  UnsupportedStatement unsupported(Position at, int start, String command) {
    TokenList tokens = cursor.tokens();
    StringBuilder text = new StringBuilder();
    for (int i = start; i < cursor.index(); i++) {
      if (i > start && tokens.start(i) > tokens.end(i - 1)) {
        text.append(' ');
      }
      text.append(tokens.source(), tokens.start(i), tokens.end(i));
    }
    return new UnsupportedStatement(at, command, text.toString());
  }

  /// Reads `ALTER TABLE ALL IN TABLESPACE …`.
  Statement moveAll(Position at, ObjectKind kind, int start) {
    cursor.expect("all", "in");
    cursor.expect("tablespace");
    var _ = names.columnId();
    if (cursor.accept("owned")) {
      cursor.expect("by");
      names.list(names::role);
    }
    cursor.expect("set", "tablespace");
    var _ = names.columnId();
    cursor.accept("nowait");
    return unsupported(at, start, "ALTER " + kind.words() + " ALL IN TABLESPACE");
  }

  /// Reads `ALTER` of an object whose name has been read.
  Statement alter(Position at, ObjectKind kind, int start) {
    switch (kind) {
      case EVENT_TRIGGER -> eventTrigger();
      case EXTENSION -> extension();
      case FOREIGN_DATA_WRAPPER -> new ForeignParser(grammar).alterWrapper();
      case SERVER -> new ForeignParser(grammar).alterServer();

      case OPERATOR_FAMILY -> new DefinitionParser(grammar).alterOperatorFamily();

      case STATISTICS -> {
        cursor.expect("set", "statistics");
        names.signedInteger();
      }

      default -> throw cursor.unexpected();
    }
    return unsupported(at, start, "ALTER " + kind.words());
  }

  private void eventTrigger() {
    if (cursor.accept("disable")) {
      return;
    }
    cursor.expect("enable");
    if (!cursor.accept("replica")) {
      cursor.accept("always");
    }
  }

  private void extension() {
    if (cursor.accept("update")) {
      if (cursor.accept("to") && cursor.kind() != TokenKind.STRING) {
        var _ = names.nonReservedWord();
      } else if (cursor.kind() == TokenKind.STRING) {
        var _ = names.string();
      }
      return;
    }
    if (!cursor.atAny("add", "drop")) {
      throw cursor.unexpected();
    }
    cursor.advance();
    ObjectKind member = references.kind();
    if (member == null) {
      throw cursor.unexpected();
    }
    references.reference(member);
  }

  Statement load(Position at) {
    int start = cursor.index();
    cursor.expect("load");
    var _ = names.string();
    return unsupported(at, start, "LOAD");
  }
}
