package io.epmesh.chaos.hosts;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// One mesh for all tests of a class, which leave no trace in it. It is started before the first
/// test, cleaned after each, and replaced after one that failed.
public final class SharedMesh implements BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private final int hosts;
    private @Nullable Mesh mesh;

    public SharedMesh(int hosts) {
        this.hosts = hosts;
    }

    /// The mesh, during a test.
    public Mesh get() {
        if (mesh == null) {
            throw new IllegalStateException("no test is running");
        }
        return mesh;
    }

    @Override
    public void beforeEach(ExtensionContext context) throws Exception {
        if (mesh == null) {
            mesh = Mesh.start(hosts, context.getRequiredTestClass().getSimpleName());
        }
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        Mesh used = mesh;
        if (used == null) {
            return;
        }
        if (context.getExecutionException().isPresent()) {
            mesh = null;
            used.close();
        } else {
            used.reset();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        if (mesh != null) {
            mesh.close();
            mesh = null;
        }
    }
}
