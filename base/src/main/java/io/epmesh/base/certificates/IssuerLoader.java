package io.epmesh.base.certificates;

import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Loads the [Issuer] and its library for as long as certificates are being created.
///
/// Bouncy Castle's jar lies next to the program's, but is not on the class path. The JVM opens
/// every jar of the class path at each start. With this one, a peer's start takes twice as long,
/// and needs a third more memory.
public final class IssuerLoader extends URLClassLoader {
    private static final String IMPLEMENTATION = "io.epmesh.base.certificates.BouncyCastleIssuer";
    private static final String LIBRARY = "bcprov-*.jar";

    public IssuerLoader() throws IOException {
        super(jars(), IssuerLoader.class.getClassLoader());
    }

    private static URL[] jars() throws IOException {
        URL own = IssuerLoader.class.getProtectionDomain().getCodeSource().getLocation();
        List<URL> jars = new ArrayList<>();
        try (DirectoryStream<Path> found =
                Files.newDirectoryStream(Path.of(own.toURI()).resolveSibling("."), LIBRARY)) {
            for (Path jar : found) {
                jars.add(jar.toUri().toURL());
            }
        } catch (URISyntaxException e) {
            throw new IOException("cannot find the program's directory: " + own, e);
        }
        jars.add(own);
        return jars.toArray(URL[]::new);
    }

    /// {@return an issuer that works until this loader is closed}
    public Issuer issuer() throws IOException {
        try {
            return loadClass(IMPLEMENTATION)
                    .asSubclass(Issuer.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException | NoClassDefFoundError e) {
            throw new IOException(
                    "cannot load %s from the program's directory: %s".formatted(LIBRARY, e), e);
        }
    }

    /// Loads the implementation class without delegating to the parent loader. The parent would
    /// find the class too, but cannot see the Bouncy Castle jar that the class needs.
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.equals(IMPLEMENTATION)) {
            return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded != null ? loaded : findClass(name);
    }
}
