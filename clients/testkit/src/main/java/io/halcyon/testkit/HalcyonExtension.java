package io.halcyon.testkit;

import io.halcyon.client.HalcyonClient;
import java.io.IOException;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/// Starts the cluster of a {@link HalcyonTest} class on first use, and injects it until the class
/// finishes.
///
/// Uses only the API common to JUnit 5 and 6: `Store.computeIfAbsent` is new in 6, and versions
/// before 5.13 do not close a stored `AutoCloseable`.
public final class HalcyonExtension implements ParameterResolver, AfterAllCallback {
  private static final Namespace NAMESPACE = Namespace.create(HalcyonExtension.class);

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == EmbeddedCluster.class || type == HalcyonClient.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    EmbeddedCluster cluster = cluster(context);
    return parameter.getParameter().getType() == HalcyonClient.class ? cluster.client() : cluster;
  }

  @Override
  public void afterAll(ExtensionContext context) {
    // The store of a nested class removes nothing from that of the enclosing class.
    EmbeddedCluster cluster =
        context
            .getStore(NAMESPACE)
            .remove(outermost(context.getRequiredTestClass()), EmbeddedCluster.class);
    if (cluster != null) {
      cluster.close();
    }
  }

  private static EmbeddedCluster cluster(ExtensionContext context) {
    Class<?> owner = outermost(context.getRequiredTestClass());
    // Find the context of the outermost class, so that nested classes share its cluster.
    ExtensionContext scope = context;
    while (scope.getParent().flatMap(ExtensionContext::getTestClass).isPresent()) {
      scope = scope.getParent().orElseThrow();
    }
    return startOnce(scope, owner);
  }

  private static EmbeddedCluster startOnce(ExtensionContext scope, Class<?> owner) {
    // Tests of one class may run in parallel.
    synchronized (scope) {
      Store store = scope.getStore(NAMESPACE);
      EmbeddedCluster cluster = store.get(owner, EmbeddedCluster.class);
      if (cluster == null) {
        cluster = start(owner);
        store.put(owner, cluster);
      }
      return cluster;
    }
  }

  private static Class<?> outermost(Class<?> type) {
    Class<?> enclosing = type.getEnclosingClass();
    return enclosing == null ? type : outermost(enclosing);
  }

  private static EmbeddedCluster start(Class<?> owner) {
    HalcyonTest wanted =
        AnnotationSupport.findAnnotation(owner, HalcyonTest.class)
            .orElseThrow(() ->
                new ParameterResolutionException(
                    owner.getName() + " needs the annotation @HalcyonTest"));
    ClusterBuilder builder = Halcyon.cluster(wanted.nodes()).shards(wanted.shards());
    AnnotationSupport.findAnnotation(owner, WithDefaultIsolation.class)
        .ifPresent(level -> builder.defaultIsolation(level.value()));
    if (AnnotationSupport.isAnnotated(owner, WithSpreadTables.class)) {
      builder.spreadTables();
    }
    try {
      return builder.start();
    } catch (IOException e) {
      throw new ParameterResolutionException("the cluster does not start: " + e.getMessage(), e);
    }
  }
}
