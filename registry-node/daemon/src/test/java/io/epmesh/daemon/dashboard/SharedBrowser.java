package io.epmesh.daemon.dashboard;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// Hands one [Browser] to all tests that take it as a parameter, because a start costs seconds. Its
/// pages have [Scripts#CLOCK]. JUnit closes it after the last test.
final class SharedBrowser implements BeforeAllCallback, AfterAllCallback, ParameterResolver {
    @Override
    public void beforeAll(ExtensionContext context) {
        if (browser(context) == null) {
            Browser browser = Browser.startOrSkip();
            store(context).put(Browser.class, browser);
            browser.runInEachPage(Scripts.CLOCK);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        Browser browser = browser(context);
        if (browser != null) {
            browser.leave();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Browser.class;
    }

    @Override
    public Browser resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return Objects.requireNonNull(browser(context));
    }

    private static @Nullable Browser browser(ExtensionContext context) {
        return store(context).get(Browser.class, Browser.class);
    }

    private static ExtensionContext.Store store(ExtensionContext context) {
        return context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL);
    }
}
