package io.halcyon.cluster.interleaving;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Loads Halcyon's classes a second time, with patches. So the product has no switch for them, the
/// JVM needs no agent, and other tests are not affected.
final class PatchedClasses extends ClassLoader {
  private static final String PREFIX = "io.halcyon.";
  private static final Set<String> SHARED =
      Stream.of(Plan.class, Outcome.class, Scenario.class, Mutant.class)
          .map(Class::getName)
          .collect(Collectors.toSet());

  static {
    registerAsParallelCapable();
  }

  private final Map<String, byte[]> patched = new HashMap<>();

  /// @throws IllegalStateException if a site does not exist
  PatchedClasses(List<Site> sites) {
    super("patched", PatchedClasses.class.getClassLoader());
    for (Site site : sites) {
      String name = PREFIX + site.type();
      patched.put(name, site.applyTo(classFile(name)));
    }
  }

  /// Performs a [Run] with these classes. Only one may be in progress.
  Outcome run(Plan plan) throws Exception {
    var run =
        (Callable<?>) loadClass(Run.class.getName()).getConstructor(Plan.class).newInstance(plan);
    FutureTask<?> result = new FutureTask<>(run);
    // Virtual threads pass the turn to each other without the operating system.
    Thread thread = Thread.ofVirtual().name("scheduler").unstarted(result);
    thread.setContextClassLoader(this);
    thread.start();
    return (Outcome) result.get();
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith(PREFIX) || name.startsWith(PREFIX + "proto.") || SHARED.contains(name)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      if (loaded != null) {
        return loaded;
      }
      byte[] bytes = classFile(name);
      return defineClass(name, bytes, 0, bytes.length);
    }
  }

  private byte[] classFile(String name) {
    byte[] changed = patched.get(name);
    if (changed != null) {
      return changed;
    }
    try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new IllegalStateException("there is no class " + name);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
