package io.halcyon.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Spreads the rows of new tables over all shards of a {@link HalcyonTest} class's cluster; see
/// {@link ClusterBuilder#spreadTables}.
@Documented
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface WithSpreadTables {}
