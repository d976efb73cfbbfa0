package io.picsou.common.isolation;

import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannelProvider;
import io.grpc.ManagedChannelRegistry;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.ServerProvider;
import io.grpc.ServerRegistry;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URL;
import java.util.Collections;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits gRPC's default registries to the providers in the plugin, including those that a user has
 * added to it. gRPC would also load the providers on the worker's class path, and fail with "not a
 * subtype". Thread-safe.
 *
 * <p>gRPC has no API for this, and every channel uses the default registry of load balancers. So
 * this class sets the private field in which each registry keeps its default instance.
 */
public final class GrpcProviders {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcProviders.class);

  private GrpcProviders() {}

  /**
   * Must be called before the plugin first uses gRPC. It does nothing unless a parent of gRPC's
   * class loader has providers, and it never replaces a registry that exists.
   */
  public static void isolate() {
    isolate(NameResolverRegistry.class, NameResolverProvider.class);
    isolate(LoadBalancerRegistry.class, LoadBalancerProvider.class);
    isolate(ManagedChannelRegistry.class, ManagedChannelProvider.class);
    isolate(ServerRegistry.class, ServerProvider.class);
  }

  private static void isolate(Class<?> registryType, Class<?> providerType) {
    ClassLoader plugin = providerType.getClassLoader();
    ClassLoader worker = plugin == null ? null : plugin.getParent();
    if (worker == null
        || worker.getResource("META-INF/services/" + providerType.getName()) == null) {
      return;
    }
    try {
      Field instance = registryType.getDeclaredField("instance");
      instance.setAccessible(true);
      // getDefaultRegistry() holds the same lock.
      synchronized (registryType) {
        if (instance.get(null) == null) {
          instance.set(null, newRegistry(registryType, providerType));
        }
      }
    } catch (ReflectiveOperationException
        | RuntimeException
        | LinkageError
        | ServiceConfigurationError e) {
      // An exception would keep the worker from loading any connector, also one without gRPC.
      LOG.warn(
          "Cannot limit the plugin's {} to the plugin's own providers, so those on the worker's"
              + " class path may fail its tasks. Check the gRPC libraries that were added to the"
              + " plugin's lib directory.",
          registryType.getName(),
          e);
    }
  }

  /** The four registries have methods of the same names, but no common type. */
  private static Object newRegistry(Class<?> registryType, Class<?> providerType)
      throws ReflectiveOperationException {
    Object registry = registryType.getConstructor().newInstance();
    Method register = registryType.getMethod("register", providerType);
    Method isAvailable = providerType.getDeclaredMethod("isAvailable");
    isAvailable.setAccessible(true);
    for (Object provider : ownProviders(providerType)) {
      if ((boolean) isAvailable.invoke(provider)) {
        register.invoke(registry, provider);
      }
    }
    return registry;
  }

  /** Returns the providers in the order in which gRPC prefers those of equal priority. */
  private static <P> List<P> ownProviders(Class<P> type) {
    return ServiceLoader.load(type, new OwnResources(type.getClassLoader())).stream()
        .map(ServiceLoader.Provider::get)
        .sorted(Comparator.comparing((P provider) -> provider.getClass().getName()).reversed())
        .toList();
  }

  /** A view of the plugin's class loader that does not list the resources of its parents. */
  private static final class OwnResources extends ClassLoader {
    OwnResources(ClassLoader plugin) {
      super(plugin);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
      ClassLoader plugin = getParent();
      // URL.equals may resolve host names, so the URLs are compared as text.
      List<String> inherited =
          Collections.list(plugin.getParent().getResources(name)).stream()
              .map(URL::toString)
              .toList();
      List<URL> own = Collections.list(plugin.getResources(name));
      own.removeIf(url -> inherited.contains(url.toString()));
      return Collections.enumeration(own);
    }
  }
}
