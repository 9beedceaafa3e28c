package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import org.jspecify.annotations.Nullable;

/// An object of the catalog. Immutable; stored as JSON, so that fields may be added later.
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
  @JsonSubTypes.Type(value = DatabaseDescriptor.class, name = "database"),
  @JsonSubTypes.Type(value = SubscriptionDescriptor.class, name = "subscription"),
  @JsonSubTypes.Type(value = TablespaceDescriptor.class, name = "tablespace"),
  @JsonSubTypes.Type(value = SchemaDescriptor.class, name = "schema"),
  @JsonSubTypes.Type(value = PublicationDescriptor.class, name = "publication"),
  @JsonSubTypes.Type(value = TableDescriptor.class, name = "table"),
  @JsonSubTypes.Type(value = ViewDescriptor.class, name = "view"),
  @JsonSubTypes.Type(value = SequenceDescriptor.class, name = "sequence"),
  @JsonSubTypes.Type(value = CollationDescriptor.class, name = "collation"),
  @JsonSubTypes.Type(value = OperatorDescriptor.class, name = "operator"),
  @JsonSubTypes.Type(value = CastDescriptor.class, name = "cast"),
  @JsonSubTypes.Type(value = SearchConfigurationDescriptor.class, name = "search_configuration"),
  @JsonSubTypes.Type(value = SearchDictionaryDescriptor.class, name = "search_dictionary"),
  @JsonSubTypes.Type(value = EnumDescriptor.class, name = "enum"),
  @JsonSubTypes.Type(value = DomainDescriptor.class, name = "domain"),
  @JsonSubTypes.Type(value = CompositeDescriptor.class, name = "composite"),
  @JsonSubTypes.Type(value = RangeDescriptor.class, name = "range"),
  @JsonSubTypes.Type(value = MultirangeDescriptor.class, name = "multirange"),
  @JsonSubTypes.Type(value = FunctionDescriptor.class, name = "function"),
  @JsonSubTypes.Type(value = RoleDescriptor.class, name = "role")
})
public sealed interface Descriptor
    permits DatabaseDescriptor,
        SubscriptionDescriptor,
        TablespaceDescriptor,
        SchemaDescriptor,
        PublicationDescriptor,
        TableDescriptor,
        ViewDescriptor,
        SequenceDescriptor,
        UserDefinedType,
        CollationDescriptor,
        CustomObject,
        FunctionDescriptor,
        RoleDescriptor {
  /// Returns the object's id, which is also its OID and the number in its keys.
  int id();

  String name();

  /// Returns the text set by `COMMENT`; null if there is none.
  @Nullable String comment();
}
