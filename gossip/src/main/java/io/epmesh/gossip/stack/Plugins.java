package io.epmesh.gossip.stack;

import io.epmesh.base.files.FileErrors;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.jgroups.stack.Protocol;
import org.jgroups.util.Util;

/// Loads the jars of `gossip-plugins`. A plug-in registers its ids with JGroups once for the whole
/// process, so a directory keeps its first loader.
final class Plugins {
    private static final System.Logger LOG = System.getLogger(Plugins.class.getName());
    private static final Map<Path, ClassLoader> LOADERS = new ConcurrentHashMap<>();

    private Plugins() {}

    /// Lets JGroups find the plug-ins from this thread, and from those that it starts.
    static void install(Path directory) throws StackException {
        List<URL> jars = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path jar : files.filter(it -> it.toString().endsWith(".jar")).sorted().toList()) {
                check(jar);
                jars.add(jar.toUri().toURL());
            }
        } catch (StackException e) {
            throw e;
        } catch (IOException e) {
            throw new StackException(
                    "cannot read the directory %s (%s)".formatted(directory, FileErrors.reason(e)),
                    "correct gossip-plugins");
        }
        Thread.currentThread()
                .setContextClassLoader(
                        LOADERS.computeIfAbsent(
                                directory,
                                _ ->
                                        new URLClassLoader(
                                                jars.toArray(URL[]::new),
                                                Plugins.class.getClassLoader())));
    }

    /// Whether a protocol comes from outside JGroups' jar. Plug-ins use its package names too. Code
    /// sources do not tell, since they differ for the classes of a class archive.
    static boolean isPlugin(Class<?> protocol) {
        return !Objects.equals(protocol.getClassLoader(), Protocol.class.getClassLoader())
                || !protocol.getName().startsWith("org.jgroups.");
    }

    /// Closes the clients in the fields of a plug-in whose channel has ended. `aws.S3_PING` never
    /// does, which leaves a pool of connections to the garbage collector at each retry.
    static void closeClients(Protocol protocol) {
        for (Class<?> type = protocol.getClass();
                type != null && isPlugin(type);
                type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())
                        && field.getType().getName().endsWith("Client")
                        && Util.getField(field, protocol) instanceof AutoCloseable client) {
                    try {
                        client.close();
                    } catch (Exception e) {
                        LOG.log(Level.DEBUG, "gossip-plugins: cannot close {0}: {1}", field, e);
                    }
                }
            }
        }
    }

    /// A class loader skips a bad jar without a word.
    private static void check(Path jar) throws StackException {
        try {
            new JarFile(jar.toFile()).close();
        } catch (IOException e) {
            throw new StackException(
                    "cannot read %s (%s)".formatted(jar, FileErrors.reason(e)),
                    "make it readable for the peer's user, or download it again");
        }
    }
}
