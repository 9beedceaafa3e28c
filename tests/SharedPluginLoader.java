import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Loads javac's plugins once for all compilations of a Maven run. By default each compilation loads
/// Error Prone anew and the JIT compiles it anew, which nearly doubles its cost.
///
/// The pom names this class in javac's option `-XDprocloader`, and `tests/run` puts it on Maven's
/// boot class path. Where it is missing, javac uses its own loader, and the checks are the same.
public final class SharedPluginLoader extends ClassLoader {
  private static final Map<String, ClassLoader> BY_PATH = new ConcurrentHashMap<>();

  public SharedPluginLoader(URL[] path, ClassLoader parent) {
    super(BY_PATH.computeIfAbsent(Arrays.toString(path), _ -> new URLClassLoader(path, parent)));
  }
}
