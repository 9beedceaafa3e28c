package io.halcyon.sql.parser;

import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.SubscriptionStatement;
import io.halcyon.sql.error.Position;
import java.util.List;
import java.util.Locale;

/// Parses `CREATE SUBSCRIPTION` and `ALTER SUBSCRIPTION`.
final class SubscriptionParser {
  private final Cursor cursor;
  private final Names names;
  private final OptionParser options;

  SubscriptionParser(Grammar grammar) {
    this.cursor = grammar.cursor;
    this.names = grammar.names;
    this.options = new OptionParser(grammar);
  }

  Statement create(Position at) {
    cursor.expect("subscription");
    String name = names.columnId();
    cursor.expect("connection");
    String connection = names.string();
    return new SubscriptionStatement.Create(at, name, connection, publications(), optionalWith());
  }

  /// Reads what follows the subscription's name.
  Statement alter(Position at, String name) {
    if (cursor.atAny("enable", "disable")) {
      return new SubscriptionStatement.SetEnabled(at, name, cursor.take().equals("enable"));
    }
    if (cursor.accept("connection")) {
      return new SubscriptionStatement.SetConnection(at, name, names.string());
    }
    if (cursor.accept("refresh")) {
      cursor.expect("publication");
      return new SubscriptionStatement.Refresh(at, name, optionalWith());
    }
    if (cursor.accept("skip")) {
      return new SubscriptionStatement.Skip(at, name, options.definition());
    }
    if (cursor.at("set", "(")) {
      cursor.advance();
      return new SubscriptionStatement.SetOptions(at, name, options.definition());
    }
    if (!cursor.atAny("add", "set", "drop")) {
      throw cursor.unexpected();
    }
    var action = SubscriptionStatement.Action.valueOf(cursor.take().toUpperCase(Locale.ROOT));
    return new SubscriptionStatement.ChangePublications(
        at, name, action, publications(), optionalWith());
  }

  private List<String> publications() {
    cursor.expect("publication");
    return names.list(names::columnId);
  }

  private List<Option> optionalWith() {
    return cursor.accept("with") ? options.definition() : List.of();
  }
}
