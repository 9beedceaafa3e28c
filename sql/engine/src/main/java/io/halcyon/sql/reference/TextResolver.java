package io.halcyon.sql.reference;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.bind.NamedParameters;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.printer.Printer;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Converts SQL to the form that the catalog stores, in which no later DDL and no search path
/// changes its meaning (docs/internals/stored-sql.md). Stateless.
public final class TextResolver {
  private TextResolver() {}

  /// Returns the stored form of an expression.
  ///
  /// @param binding binds an expression in the place where this one stands, with the given names
  /// @throws SqlError if it is invalid; 0A000 if it has no stored form
  public static String expression(
      Expression written, CatalogView names, BiConsumer<CatalogView, Expression> binding) {
    Parser parser = new Parser(ParserConfig.DEFAULT);
    // The binder reports by position, so all syntax must be from one text.
    String text = Printer.print(written);
    Expression parsed =
        written.at().stored() ? parser.expression(text) : parser.newExpression(text);
    IdSpelling ids = new IdSpelling(names, NamedParameters.NONE, true);
    binding.accept(ids.names(), parsed);
    String stored = RegclassIds.withStoredRelations(Printer.print(parsed, ids));
    requireSameCalls(ids, names, other -> binding.accept(other, parser.expression(stored)));
    return stored;
  }

  /// Returns the stored form of a view's query, or of the statements of a body.
  ///
  /// @see #expression
  public static String statements(
      List<Statement> written,
      NamedParameters parameters,
      CatalogView names,
      BiConsumer<CatalogView, Statement> binding) {
    String text = String.join(";\n", Lists.map(written, Printer::print));
    List<Statement> parsed =
        Lists.any(written, each -> each.at().stored())
            ? Parser.storedScript(text)
            : Parser.parse(text);
    IdSpelling ids = new IdSpelling(names, parameters, false);
    parsed.forEach(each -> binding.accept(ids.names(), each));
    String stored = String.join(";\n", Lists.map(parsed, each -> Printer.print(each, ids)));
    requireSameCalls(
        ids,
        names,
        other -> Parser.storedScript(stored).forEach(each -> binding.accept(other, each)));
    return stored;
  }

  /// A comparison of rows can use several operators, of which the text can have one.
  private static void requireSameCalls(
      IdSpelling written, CatalogView names, Consumer<CatalogView> bindStored) {
    ReferenceCollector stored = new ReferenceCollector(names, null);
    bindStored.accept(names.reportingTo(stored));
    if (!calls(Lists.map(stored.occurrences(), BoundText.Occurrence::reference))
        .containsAll(calls(written.references()))) {
      throw IdSpelling.severalOperators();
    }
  }

  /// Returns the ids of the functions, operators and casts among some references.
  public static Set<Integer> calls(List<Reference> references) {
    return references.stream()
        .filter(each ->
            each.kind() == Reference.Kind.FUNCTION || each.kind() == Reference.Kind.CUSTOM_OBJECT)
        .map(Reference::id)
        .collect(Collectors.toSet());
  }

  /// Returns a text of the catalog in stored form. One of an earlier release stays as it is if it
  /// names no user's object, or no longer binds.
  ///
  /// @param catalog has the text's owner, with the same columns
  public static String resolved(StoredText text, CatalogSnapshot catalog) {
    String explicit = explicit(text, catalog);
    return IdName.in(explicit).isEmpty() ? text.sql() : explicit;
  }

  /// Like {@link #resolved(StoredText, CatalogSnapshot)}, but also writes out a text that gets no
  /// id.
  public static String explicit(StoredText text, CatalogSnapshot catalog) {
    if (text.hasIds()) {
      return text.sql();
    }
    CatalogView names = TextBinder.namesOf(text, catalog);
    try {
      return text.kind().hasStatements()
          ? statements(
              Parser.storedScript(text.sql()),
              NamedParameters.NONE,
              names,
              (each, statement) -> new TextBinder(text, each).bind(statement))
          : expression(
              new Parser(ParserConfig.DEFAULT).expression(text.sql()),
              names,
              (each, expression) -> new TextBinder(text, each).bind(expression));

    } catch (SqlError hasNoMeaningToKeep) {
      // Its object must stay possible to dump, change and drop.
      return text.sql();
    }
  }

  /// Returns an object with all its texts {@linkplain #resolved(StoredText, CatalogSnapshot) in
  /// stored form}; the same instance if none changes.
  public static Descriptor resolved(Descriptor object, CatalogSnapshot catalog) {
    return StoredTexts.rewritten(object, text -> resolved(text, catalog));
  }
}
