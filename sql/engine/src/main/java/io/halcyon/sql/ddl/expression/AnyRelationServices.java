package io.halcyon.sql.ddl.expression;

import io.halcyon.sql.context.FixedIdentity;
import io.halcyon.sql.context.NameLookup;
import io.halcyon.sql.context.ObjectAccess;
import io.halcyon.sql.context.PartialServices;
import io.halcyon.sql.context.RoleSwitch;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionIdentity;
import io.halcyon.sql.context.UserPrivileges;
import io.halcyon.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// The services for binding an expression only to find its columns. They resolve every `regclass`
/// literal to 0, because its relation does not affect those. They check nothing: the statement that
/// stores the expression binds it with its own services.
enum AnyRelationServices implements PartialServices, NameLookup {
  INSTANCE;

  @Override
  public SessionIdentity identity() {
    return FixedIdentity.UNAUTHENTICATED;
  }

  @Override
  public UserPrivileges privileges() {
    return UserPrivileges.NONE;
  }

  @Override
  public ObjectAccess objectAccess() {
    return ObjectAccess.WITHOUT_LOOKUPS;
  }

  @Override
  public RoleSwitch roleSwitch() {
    return RoleSwitch.NONE;
  }

  @Override
  public NameLookup nameLookup() {
    return this;
  }

  @Override
  public Long relationOid(String name) {
    return 0L;
  }

  @Override
  public @Nullable Long typeOid(String name) {
    return NameLookup.NONE.typeOid(name);
  }

  @Override
  public @Nullable Long schemaOid(String name) {
    return NameLookup.NONE.schemaOid(name);
  }

  @Override
  public @Nullable Long roleOid(String name, SessionContext session) {
    return NameLookup.NONE.roleOid(name, session);
  }

  @Override
  public @Nullable SqlType findType(int oid) {
    return NameLookup.NONE.findType(oid);
  }

  @Override
  public boolean isSearchable(String name) {
    return NameLookup.NONE.isSearchable(name);
  }

  @Override
  public @Nullable Boolean relationVisible(long oid) {
    return NameLookup.NONE.relationVisible(oid);
  }

  @Override
  public @Nullable Boolean typeVisible(long oid) {
    return NameLookup.NONE.typeVisible(oid);
  }
}
