package io.epmesh.base;

import org.junit.jupiter.api.extension.Extension;

/// Gives tests a home directory in `target` if Maven has not, as in an IDE. JUnit loads this class
/// before the first test.
public final class OwnHome implements Extension {
    static {
        if (System.getProperty("basedir") == null) {
            System.setProperty("user.home", Checkout.file("target").toString());
        }
    }
}
