package io.halcyon.sql.catalog;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.search.Configuration;
import io.halcyon.sql.search.Dictionary;
import io.halcyon.sql.search.Language;
import io.halcyon.sql.search.TokenType;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Resolves the built-in and user-defined text search configurations and dictionaries. Built-in
/// names come first, so that a new object cannot change what stored SQL means.
///
/// @param catalog null outside a session, where only the built-in objects exist
public record SearchObjects(@Nullable CatalogSnapshot catalog, List<String> path) {
  public static final SearchObjects BUILT_IN = new SearchObjects(null, List.of());

  private static final int SYSTEM_SCHEMA = 11;
  private static final String SYSTEM = "pg_catalog";

  /// The extension's dictionary, which is found in any schema.
  public static final SearchDictionaryDescriptor UNACCENT =
      new SearchDictionaryDescriptor(
          15_209,
          SYSTEM_SCHEMA,
          "unaccent",
          Dictionary.Template.UNACCENT,
          List.of(new Dictionary.Parameter("rules", "unaccent")),
          null);

  private static final Map<Integer, CustomObject> OBJECTS = new TreeMap<>();
  private static final Map<Integer, Configuration> CONFIGURATIONS = new HashMap<>();

  static {
    Map<Dictionary, Integer> ids = new HashMap<>();
    List<SearchDictionaryDescriptor> dictionaries = new ArrayList<>(List.of(UNACCENT));
    dictionaries.add(
        new SearchDictionaryDescriptor(
            3_765, SYSTEM_SCHEMA, "simple", Dictionary.Template.SIMPLE, List.of(), null));
    for (Language language : Language.values()) {
      dictionaries.add(
          new SearchDictionaryDescriptor(
              Dictionary.Template.SNOWBALL.oid() + language.configurationOid() % 100,
              SYSTEM_SCHEMA,
              language.sqlName() + "_stem",
              Dictionary.Template.SNOWBALL,
              List.of(
                  new Dictionary.Parameter("language", language.sqlName()),
                  new Dictionary.Parameter("stopwords", language.sqlName())),
              null));
    }
    for (SearchDictionaryDescriptor each : dictionaries) {
      OBJECTS.put(each.id(), each);
      ids.put(each.compiled(), each.id());
    }
    define(3_748, "simple", Configuration.SIMPLE, ids);
    for (Language each : Language.values()) {
      define(each.configurationOid(), each.sqlName(), Configuration.of(each), ids);
    }
  }

  private static void define(
      int id, String name, Configuration configuration, Map<Dictionary, Integer> ids) {
    Map<TokenType, List<Integer>> mappings = new TreeMap<>();
    for (TokenType type : TokenType.values()) {
      for (Dictionary only : configuration.dictionariesOf(type)) {
        mappings.put(type, List.of(Objects.requireNonNull(ids.get(only))));
      }
    }
    OBJECTS.put(id, new SearchConfigurationDescriptor(id, SYSTEM_SCHEMA, name, mappings, null));
    CONFIGURATIONS.put(id, configuration);
  }

  public static SearchObjects of(@Nullable CatalogView view) {
    return view == null ? BUILT_IN : new SearchObjects(view.snapshot(), view.searchPath());
  }

  /// Returns the class of the objects that a type's values name; null if it is neither `regconfig`
  /// nor `regdictionary`.
  public static @Nullable Class<? extends CustomObject> kindOf(SqlType type) {
    return switch (type.oid()) {
      case 3_734 -> SearchConfigurationDescriptor.class;
      case 3_769 -> SearchDictionaryDescriptor.class;
      default -> null;
    };
  }

  /// Returns whether a call, or one among its operands, may need a user-defined object.
  public static boolean mayNeedCatalog(BoundExpression expression) {
    return needsCatalog(expression)
        || BoundTrees.anyChild(expression, SearchObjects::mayNeedCatalog);
  }

  /// Returns whether an expression is a call that may be given a user-defined object.
  public static boolean needsCatalog(BoundExpression expression) {
    if (!(expression instanceof BoundExpression.Call call) || call.arguments().size() < 2) {
      return false;
    }
    BoundExpression first = call.arguments().getFirst();
    return kindOf(first.type()) != null
        && !(first instanceof BoundExpression.Constant constant
            && !(constant.value() instanceof Long oid && oid >= CatalogSnapshot.FIRST_USER_ID));
  }

  public <D extends CustomObject> List<D> all(Class<D> kind) {
    List<D> all = new ArrayList<>(CatalogSnapshot.only(kind, List.copyOf(OBJECTS.values())));
    if (catalog != null) {
      all.addAll(catalog.ofKind(kind));
    }
    return all;
  }

  public <D extends CustomObject> @Nullable D find(Class<D> kind, long oid) {
    Descriptor found =
        oid < CatalogSnapshot.FIRST_USER_ID || catalog == null
            ? OBJECTS.get((int) oid)
            : catalog.find((int) oid);
    return kind.isInstance(found) ? kind.cast(found) : null;
  }

  public <D extends CustomObject> @Nullable D find(Class<D> kind, List<String> name) {
    List<String> schemas = name.size() == 1 ? path : List.of(name.get(name.size() - 2));
    for (CustomObject each : OBJECTS.values()) {
      if (kind.isInstance(each)
          && each.name().equals(name.getLast())
          && (name.size() == 1 || schemas.contains(SYSTEM) || each.id() == UNACCENT.id())) {
        return kind.cast(each);
      }
    }
    for (String schemaName : schemas) {
      SchemaDescriptor schema = catalog == null ? null : catalog.schema(schemaName);
      D found = schema == null ? null : inSchema(kind, schema.id(), name.getLast());
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  private <D extends CustomObject> @Nullable D inSchema(Class<D> kind, int schema, String name) {
    List<D> found =
        catalog == null
            ? List.of()
            : CatalogSnapshot.only(kind, catalog.holders(new ObjectName(schema, name)));
    return found.isEmpty() ? null : found.getFirst();
  }

  /// As {@link #find}, but refuses a {@linkplain ShadowedBuiltIns shadowed} name.
  private <D extends CustomObject> @Nullable D resolve(Class<D> kind, List<String> name) {
    D found = find(kind, name);
    if (catalog != null && found != null && OBJECTS.containsKey(found.id())) {
      ShadowedBuiltIns.refuse(
          name, path, catalog, schema -> inSchema(kind, schema, name.getLast()) != null);
    }
    return found;
  }

  /// Returns the id of the built-in object that a literal of a type names; null if there is none.
  public static @Nullable Integer builtInId(SqlType type, String literal) {
    Class<? extends CustomObject> kind = kindOf(type);
    CustomObject found =
        kind == null || literal.isBlank() ? null : BUILT_IN.find(kind, QuotedName.parts(literal));
    return found == null ? null : found.id();
  }

  /// @throws SqlError 42704 if there is none
  public <D extends CustomObject> D require(Class<D> kind, List<String> name) {
    D found = resolve(kind, name);
    if (found == null) {
      throw missing(kind, String.join(".", name));
    }
    return found;
  }

  /// @throws SqlError 42704 if there is none
  public <D extends CustomObject> D require(Class<D> kind, long oid) {
    D found = find(kind, oid);
    if (found == null) {
      throw missing(kind, Long.toString(oid));
    }
    return found;
  }

  public static SqlError missing(Class<? extends CustomObject> kind, String name) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT,
        "text search %s \"%s\" does not exist"
            .formatted(
                kind.equals(SearchDictionaryDescriptor.class) ? "dictionary" : "configuration",
                name));
  }

  /// Returns whether an object's unqualified name resolves to it.
  public boolean isVisible(CustomObject object) {
    return object.equals(find(object.getClass(), List.of(object.name())));
  }

  public String qualifiedName(CustomObject object) {
    return QuotedName.joined(
        List.of(
            catalog == null || object.namespace() == SYSTEM_SCHEMA
                ? SYSTEM
                : catalog.schemaName(object.namespace()),
            object.name()));
  }

  /// Returns the configuration that a setting or a trigger argument names.
  public SearchConfigurationDescriptor configuration(String name) {
    return require(SearchConfigurationDescriptor.class, QuotedName.parts(name));
  }

  /// Returns the value that `SET` stores for the default configuration.
  ///
  /// @throws SqlError 22023 if there is no such configuration
  public String settingValue(String name) {
    CustomObject found = resolve(SearchConfigurationDescriptor.class, QuotedName.parts(name));
    if (found == null) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "invalid value for parameter \"%s\": \"%s\"".formatted(Configuration.SETTING, name));
    }
    return qualifiedName(found);
  }

  /// @throws SqlError 42704 if there is no such configuration
  public Configuration compiled(long oid) {
    SearchConfigurationDescriptor found = require(SearchConfigurationDescriptor.class, oid);
    Configuration builtIn = CONFIGURATIONS.get(found.id());
    return builtIn != null
        ? builtIn
        : Objects.requireNonNull(catalog)
            .customObjects()
            .compiled
            .computeIfAbsent(found.id(), _ -> compile(found));
  }

  private Configuration compile(SearchConfigurationDescriptor configuration) {
    Map<TokenType, List<Dictionary>> mappings = new TreeMap<>();
    configuration
        .mappings()
        .forEach((type, ids) ->
            mappings.put(
                type,
                Lists.map(ids, id -> require(SearchDictionaryDescriptor.class, id).compiled())));
    return new Configuration(mappings);
  }
}
