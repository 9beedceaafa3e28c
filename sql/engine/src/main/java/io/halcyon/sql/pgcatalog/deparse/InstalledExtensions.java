package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bind.ResolvedFunctions;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.OperatorClass;
import io.halcyon.sql.catalog.RangeDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SearchDictionaryDescriptor;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.search.Dictionary;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The extensions that a database has created or uses, each with its schema. PostgreSQL needs them
/// before it can restore a dump. Immutable.
///
/// An extension that is used without `CREATE EXTENSION` is placed in the schema with which stored
/// SQL qualifies its objects, or else in `public`.
public final class InstalledExtensions {
  private static final String SYSTEM = "pg_catalog";

  /// Matches a string literal or comment, which is skipped, or a name with an optional qualifier
  /// and opening parenthesis.
  private static final Pattern NAME =
      Pattern.compile("'[^']*+'|--[^\\n]*+|(?:\"?([\\w$]++)\"?\\.)?\"?([\\w$]++)\"?(\\s*+\\()?");

  /// Names of functions that may also precede a parenthesis as keywords or aliases.
  private static final Set<String> COMMON_NAMES = Set.of("index", "idx", "sort");

  /// Spellings that only their operand types attribute to an extension: `%` may also be modulo.
  private static final Map<Extension, List<String>> AMBIGUOUS =
      Map.of(
          Extension.PG_TRGM, List.of(" % ", ".%)", "<->"),
          Extension.BTREE_GIST, List.of("<->"),
          Extension.EARTHDISTANCE, List.of("<@>", "earth("),
          Extension.CUBE, List.of("\"cube\"("),
          Extension.INTARRAY, List.of("sort(", "idx("));

  private static final Map<CatalogSnapshot, InstalledExtensions> CACHE =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final Map<Extension, String> schemas;

  private InstalledExtensions(Map<Extension, String> schemas) {
    this.schemas = Collections.unmodifiableMap(schemas);
  }

  public static InstalledExtensions of(CatalogSnapshot catalog) {
    InstalledExtensions known = CACHE.get(catalog);
    if (known == null) {
      known = new InstalledExtensions(new Search(catalog).run());
      CACHE.put(catalog, known);
    }
    return known;
  }

  /// Returns the schema in which `CREATE EXTENSION` recorded an extension, or null if there is
  /// none.
  public static @Nullable SchemaDescriptor recordedSchema(
      Extension extension, CatalogSnapshot catalog) {
    for (SchemaDescriptor schema : catalog.ofKind(SchemaDescriptor.class)) {
      if (schema.extensions().contains(extension.sqlName())) {
        return schema;
      }
    }
    return null;
  }

  /// Returns the installed extensions with the names of their schemas.
  public Map<Extension, String> all() {
    return schemas;
  }

  /// Returns the name of an extension's schema, or `pg_catalog` if it is not installed.
  public String schemaOf(Extension extension) {
    return schemas.getOrDefault(extension, SYSTEM);
  }

  public boolean isOnPath(Extension extension, List<String> path) {
    return schemaOf(extension).equals(SYSTEM) || path.contains(schemaOf(extension));
  }

  /// Returns the SQL name of an extension's object, qualified unless its schema is on the search
  /// path.
  public String name(Extension extension, String object, List<String> path) {
    return isOnPath(extension, path)
        ? QuotedName.of(object)
        : QuotedName.joined(List.of(schemaOf(extension), object));
  }

  /// Returns whether a qualified name refers to a user-defined type.
  static boolean isUserDefinedType(List<String> name, CatalogSnapshot catalog) {
    SchemaDescriptor schema = name.size() == 2 ? catalog.schema(name.getFirst()) : null;
    return schema != null && catalog.userType(schema.id(), name.getLast()) != null;
  }

  /// Returns the extensions whose operator classes an index uses.
  public static Set<Extension> ofIndex(TableDescriptor table, IndexDescriptor index) {
    Set<Extension> used = EnumSet.noneOf(Extension.class);
    for (IndexDescriptor.Part part : index.parts()) {
      if (part.declared() != null) {
        Extension extension = part.declared().extension(part.typeIn(table));
        if (extension != null) {
          used.add(extension);
        }
      } else if (part.terms() == OperatorClass.GIN_TRGM_OPS) {
        used.add(Extension.PG_TRGM);
      } else if (part.terms() == OperatorClass.SCALAR) {
        used.add(Extension.BTREE_GIN);
      } else if (IndexDeparser.method(table, index).equals("gist")
          && !part.typeIn(table).isRanges()
          && !part.typeIn(table).equals(Types.POINT)) {
        used.add(Extension.BTREE_GIST);
      }
    }
    return used;
  }

  /// One scan of a catalog for uses of extensions.
  private static final class Search {
    private final CatalogSnapshot catalog;
    private final Set<Extension> used = EnumSet.of(Extension.PLPGSQL);
    private final Map<Extension, String> schemas = new EnumMap<>(Map.of(Extension.PLPGSQL, SYSTEM));

    Search(CatalogSnapshot catalog) {
      this.catalog = catalog;
    }

    Map<Extension, String> run() {
      for (Extension extension : Extension.values()) {
        SchemaDescriptor noted = recordedSchema(extension, catalog);
        if (noted != null) {
          used.add(extension);
          // The schema cron is a member of its extension, and so cannot contain it.
          schemas.put(extension, extension == Extension.PG_CRON ? SYSTEM : noted.name());
        }
      }
      for (Descriptor object : catalog.all()) {
        StoredTexts.sqlOf(object).forEach(this::inText);
        inObject(object);
      }
      if (used.contains(Extension.EARTHDISTANCE)) {
        used.add(Extension.CUBE);
      }
      String usual =
          catalog.schema(SchemaDescriptor.PUBLIC_NAME) == null
              ? SYSTEM
              : SchemaDescriptor.PUBLIC_NAME;
      used.forEach(extension -> schemas.putIfAbsent(extension, usual));
      return schemas;
    }

    private void inObject(Descriptor object) {
      switch (object) {
        case TableDescriptor table -> {
          table.columns().forEach(column -> inType(column.declaredType()));
          table.columns().forEach(column -> inType(column.type()));
          table.indexes().forEach(index -> used.addAll(ofIndex(table, index)));
        }
        case ViewDescriptor view -> view.types().forEach(this::inType);
        case DomainDescriptor domain -> inType(domain.type());
        case RangeDescriptor range -> inType(range.subtype());
        case CustomObject custom -> {
          custom.types().forEach(this::inType);
          if (custom.needs().contains(SearchObjects.UNACCENT.id())
              || (custom instanceof SearchDictionaryDescriptor dictionary
                  && dictionary.template() == Dictionary.Template.UNACCENT)) {
            used.add(Extension.UNACCENT);
          }
        }
        case CompositeDescriptor type -> type.attributes().forEach(each -> inType(each.type()));
        case FunctionDescriptor function -> {
          inType(function.result());
          inText(function.body());
          for (FunctionDescriptor.Parameter each : function.parameters()) {
            inType(each.type());
            inText(Objects.requireNonNullElse(each.defaultText(), ""));
          }
        }
        default -> {
          // Other objects reference no type.
        }
      }
      if (object instanceof Relation relation) {
        inResolutions(relation);
      }
    }

    private void inType(int oid) {
      SqlType type = Types.findDeclared(DomainDescriptor.idOf(oid));
      if (type != null && Extension.has(type)) {
        used.add(Extension.of(type));
      }
    }

    private void inText(String stored) {
      String text = stored.replace(new IdName(IdName.Kind.BUILT_IN, 0) + ".", "");
      for (Matcher found = NAME.matcher(text); found.find(); ) {
        String name = Objects.requireNonNullElse(found.group(2), "").toLowerCase(Locale.ROOT);
        if (Extension.hasView(name)) {
          used.add(Extension.PG_STAT_STATEMENTS);
        }
        SqlType type = Types.findDeclared(name);
        Extension extension =
            type != null && Extension.has(type)
                ? Extension.of(type)
                : found.group(3) == null ? null : Extension.ofFunctions(name);
        boolean commonName =
            type == null
                ? COMMON_NAMES.contains(name)
                : type.equals(Types.VECTOR) || Extension.needsVersion17(type.oid());
        if (commonName && (type == null || !isCastTo(name, text, found))) {
          continue;
        }
        if (extension != null && catalog.routines().named(name).isEmpty()) {
          used.add(extension);
          String schema = found.group(1);
          if (schema != null && catalog.schema(schema) != null) {
            schemas.putIfAbsent(extension, schema);
          }
        }
      }
    }

    /// Only a cast counts as a use, because many columns and some user-defined types are named like
    /// `vector`.
    private boolean isCastTo(String type, String text, Matcher name) {
      boolean cast =
          text.startsWith("::", name.start() - "::".length())
              || (text.startsWith(" AS ", name.start() - " AS ".length())
                  && (name.group(3) != null || text.startsWith(")", name.end())));
      String schema = Objects.requireNonNullElse(name.group(1), SchemaDescriptor.PUBLIC_NAME);
      return cast && !isUserDefinedType(List.of(schema, type), catalog);
    }

    /// Binds the stored SQL that has {@link #AMBIGUOUS} spellings.
    private void inResolutions(Relation relation) {
      CatalogView names = SystemTables.viewForStoredSql(catalog);
      for (String text : StoredTexts.sqlOf((Descriptor) relation)) {
        List<Extension> possible =
            Lists.filter(
                AMBIGUOUS.keySet(),
                each ->
                    !used.contains(each)
                        && Lists.any(AMBIGUOUS.getOrDefault(each, List.of()), text::contains));
        if (possible.isEmpty()) {
          continue;
        }
        ResolvedFunctions found =
            text.equals(relation.query())
                ? ResolvedFunctions.of(
                    (Query) Parser.stored(text), names.inside(relation), SessionContext.FOR_TEXTS)
                : RowExpressions.ofPolicy(
                        names, SessionContext.FOR_TEXTS, catalog.described(relation))
                    .resolutions(new Parser(ParserConfig.DEFAULT).expression(text));
        used.addAll(Lists.filter(possible, found::uses));
      }
    }
  }
}
