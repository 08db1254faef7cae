package io.epmesh.cli.peer;

import io.epmesh.addon.tls.ErlFlags;
import io.epmesh.base.files.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The variables with which an unmodified node loads the Erlang client of this installation.
final class ClientVariables {
    /// The launcher's property for the directory of the compiled applications.
    static final String PROPERTY = "epmesh.erlang";

    private static final String AFLAGS = "ERL_AFLAGS";
    private static final String SWITCHES = "-epmd_module epmesh_epmd";

    /// Flags that load two small modules before Mix prunes the code path. The VM still starts if
    /// the modules are missing.
    private static final String PRELOAD =
            "-s code ensure_modules_loaded epmesh_epmd epmesh_preload";

    /// Matches the flags from an earlier `epmesh env --client`, perhaps of another installation.
    private static final Pattern EARLIER =
            Pattern.compile("-pa (\\\\.|[^\\s\\\\])++(?<=/epmesh/ebin) " + SWITCHES + " ?");

    private static final Pattern MODULE = Pattern.compile("(?<!\\S)-epmd_module\\s+(\\S+)\\s*");

    /// In their default embedded mode, Mix and rebar3 releases would not load the client's modules.
    private static final List<String> MODES = List.of("RELEASE_MODE", "CODE_LOADING_MODE");

    private ClientVariables() {}

    /// Prints the package's `lib/erlang/env.sh`, for `bin/package`.
    static void main() {
        IO.print(script());
    }

    static String script() {
        return """
        # Sets the variables of "epmesh env --client" without starting Java. Source this file
        # with epmesh_erlang set to its directory.
        case " ${ERL_AFLAGS-} " in
        *" %1$s "*) ;;
        *) export ERL_AFLAGS="-pa ${epmesh_erlang:?}/epmesh/ebin %1$s %2$s${ERL_AFLAGS:+ $ERL_AFLAGS}" ;;
        esac
        export %3$s=interactive
        epmesh_inetrc=${EPMESH_DATA_DIR:-/var/lib/epmesh}/inetrc
        if [ -r "$epmesh_inetrc" ]; then
            export ERL_INETRC="${ERL_INETRC:-$epmesh_inetrc}"
        else
            # The peer has never run. A node would lack the mesh's host names until its restart.
            case ${RELEASE_COMMAND-} in
            start* | daemon*) eval "$("$epmesh_erlang/../../bin/epmesh" env --client)" ;;
            esac
        fi
        """
                .formatted(SWITCHES, PRELOAD, String.join("=interactive ", MODES));
    }

    /// @param environment the variables that are set now
    /// @throws IOException says why nodes cannot load the client, and what to do
    static Map<String, String> of(Map<String, String> environment) throws IOException {
        Path ebin = Path.of(System.getProperty(PROPERTY, ""), "epmesh", "ebin").toAbsolutePath();
        Path app = ebin.resolve("epmesh.app");
        if (FileErrors.isInaccessible(app) || (Files.exists(app) && !Files.isReadable(app))) {
            throw new IOException(
                    "--client: this user cannot read %s. Run chmod -R a+rX on epmesh's directory"
                            .formatted(app));
        }
        if (!Files.exists(app)) {
            throw new IOException(
                    "--client: no Erlang client in %s. Install Erlang, and build epmesh again"
                            .formatted(ebin));
        }
        Map<String, String> variables = new LinkedHashMap<>();
        for (String variable : List.of(AFLAGS, "ERL_FLAGS", "ERL_ZFLAGS")) {
            String flags = environment.getOrDefault(variable, "");
            String rest = withoutClient(variable, flags);
            if (variable.equals(AFLAGS)) {
                // Our flags come first, because the user's may contain -extra, after which erl
                // reads no flags.
                variables.put(
                        variable,
                        "-pa %s %s %s %s"
                                .formatted(ErlFlags.escaped(ebin), SWITCHES, PRELOAD, rest)
                                .strip());
            } else if (!rest.equals(flags)) {
                variables.put(variable, rest);
            }
        }
        MODES.forEach(it -> variables.put(it, "interactive"));
        return variables;
    }

    private static String withoutClient(String variable, String flags) throws IOException {
        Matcher module = MODULE.matcher(EARLIER.matcher(flags).replaceAll(""));
        while (module.find()) {
            if (!module.group(1).equals("epmesh_epmd")) {
                throw new IOException(
                        "%s has -epmd_module %s, and Erlang accepts only one. Remove it"
                                .formatted(variable, module.group(1)));
            }
        }
        return module.replaceAll("").replaceAll(PRELOAD + " ?", "");
    }
}
