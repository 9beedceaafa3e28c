package io.halcyon.sql.parser;

import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.ObjectStatement.CastContext;
import io.halcyon.sql.ast.ObjectStatement.MappingAction;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.error.Position;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Parses the statements that define operators, casts, and text search configurations and
/// dictionaries.
final class CustomObjectParser {
  private final Grammar grammar;
  private final Cursor cursor;
  private final Names names;
  private final OptionParser options;
  private final ObjectRefParser references;

  CustomObjectParser(Grammar grammar) {
    this.grammar = grammar;
    this.cursor = grammar.cursor;
    this.names = grammar.names;
    this.options = new OptionParser(grammar);
    this.references = new ObjectRefParser(grammar);
  }

  /// Reads the object after `CREATE`. Returns null, consuming nothing, if it is of another kind.
  @Nullable Statement create(Position at) {
    if (cursor.accept("cast")) {
      return cast(at);
    }
    if (cursor.at("operator") && !cursor.ahead(1, "class") && !cursor.ahead(1, "family")) {
      cursor.advance();
      return new ObjectStatement.CreateOperator(
          at, new ConstraintParser(grammar).anyOperator(), options.definition());
    }
    if (cursor.at("text", "search")
        && (cursor.ahead(2, "configuration") || cursor.ahead(2, "dictionary"))) {
      return new ObjectStatement.CreateSearchObject(
          at, Objects.requireNonNull(references.kind()), names.anyName(), options.definition());
    }
    return null;
  }

  private Statement cast(Position at) {
    ObjectRef.Cast cast = (ObjectRef.Cast) references.reference(ObjectKind.CAST);
    ObjectRef.Routine function = null;
    boolean inOut = false;
    if (cursor.accept("without")) {
      cursor.expect("function");
    } else {
      cursor.expect("with");
      inOut = cursor.accept("inout");
      if (!inOut) {
        cursor.expect("function");
        function = (ObjectRef.Routine) references.reference(ObjectKind.FUNCTION);
      }
    }
    CastContext context = CastContext.EXPLICIT;
    if (cursor.accept("as")) {
      context = cursor.accept("implicit") ? CastContext.IMPLICIT : CastContext.ASSIGNMENT;
      if (context == CastContext.ASSIGNMENT) {
        cursor.expect("assignment");
      }
    }
    return new ObjectStatement.CreateCast(at, cast, function, inOut, context);
  }

  /// Reads the rest of `ALTER`. Returns null, consuming nothing, if the object is of another kind.
  @Nullable Statement alter(Position at, ObjectRef object) {
    return switch (object) {
      case ObjectRef.Operator operator -> {
        cursor.expect("set");
        yield new ObjectStatement.AlterOperator(at, operator, options.definition());
      }
      case ObjectRef.Named named when named.kind() == ObjectKind.TEXT_SEARCH_DICTIONARY ->
          new ObjectStatement.AlterDictionary(at, named.name(), options.definition());
      case ObjectRef.Named named when named.kind() == ObjectKind.TEXT_SEARCH_CONFIGURATION ->
          mapping(at, named.name());
      default -> null;
    };
  }

  private Statement mapping(Position at, QualifiedName name) {
    MappingAction action =
        cursor.accept("drop")
            ? MappingAction.DROP
            : cursor.accept("add") ? MappingAction.ADD : MappingAction.ALTER;
    if (action == MappingAction.ALTER) {
      cursor.expect("alter");
    }
    cursor.expect("mapping");
    boolean ifExists = action == MappingAction.DROP && names.ifExists();
    List<String> tokens = List.of();
    if (action != MappingAction.ALTER || !cursor.at("replace")) {
      cursor.expect("for");
      tokens = names.list(names::columnId);
    }
    QualifiedName replaced =
        action == MappingAction.ALTER && cursor.accept("replace") ? names.anyName() : null;
    List<QualifiedName> dictionaries = List.of();
    if (action != MappingAction.DROP) {
      cursor.expect("with");
      dictionaries = replaced == null ? names.list(names::anyName) : List.of(names.anyName());
    }
    return new ObjectStatement.AlterMapping(
        at, name, action, ifExists, tokens, replaced, dictionaries);
  }
}
