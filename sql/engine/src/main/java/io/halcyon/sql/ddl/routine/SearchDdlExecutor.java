package io.halcyon.sql.ddl.routine;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.SearchConfigurationDescriptor;
import io.halcyon.sql.catalog.SearchDictionaryDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.search.Dictionary;
import io.halcyon.sql.search.TokenType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Executes `CREATE` and `ALTER` of text search configurations and dictionaries.
record SearchDdlExecutor(CatalogEditor editor) {
  String create(ObjectStatement.CreateSearchObject create) {
    int schema = editor.view().schemaForNew(create.name().parts()).id();
    String name = create.name().last();
    CustomObject created =
        create.kind() == ObjectKind.TEXT_SEARCH_DICTIONARY
            ? dictionary(schema, name, create.options())
            : new SearchConfigurationDescriptor(
                editor.newId(), schema, name, mappings(create.options()), null);
    // PostgreSQL reports this state, and scripts catch it in place of IF NOT EXISTS.
    new CustomObjectEditor(editor).requireFree(created, SqlState.UNIQUE_VIOLATION);
    editor.put(created);
    return "CREATE " + create.kind().words();
  }

  private Map<TokenType, List<Integer>> mappings(List<Option> options) {
    Map<TokenType, List<Integer>> copied = null;
    boolean parser = false;
    for (Option each : options) {
      if (!each.name().matches("parser|copy")) {
        throw new SqlError(
            SqlState.SYNTAX_ERROR,
            "text search configuration parameter \"%s\" not recognized".formatted(each.name()));
      }
      QualifiedName name = OptionText.name(each).name();
      if (each.name().equals("copy")) {
        copied =
            new CustomObjectEditor(editor)
                .usable(SearchConfigurationDescriptor.class, name)
                .mappings();
      } else if (String.join(".", name.parts()).matches("(pg_catalog\\.)?default")) {
        parser = true;
      } else {
        throw missing("parser", name);
      }
    }
    if (parser && copied != null) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "cannot specify both PARSER and COPY options");
    }
    return copied == null ? Map.of() : copied;
  }

  private static SqlError missing(String kind, QualifiedName name) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT,
        "text search %s \"%s\" does not exist".formatted(kind, String.join(".", name.parts())));
  }

  private SearchDictionaryDescriptor dictionary(int schema, String name, List<Option> options) {
    Dictionary.Template template = null;
    List<Dictionary.Parameter> parameters = new ArrayList<>();
    for (Option each : options) {
      if (each.name().equals("template")) {
        template = template(OptionText.name(each).name());
      } else {
        parameters.add(new Dictionary.Parameter(each.name(), OptionText.of(each)));
      }
    }
    if (template == null) {
      throw new SqlError(SqlState.INVALID_OBJECT_DEFINITION, "text search template is required");
    }
    var _ = Dictionary.of(template, parameters);
    return new SearchDictionaryDescriptor(editor.newId(), schema, name, template, parameters, null);
  }

  private static Dictionary.Template template(QualifiedName name) {
    for (Dictionary.Template each : Dictionary.Template.values()) {
      if (each.sqlName().equals(name.last())) {
        return each;
      }
    }
    throw name.last().matches("ispell|synonym|thesaurus")
        ? SqlError.unsupported(
            "the text search template %s, which reads files of the server,".formatted(name.last()))
        : missing("template", name);
  }

  /// An option without a value is removed.
  String alter(ObjectStatement.AlterDictionary alter) {
    SearchDictionaryDescriptor old =
        new CustomObjectEditor(editor).own(SearchDictionaryDescriptor.class, alter.name());
    List<Dictionary.Parameter> parameters = new ArrayList<>(old.parameters());
    for (Option each : alter.options()) {
      parameters.removeIf(known -> known.name().equals(each.name()));
      if (each.value() != null) {
        parameters.add(new Dictionary.Parameter(each.name(), OptionText.of(each)));
      }
    }
    var _ = Dictionary.of(old.template(), parameters);
    editor.put(
        new SearchDictionaryDescriptor(
            old.id(), old.schema(), old.name(), old.template(), parameters, old.comment()));
    return "ALTER TEXT SEARCH DICTIONARY";
  }

  String alter(ObjectStatement.AlterMapping alter) {
    SearchConfigurationDescriptor old =
        new CustomObjectEditor(editor).own(SearchConfigurationDescriptor.class, alter.name());
    Map<TokenType, List<Integer>> mappings = new TreeMap<>(old.mappings());
    List<TokenType> tokens =
        alter.tokens().isEmpty()
            ? List.copyOf(mappings.keySet())
            : alter.tokens().stream().distinct().map(TokenType::named).toList();
    List<Integer> dictionaries = Lists.map(alter.dictionaries(), this::dictionaryId);
    QualifiedName replaced = alter.replaced();
    int gone = replaced == null ? 0 : dictionaryId(replaced);
    for (TokenType token : tokens) {
      if (replaced != null) {
        mappings.computeIfPresent(
            token, (_, ids) -> Lists.map(ids, id -> id == gone ? dictionaries.getFirst() : id));
      } else if (alter.action() == ObjectStatement.MappingAction.DROP) {
        if (mappings.remove(token) == null) {
          editor.skipOrThrow(
              alter.ifExists(), mapping(SqlState.UNDEFINED_OBJECT, token, "does not exist"));
        }
      } else if (mappings.put(token, dictionaries) != null
          && alter.action() == ObjectStatement.MappingAction.ADD) {
        throw mapping(SqlState.UNIQUE_VIOLATION, token, "already exists");
      }
    }
    editor.put(old.mapped(mappings));
    return "ALTER TEXT SEARCH CONFIGURATION";
  }

  private static SqlError mapping(String state, TokenType token, String problem) {
    return new SqlError(
        state, "mapping for token type \"%s\" %s".formatted(token.alias(), problem));
  }

  private int dictionaryId(QualifiedName name) {
    return new CustomObjectEditor(editor).usable(SearchDictionaryDescriptor.class, name).id();
  }
}
