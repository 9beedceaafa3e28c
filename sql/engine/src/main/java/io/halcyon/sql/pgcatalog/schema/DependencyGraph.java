package io.halcyon.sql.pgcatalog.schema;

import static io.halcyon.sql.pgcatalog.ObjectClass.CONSTRAINT;
import static io.halcyon.sql.pgcatalog.ObjectClass.DEFAULT_ACL;
import static io.halcyon.sql.pgcatalog.ObjectClass.EXTENSION;
import static io.halcyon.sql.pgcatalog.ObjectClass.FUNCTION;
import static io.halcyon.sql.pgcatalog.ObjectClass.LANGUAGE;
import static io.halcyon.sql.pgcatalog.ObjectClass.RELATION;
import static io.halcyon.sql.pgcatalog.ObjectClass.RULE;
import static io.halcyon.sql.pgcatalog.ObjectClass.SCHEMA;
import static io.halcyon.sql.pgcatalog.ObjectClass.TRIGGER;
import static io.halcyon.sql.pgcatalog.ObjectClass.TYPE;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CastDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.CronObjects;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.RangeDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SearchConfigurationDescriptor;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.pgcatalog.ObjectAddress;
import io.halcyon.sql.pgcatalog.ObjectClass;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemRow;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.pgcatalog.deparse.InstalledExtensions;
import io.halcyon.sql.reference.ReferenceRecorder;
import io.halcyon.sql.search.Dictionary;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/// The dependencies between the objects of a catalog, as PostgreSQL would record them. `pg_dump`
/// orders its output by them. Computed once for a catalog version.
public final class DependencyGraph {
  public static final String NORMAL = "n";
  static final String AUTOMATIC = "a";
  static final String INTERNAL = "i";
  static final String MEMBER = "e";

  /// Objects with lower OIDs are pinned system objects. Dependencies on them are not recorded.
  private static final int UNPINNED_FROM = 12_000;

  private static final Map<CatalogSnapshot, List<Edge>> CACHE =
      Collections.synchronizedMap(new WeakHashMap<>());

  /// @param type the value of `pg_depend.deptype`
  public record Edge(ObjectAddress dependent, ObjectAddress referenced, String type) {}

  private final CatalogSnapshot catalog;
  private final ReferencedAddresses addresses;
  private final Set<Edge> edges = new LinkedHashSet<>();

  private DependencyGraph(CatalogSnapshot catalog) {
    this.catalog = catalog;
    this.addresses = new ReferencedAddresses(catalog);
  }

  public static List<Edge> of(CatalogSnapshot catalog) {
    List<Edge> known = CACHE.get(catalog);
    if (known == null) {
      DependencyGraph graph = new DependencyGraph(ReferenceRecorder.complete(catalog));
      graph.extensions();
      graph.defaultPrivileges();
      graph.partitionedIndexes();
      catalog.all().forEach(graph::object);
      known = List.copyOf(graph.edges);
      CACHE.put(catalog, known);
    }
    return known;
  }

  public static boolean isIdentity(SequenceDescriptor sequence, CatalogSnapshot catalog) {
    return catalog.find(sequence.ownerTable()) instanceof TableDescriptor table
        && Lists.any(
            table.columns(), column -> column.id() == sequence.ownerColumn() && column.identity());
  }

  void add(ObjectAddress dependent, ObjectAddress referenced, String type) {
    if (referenced.id() >= UNPINNED_FROM
        || referenced.equals(SCHEMA.at(SchemaDescriptor.PUBLIC.id()))) {
      edges.add(new Edge(dependent, referenced, type));
    }
  }

  void needs(ObjectAddress dependent, ObjectAddress referenced) {
    add(dependent, referenced, NORMAL);
  }

  void collatedBy(ObjectAddress dependent, @Nullable Collation collation) {
    if (collation != null) {
      needs(dependent, ObjectClass.COLLATION.at(collation.oid()));
    }
  }

  private void object(Descriptor object) {
    if (object instanceof Relation relation) {
      relation(relation);
    }
    if (object instanceof UserDefinedType type) {
      needs(TYPE.at(type.id()), SCHEMA.at(type.schema()));
      if (catalog.findType(type.oids().getLast()) != null) {
        add(TYPE.at(type.oids().getLast()), TYPE.at(type.id()), INTERNAL);
      }
    }
    switch (object) {
      case TableDescriptor table -> new TableDependencies(this, table, catalog).add();
      case ViewDescriptor view -> {
        columnTypes(view.id(), view.types());
        view.collations()
            .forEach((i, each) -> collatedBy(ObjectAddress.ofColumn(view.id(), i + 1), each));
      }
      case CollationDescriptor own ->
          needs(ObjectClass.COLLATION.at(own.id()), SCHEMA.at(own.schema()));
      case SequenceDescriptor sequence ->
          add(
              RELATION.at(sequence.id()),
              ObjectAddress.ofColumn(sequence.ownerTable(), sequence.ownerColumn()),
              isIdentity(sequence, catalog) ? INTERNAL : AUTOMATIC);
      case PublicationDescriptor publication -> {
        for (PublicationDescriptor.Schema entry : publication.schemas()) {
          ObjectAddress own = ObjectClass.PUBLICATION_NAMESPACE.at(entry.id());
          add(own, ObjectClass.PUBLICATION.at(publication.id()), AUTOMATIC);
          add(own, SCHEMA.at(entry.schema()), AUTOMATIC);
        }
      }
      case DomainDescriptor domain -> domain(domain);
      case CompositeDescriptor type -> {
        add(RELATION.at(type.relationId()), TYPE.at(type.id()), INTERNAL);
        for (TypeDetails.Field field : catalog.type(type.id()).fields()) {
          ObjectAddress column = ObjectAddress.ofColumn(type.relationId(), field.number());
          needs(column, TYPE.at(field.type().declaredOid()));
          collatedBy(
              column, type.attributes().get(type.numbers().indexOf(field.number())).collation());
        }
      }
      case RangeDescriptor range -> range(range);
      case FunctionDescriptor function -> function(function);
      case CustomObject custom -> custom(custom);
      default -> {
        // Other objects have no further dependencies.
      }
    }
  }

  /// A dump leaves out the types that are members of an extension.
  private void extensions() {
    InstalledExtensions.of(catalog)
        .all()
        .forEach((extension, schema) -> {
          ObjectAddress own = EXTENSION.at(extension.oid());
          needs(own, SCHEMA.at(SystemOids.schemaId(schema, catalog)));
          if (extension == Extension.UNACCENT) {
            add(ObjectClass.TEXT_SEARCH_DICTIONARY.at(SearchObjects.UNACCENT.id()), own, MEMBER);
            add(
                ObjectClass.TEXT_SEARCH_TEMPLATE.at(Dictionary.Template.UNACCENT.oid()),
                own,
                MEMBER);
          }
          if (extension == Extension.EARTHDISTANCE) {
            needs(own, EXTENSION.at(Extension.CUBE.oid()));
            add(TYPE.at(Types.EARTH.declaredOid()), own, MEMBER);
            add(TYPE.at(DomainDescriptor.arrayOf(Types.EARTH.declaredOid())), own, MEMBER);
          }
          for (SqlType type :
              Lists.filter(
                  Types.all(), each -> Extension.has(each) && Extension.of(each) == extension)) {
            add(TYPE.at(type.oid()), own, MEMBER);
          }
        });
    CronObjects cron = CronObjects.of(catalog);
    if (cron != null) {
      ObjectAddress own = EXTENSION.at(Extension.PG_CRON.oid());
      add(SCHEMA.at(cron.schema().id()), own, MEMBER);
      cron.members()
          .forEach(each -> add((each instanceof Relation ? RELATION : FUNCTION).at(each.id()), own, MEMBER));
    }
  }

  private void defaultPrivileges() {
    for (SystemRow row : SystemRow.of(DEFAULT_ACL.table, catalog, SessionContext.FOR_TEXTS)) {
      add(DEFAULT_ACL.at(row.number("oid")), SCHEMA.at(row.number("defaclnamespace")), AUTOMATIC);
    }
  }

  /// A partition's index or constraint belongs primarily (`P`) to the parent's, and secondarily
  /// (`S`) to the partition.
  private void partitionedIndexes() {
    List<SystemRow> children = SystemRow.of("pg_inherits", catalog, SessionContext.FOR_TEXTS);
    for (SystemRow row : children) {
      TableDescriptor table = DdlDeparser.tableOfIndex(row.number("inhrelid"), catalog);
      if (table != null) {
        partitionPart(RELATION.at(row.number("inhrelid")), row.number("inhparent"), table.id());
      }
    }
    if (!children.isEmpty()) {
      for (SystemRow row : SystemRow.of(CONSTRAINT.table, catalog, SessionContext.FOR_TEXTS)) {
        if (row.number("conparentid") != 0) {
          partitionPart(
              CONSTRAINT.at(row.number("oid")), row.number("conparentid"), row.number("conrelid"));
        }
      }
    }
  }

  private void partitionPart(ObjectAddress part, long parent, long partition) {
    add(part, part.kind().at(parent), "P");
    add(part, RELATION.at(partition), "S");
  }

  private void relation(Relation relation) {
    ObjectAddress own = RELATION.at(relation.id());
    needs(own, SCHEMA.at(relation.schema()));
    SqlType rows = RowTypes.withoutFields((Descriptor) relation);
    if (rows.isComposite()) {
      add(TYPE.at(rows.oid()), own, INTERNAL);
      add(TYPE.at(rows.arrayOid()), TYPE.at(rows.oid()), INTERNAL);
    }
    for (TriggerDescriptor trigger : relation.triggers()) {
      add(TRIGGER.at(trigger.id()), own, AUTOMATIC);
      needs(TRIGGER.at(trigger.id()), FUNCTION.at(trigger.function()));
    }
    String query = relation.query();
    if (query == null) {
      return;
    }
    ObjectAddress rule = RULE.at(PgDependencies.RULES_FROM + relation.id());
    add(rule, own, INTERNAL);
    addresses.of(relation.id(), StoredText.Kind.QUERY, 0).forEach(each -> needs(rule, each));
  }

  private void columnTypes(int relation, List<Integer> types) {
    for (int i = 0; i < types.size(); i++) {
      needs(ObjectAddress.ofColumn(relation, i + 1), TYPE.at(types.get(i)));
    }
  }

  /// A dump leaves out the multirange type and the constructors, which are internal to the range.
  private void range(RangeDescriptor range) {
    ObjectAddress own = TYPE.at(range.id());
    needs(own, TYPE.at(range.subtype()));
    needs(own, FUNCTION.at(range.difference()));
    collatedBy(own, range.collation());
    add(TYPE.at(range.multirangeId()), own, INTERNAL);
    for (Function constructor : range.constructors(catalog)) {
      ObjectAddress function = FUNCTION.at(constructor.id());
      int result = constructor.result().oid();
      add(function, TYPE.at(result), INTERNAL);
      needs(function, SCHEMA.at(Objects.requireNonNull(catalog.definitionOf(result)).schema()));
      constructor.arguments().forEach(argument -> needs(function, TYPE.at(argument.oid())));
    }
  }

  private void domain(DomainDescriptor domain) {
    ObjectAddress own = TYPE.at(domain.id());
    needs(own, TYPE.at(domain.type()));
    collatedBy(own, domain.collation());
    addresses.of(domain.id(), StoredText.Kind.DOMAIN_DEFAULT, 0).forEach(each -> needs(own, each));
    for (CheckDescriptor check : domain.checks()) {
      ObjectAddress constraint = CONSTRAINT.at(check.id());
      add(constraint, own, AUTOMATIC);
      addresses
          .of(domain.id(), StoredText.Kind.DOMAIN_CHECK, check.id())
          .forEach(each -> needs(constraint, each));
    }
  }

  private void function(FunctionDescriptor function) {
    ObjectAddress own = FUNCTION.at(function.id());
    needs(own, SCHEMA.at(function.schema()));
    needs(own, TYPE.at(function.result()));
    function.supportFunctions().forEach(id -> needs(own, FUNCTION.at(id)));
    needs(own, TYPE.at(RowTypes.oid(catalog.find(function.rowsOf()))));
    if (function.language() == FunctionDescriptor.Language.PLPGSQL) {
      needs(own, LANGUAGE.at(PgFunctions.PLPGSQL));
    }
    for (FunctionDescriptor.Parameter parameter : function.parameters()) {
      needs(own, TYPE.at(parameter.type()));
    }
    addresses.of(function, _ -> true).forEach(each -> needs(own, each));
  }

  private void custom(CustomObject object) {
    ObjectAddress own = ObjectClass.of(object).at(object.id());
    if (!(object instanceof CastDescriptor)) {
      needs(own, SCHEMA.at(object.namespace()));
    }
    ObjectClass needed =
        object instanceof SearchConfigurationDescriptor
            ? ObjectClass.TEXT_SEARCH_DICTIONARY
            : FUNCTION;
    object.needs().forEach(id -> needs(own, needed.at(id)));
    object.types().forEach(oid -> needs(own, TYPE.at(oid)));
  }
}
