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

/// Loads the jars in the `gossip-plugins` directory. A plug-in can register its ids with JGroups
/// only once in a process, so the class loader of a directory is created once and reused.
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

    /// Whether a protocol comes from outside JGroups' jar. The package name alone does not show
    /// that, since plug-ins use JGroups' package names too. Nor does the `CodeSource`, which
    /// differs for classes that are loaded from a class-data archive.
    static boolean isPlugin(Class<?> protocol) {
        return !Objects.equals(protocol.getClassLoader(), Protocol.class.getClassLoader())
                || !protocol.getName().startsWith("org.jgroups.");
    }

    /// Closes the client objects in the fields of a plug-in whose channel has closed. `aws.S3_PING`
    /// never closes its client, so each retry would leave a connection pool open until it is
    /// garbage-collected.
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

    /// Checks that a jar can be opened, since a class loader would skip a bad jar silently.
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
