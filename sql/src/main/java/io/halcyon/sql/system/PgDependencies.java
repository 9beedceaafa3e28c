package io.halcyon.sql.system;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.OwnType;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.session.SessionContext;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// `pg_depend`, as far as it tells whose a sequence is and in which order objects can be made, and
/// `pg_rewrite`, by way of which views depend on what they read. Stateless.
final class PgDependencies {
  private static final long TYPES = 1247;
  private static final long FUNCTIONS = 1255;
  private static final long CLASSES = 1259;
  private static final long DEFAULTS = 2604;
  static final long CONSTRAINTS = 2606;
  private static final long SCHEMAS = 2615;
  private static final long RULES = 2618;
  private static final long EXTENSIONS = 3079;

  /// The rules of views have an OID of their own, which nothing else is near to.
  private static final long RULES_FROM = 3L << 29;

  private static final Pattern STRING = Pattern.compile("'([^']*)'");

  /// An object, by its system table and its OID there.
  private record Address(long catalog, long id) {}

  private PgDependencies() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_depend", PgDependencies::dependencies),
        SystemTable.of("pg_catalog.pg_rewrite", PgDependencies::rules));
  }

  private static void rules(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof Relation view && view.query() != null) {
        var _ =
            rows.next()
                .set("oid", RULES_FROM + view.id())
                .set("rulename", "_RETURN")
                .set("ev_class", view.id())
                .set("ev_type", "1")
                .set("ev_enabled", "O")
                .set("is_instead", true);
      }
    }
  }

  private static void dependencies(
      CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    ofExtensions(rows, catalog);
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof Relation relation) {
        add(rows, relation(relation.id()), new Address(SCHEMAS, relation.schema()), "n");
        ofQuery(rows, relation, catalog);
      }
      switch (descriptor) {
        case TableDescriptor table -> {
          ofDefaults(rows, table);
          ofKeys(rows, table, catalog);
        }
        case SequenceDescriptor sequence -> ofSequence(rows, sequence, catalog);
        case DomainDescriptor domain -> ofDomain(rows, domain, catalog);
        case CompositeDescriptor type -> ofComposite(rows, type, catalog);
        case FunctionDescriptor function -> ofFunction(rows, function, catalog);
        default -> {
          // Nothing more has to be there before it.
        }
      }
    }
  }

  /// A dump leaves out the types that are members of an extension.
  private static void ofExtensions(SystemRows rows, CatalogSnapshot catalog) {
    InstalledExtensions.of(catalog)
        .all()
        .forEach((extension, schema) -> {
          Address own = new Address(EXTENSIONS, extension.oid());
          if (catalog.schema(schema) != null) {
            add(rows, own, new Address(SCHEMAS, PgServer.schemaId(schema, catalog)), "n");
          }
          if (extension == Extension.CITEXT) {
            add(rows, new Address(TYPES, Types.CITEXT.oid()), own, "e");
            add(rows, new Address(TYPES, Types.CITEXT.arrayOid()), own, "e");
          }
        });
  }

  private static void ofQuery(SystemRows rows, Relation view, CatalogSnapshot catalog) {
    String query = view.query();
    if (query == null) {
      return;
    }
    Address rule = new Address(RULES, RULES_FROM + view.id());
    add(rows, rule, relation(view.id()), "i");
    ofIndexes(rows, rule, query, catalog);
    for (int used : Dependencies.needs(view)) {
      add(rows, rule, relation(used), "n");
      // Who groups by a primary key may name the other columns. Whether it does is not kept.
      if (query.contains(" GROUP BY ")
          && catalog.find(used) instanceof TableDescriptor table
          && table.hasPrimaryKey()) {
        add(rows, rule, new Address(CONSTRAINTS, SystemTexts.constraintId(table.primary())), "n");
      }
    }
  }

  /// Dumps have indexes after views. A query keeps one as a string, which has its schema.
  private static void ofIndexes(
      SystemRows rows, Address rule, String query, CatalogSnapshot catalog) {
    for (Matcher found = STRING.matcher(query); found.find(); ) {
      List<String> name = QuotedName.parts(found.group(1));
      SchemaDescriptor schema = name.size() == 2 ? catalog.schema(name.getFirst()) : null;
      TableDescriptor table =
          schema == null ? null : catalog.tableOfIndex(schema.id(), name.getLast());
      IndexDescriptor index = table == null ? null : table.index(name.getLast());
      if (index != null) {
        add(rows, rule, relation(index.id()), "n");
      }
    }
  }

  private static void ofDefaults(SystemRows rows, TableDescriptor table) {
    for (ColumnDescriptor column : SystemTexts.visible(table)) {
      if (column.defaultText() != null && !column.identity()) {
        Address own = new Address(DEFAULTS, PgRelations.defaultId(table, column));
        ExpressionTexts.sequences(column.defaultText())
            .forEach(id -> add(rows, own, relation(id), "n"));
      }
    }
  }

  /// An index belongs to its constraint, and a foreign key needs the index that it refers to.
  private static void ofKeys(SystemRows rows, TableDescriptor table, CatalogSnapshot catalog) {
    for (IndexDescriptor index : table.indexes()) {
      if (index.constraint()) {
        Address constraint = new Address(CONSTRAINTS, SystemTexts.constraintId(index));
        add(rows, relation(index.id()), constraint, "i");
      }
    }
    for (ForeignKeyDescriptor key : table.foreignKeys()) {
      IndexDescriptor index = catalog.table(key.table()).indexNumbered(key.index());
      if (index != null) {
        add(rows, new Address(CONSTRAINTS, key.id()), relation(index.id()), "n");
      }
    }
  }

  private static void ofSequence(
      SystemRows rows, SequenceDescriptor sequence, CatalogSnapshot catalog) {
    if (catalog.find(sequence.ownerTable()) instanceof TableDescriptor table) {
      boolean identity =
          table.columns().stream()
              .anyMatch(column -> column.id() == sequence.ownerColumn() && column.identity());
      add(rows, relation(sequence.id()), relation(table.id()), identity ? "i" : "a");
      var _ = rows.set("refobjsubid", sequence.ownerColumn());
    }
  }

  private static void ofDomain(SystemRows rows, DomainDescriptor domain, CatalogSnapshot catalog) {
    Address own = new Address(TYPES, domain.id());
    SqlType base = catalog.type(domain.type());
    if (catalog.find(base.isArray() ? base.elementOid() : base.oid()) instanceof OwnType type) {
      add(rows, own, new Address(TYPES, type.id()), "n");
    }
    if (domain.defaultText() != null) {
      ExpressionTexts.sequences(domain.defaultText())
          .forEach(id -> add(rows, own, relation(id), "n"));
    }
  }

  private static void ofComposite(
      SystemRows rows, CompositeDescriptor type, CatalogSnapshot catalog) {
    for (Descriptor other : catalog.all()) {
      if (other instanceof OwnType part && type.has(part)) {
        add(rows, new Address(TYPES, type.id()), new Address(TYPES, part.id()), "n");
      }
    }
  }

  /// Dumps have functions before tables and views, unless they say otherwise.
  private static void ofFunction(
      SystemRows rows, FunctionDescriptor function, CatalogSnapshot catalog) {
    Address own = new Address(FUNCTIONS, function.id());
    add(rows, own, new Address(SCHEMAS, function.schema()), "n");
    function.relations().forEach(id -> add(rows, own, relation(id), "n"));
    for (Descriptor other : catalog.all()) {
      if (other instanceof OwnType type && function.has(type)) {
        add(rows, own, new Address(TYPES, type.id()), "n");
      } else if (other instanceof Relation caller
          && !function.relations().contains(caller.id())
          && Dependencies.calls(other, function, catalog)) {
        add(
            rows,
            caller.query() == null
                ? relation(caller.id())
                : new Address(RULES, RULES_FROM + caller.id()),
            own,
            "n");
      }
    }
  }

  private static Address relation(int id) {
    return new Address(CLASSES, id);
  }

  private static void add(SystemRows rows, Address dependent, Address needed, String kind) {
    var _ =
        rows.next()
            .set("classid", dependent.catalog())
            .set("objid", dependent.id())
            .set("refclassid", needed.catalog())
            .set("refobjid", needed.id())
            .all(0, "objsubid", "refobjsubid")
            .set("deptype", kind);
  }
}
