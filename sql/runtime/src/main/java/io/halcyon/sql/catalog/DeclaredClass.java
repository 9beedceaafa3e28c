package io.halcyon.sql.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.type.SqlType;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The access method and operator class with which a part of an index was declared, where the
/// stored structure does not imply them. Catalogs and dumps show these. The names are stored.
///
/// @param method `gist`, `gin`, or `btree` for a pattern class
/// @param name null for the default class of the part's type
/// @param options the parameters of the class, which have no effect
/// @param place the declared position in a GiST index, whose key has its ranges last; otherwise -1
/// @param collates whether the part has its collation from the class, and not from a clause
public record DeclaredClass(
    String method,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String name,
    Map<String, String> options,
    int place,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean collates) {
  public DeclaredClass {
    options = Map.copyOf(options);
  }

  public boolean isGist() {
    return method.equals("gist");
  }

  public boolean isOfPatterns() {
    return method.equals("btree");
  }

  /// Returns the name of the class; null for a default class of GIN.
  public @Nullable String className(SqlType type) {
    GistClass gist = isGist() ? GistClass.find(name, type) : null;
    return gist == null ? name : gist.name();
  }

  /// Returns the extension that provides the class; null for PostgreSQL's core.
  public @Nullable Extension extension(SqlType type) {
    if (isOfPatterns()) {
      return "citext_pattern_ops".equals(name) ? Extension.CITEXT : null;
    }
    GistClass gist = isGist() ? GistClass.find(name, type) : null;
    return isGist() ? (gist == null ? null : gist.extension()) : Extension.INTARRAY;
  }
}
