package io.halcyon.testkit;

import io.halcyon.router.sql.DefaultIsolation;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Sets the isolation level of SQL transactions that name none, in the cluster of a {@link
/// HalcyonTest} class.
@Documented
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface WithDefaultIsolation {
  DefaultIsolation value();
}
