package io.epmesh.chaos.applications;

import static io.epmesh.chaos.applications.ApplicationHosts.awaitText;
import static io.epmesh.chaos.applications.ApplicationHosts.launch;
import static io.epmesh.chaos.applications.ApplicationHosts.run;
import static io.epmesh.chaos.applications.ApplicationHosts.selectOtp;
import static io.epmesh.chaos.applications.ApplicationHosts.withClient;
import static io.epmesh.chaos.applications.ApplicationHosts.withRepository;
import static io.epmesh.chaos.applications.ApplicationHosts.write;
import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.manual.Recipe.quote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.Action;
import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.TlsMesh;
import io.epmesh.chaos.hosts.Workplace;
import io.epmesh.chaos.manual.Recipe;
import io.epmesh.chaos.manual.Section;
import io.epmesh.chaos.programs.Ejabberd;
import io.epmesh.chaos.programs.RabbitMq;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;

/// How each [Application] is set up for each [IntegrationMode].
final class Applications {
    private static final String FLAGS = "-start_epmd false -epmd_module epmesh_epmd";
    private static final String VM_ARGS = "-start_epmd false\n -epmd_module epmesh_epmd\n";

    private Applications() {}

    private static void assumeInstalled(String program) {
        assumeTrue(
                Commands.run("sh", "-c", "command -v " + program).exit() == 0,
                program + " is not installed: bin/verify --all installs it");
    }

    /// The shell commands before `erl` or `elixir`.
    static String shell(Host host, IntegrationMode mode) throws IOException {
        return mode == IntegrationMode.CLIENT
                ? withClient(host, "export ERL_LIBS=…\n")
                : mode.line() + "\n";
    }

    static String flags(IntegrationMode mode) {
        return mode == IntegrationMode.CLIENT ? quote(Application.CLIENT_PAGE, FLAGS) : "";
    }

    record Erl(IntegrationMode mode) implements Application {
        @Override
        public void install(Host host) {}

        @Override
        public void start(Host host) throws IOException {
            String erl =
                    "erl -sname my_app %s %s -noinput -eval 'io:write(net_adm:ping(my_app@h1))'"
                            .formatted(flags(mode), ErlangNode.SETUP_TIME);
            launch(host, selectOtp(host) + shell(host, mode) + erl);
            awaitText(host, "output", "p[ao]ng");
        }

        @Override
        public void checkCluster(Host host) {
            assertThat(host.directory().resolve("output")).hasContent("pong");
        }

        @Override
        public String node(Host host) {
            return "my_app@" + host;
        }
    }

    /// A new project, which lists neither `ssl` nor the client. The newest mix prunes both from the
    /// code path.
    record Mix(IntegrationMode mode) implements Application {
        @Override
        public void install(Host host) throws IOException {
            assumeInstalled("mix");
            run(host, selectOtp(host) + "mix new my_app");
        }

        @Override
        public void start(Host host) throws IOException {
            String elixir =
                    """
                    cd my_app; elixir --sname my_app --erl '%s' -S mix run --no-halt \
                    -e 'IO.inspect Node.connect(:my_app@h1), label: :connected'
                    """
                            .formatted(flags(mode) + " " + ErlangNode.SETUP_TIME);
            launch(host, selectOtp(host) + shell(host, mode) + elixir);
            awaitText(host, "output", "connected: \\w+\n");
        }

        @Override
        public void checkCluster(Host host) {
            assertThat(host.directory().resolve("output")).content().contains("connected: true");
        }

        @Override
        public String node(Host host) {
            return "my_app@" + host;
        }
    }

    /// An Elixir release built with Mix. On `h2` it is started while the local peer is down.
    record MixRelease(ApplicationHosts hosts, IntegrationMode mode) implements Application {
        /// An application that polls DNS like the `dns_cluster` library, which tests cannot
        /// download.
        private static final String DISCOVERY =
                """
                defmodule MyApp do
                  def start(_type, _arguments) do
                    File.write!(Path.expand("~/started"), "#{node()}")
                    Task.start_link(&poll/0)
                  end

                  defp poll do
                    [name, _host] = String.split("#{node()}", "@")
                    query = to_charlist(System.fetch_env!("DNS_CLUSTER_QUERY"))
                    with {:ok, {:hostent, _, _, _, _, all}} <- :inet_res.getbyname(query, :a) do
                      for address <- all, do: Node.connect(:"#{name}@#{:inet.ntoa(address)}")
                    end
                    Process.sleep(500)
                    poll()
                  end
                end
                """;

        private static final String DEPENDENCY =
                "{:epmesh, git: \"REPOSITORY\", sparse: \"erlang-client/apps/epmesh\"}";

        @Override
        public void install(Host host) throws IOException {
            assumeInstalled("mix");
            if (mode == IntegrationMode.EPMD) {
                return; // the recipe from asEpmd() creates the project
            }
            String env = "my_app/rel/env.sh.eex";
            String recipe = Section.PHOENIX_DISCOVERY.read().file(env);
            write(host, env, mode.adapt(recipe).replace("10.0.0.", "10.213.77."));
            String dependency = "";
            if (mode == IntegrationMode.CLIENT) {
                dependency = withRepository(host, quote(CLIENT_PAGE, DEPENDENCY));
                write(host, "my_app/rel/vm.args.eex", quote(CLIENT_PAGE, VM_ARGS));
                write(host, "my_app/rel/remote.vm.args.eex", VM_ARGS);
            }
            write(
                    host,
                    "my_app/mix.exs",
                    """
                    defmodule MyApp.MixProject do
                      use Mix.Project
                      def project, do: [app: :my_app, version: "0.1.0", deps: [%s]]
                      def application, do: [mod: {MyApp, []}, extra_applications: [%s]]
                    end
                    """
                            .formatted(dependency, mode.isTls() ? ":ssl" : ""));
            write(host, "my_app/lib/my_app.ex", DISCOVERY);
            run(host, selectOtp(host) + "cd my_app; MIX_ENV=prod mix do deps.get + release");
        }

        private static String script(Host host) {
            // The newest release's copy of crypto.so would find the system's older OpenSSL.
            String preload =
                    selectOtp(host).isEmpty()
                            ? ""
                            : "LD_PRELOAD=%s/lib/libcrypto.so.3 ".formatted(TlsMesh.NEWEST_PREFIX);
            return preload
                    + "STAGE=prod RELEASE_COOKIE=chaos my_app/_build/prod/rel/my_app/bin/my_app ";
        }

        @Override
        public void start(Host host) throws Exception {
            Action start =
                    () -> {
                        run(host, script(host) + "daemon");
                        awaitText(host, "started", "@");
                    };
            if (host.name().equals("h2")) {
                hosts.withoutPeer(host, start);
            } else {
                start.run();
            }
            assertThat(host.directory().resolve("started")).hasContent(node(host));
            assertThat(run(host, "epmesh config show"))
                    .containsPattern("(?m)^advertise +" + host.address() + " ");
        }

        @Override
        public void checkCluster(Host host) throws IOException {
            String other = node(hosts.servers().getFirst());
            String list = script(host) + "rpc 'IO.inspect Node.list()'";
            eventually().untilAsserted(() -> assertThat(run(host, list)).contains(other));
            if (mode.isTls()) {
                assertThat(host.epmesh("doctor").out()).doesNotContain("lacks", "clear text");
            }
        }

        /// With TLS, `h2` is stopped from the remote shell, so that both `remote` and `stop` are
        /// tested.
        @Override
        public boolean stop(Host host) throws IOException {
            if (mode.isTls() && host.name().equals("h2")) {
                String remote =
                        "TERM=xterm script -qc '%s remote' /dev/null".formatted(script(host));
                Process terminal = Workplace.of(host).shell(remote + " >screen 2>&1").start();
                awaitText(host, "screen", "1>");
                terminal.outputWriter().append("System.halt()\n").flush();
            } else {
                run(host, script(host) + "stop");
            }
            return true;
        }

        @Override
        public String node(Host host) {
            return "my_app_prod@" + host.address();
        }

        @Override
        public Optional<Recipe> asEpmd() throws IOException {
            return Optional.of(Section.PHOENIX.read());
        }
    }

    record Rebar3Release(IntegrationMode mode) implements Application {
        private static final String WITH_CLIENT =
                """
                {deps, [{epmesh, {git_subdir, "REPOSITORY", {branch, "main"}, "erlang-client/apps/epmesh"}}]}.
                {relx, [{release, {my_app, "1.0.0"}, [epmesh, my_app]}, {vm_args, "config/vm.args"}]}.
                """;

        @Override
        public void install(Host host) throws IOException {
            assumeInstalled("rebar3");
            run(host, "rebar3 new release my_app");
            String vmArgs = "-sname my_app\n-setcookie chaos\n";
            if (mode == IntegrationMode.CLIENT) {
                vmArgs += quote(CLIENT_PAGE, VM_ARGS);
                String config = withRepository(host, quote(CLIENT_PAGE, WITH_CLIENT));
                write(host, "my_app/rebar.config", config);
            } else if (mode.isTls()) {
                run(host, "sed -i 's/stdlib/stdlib, ssl/' my_app/apps/my_app/src/my_app.app.src");
            }
            write(host, "my_app/config/vm.args", vmArgs);
            run(host, "cd my_app; rebar3 as prod release");
        }

        private String script(Host host, String arguments) throws IOException {
            String nodetool =
                    mode == IntegrationMode.TLS
                            ? quote("docs/tls.md", "export USE_NODETOOL=1")
                            : "";
            return run(
                    host,
                    "%s\n%s\nmy_app/_build/prod/rel/my_app/bin/my_app %s"
                            .formatted(mode.line(), nodetool, arguments));
        }

        @Override
        public void start(Host host) throws IOException {
            script(host, "daemon");
        }

        @Override
        public void checkCluster(Host host) throws IOException {
            assertThat(script(host, "ping")).contains("pong");
            assertThat(script(host, "eval 'net_adm:ping(my_app@h1).'")).contains("pong");
        }

        @Override
        public boolean stop(Host host) throws IOException {
            script(host, "stop");
            return true;
        }

        @Override
        public String node(Host host) {
            return "my_app@" + host;
        }
    }

    record Broker(int version, ApplicationHosts hosts, IntegrationMode mode)
            implements Application {
        private static final String UNLESS_KNOWN =
                "test -d /var/lib/rabbitmq/mnesia/orders_prod@%l || epmesh wait";

        @Override
        public void install(Host host) throws IOException {
            if (version == 3) {
                RabbitMq.assumeInstalled();
                RabbitMq.install(host);
            } else {
                RabbitMq.installVersion4(host);
            }
            if (mode == IntegrationMode.EPMD) {
                return; // the recipe from asEpmd() needs no settings
            }
            Recipe recipe = Section.RABBITMQ_DISCOVERY.read();
            String env = mode.adapt(recipe.file("rabbitmq-env.conf"));
            if (mode == IntegrationMode.CLIENT) {
                String line =
                        "export ERL_AFLAGS=\"-pa …/epmesh/ebin %s $ERL_AFLAGS\"\n".formatted(FLAGS);
                env += withClient(host, quote(CLIENT_PAGE, line));
            }
            write(host, "rabbitmq-env.conf", env);
            // RabbitMQ 3.10 fails to boot if it joins while the first broker creates its tables.
            // RabbitMQ 4 picks the first broker itself, and fails if DNS lists a broker under both
            // IPv4 and IPv6.
            String conf = recipe.file("rabbitmq.conf");
            write(host, "rabbitmq.conf", version == 3 ? conf : conf.replace(".oldest", ""));
        }

        @Override
        public void start(Host host) throws IOException {
            run(
                    host,
                    quote(PAGE, UNLESS_KNOWN)
                            .replace("/var/lib/rabbitmq", "rabbitmq")
                            .replace("%l", host.name()));
            write(host, "output", "");
            launch(host, "rabbitmq-server");
            awaitText(host, "output", "startup complete|BOOT FAILED");
            assertThat(host.directory().resolve("output")).content().doesNotContain("BOOT FAILED");
        }

        /// In `ENV` mode, also restarts the broker while its peer is down. A broker that has
        /// already joined the cluster must not depend on discovery.
        @Override
        public void checkCluster(Host host) throws Exception {
            checkRunningNodes(host);
            if (mode == IntegrationMode.ENV) {
                run(host, "rabbitmqctl shutdown");
                hosts.withoutPeer(
                        host,
                        () -> {
                            start(host);
                            checkRunningNodes(host);
                        });
            }
        }

        private static void checkRunningNodes(Host host) throws IOException {
            assertThat(run(host, "rabbitmqctl cluster_status"))
                    .containsPattern("Running Nodes.*\\s+orders_prod@h1\\s+orders_prod@h2\\s");
        }

        @Override
        public String node(Host host) {
            return "orders_prod@" + host;
        }

        /// The manual's section, followed by a check that the cluster survives a peer's restart.
        @Override
        public Optional<Recipe> asEpmd() throws IOException {
            Recipe restart =
                    Recipe.parse(
                            """
                            ```
                            h1$ ^C
                            h1$ %s
                            h1$ epmesh lookup rabbit@h1
                            NODE…
                            rabbit@h1…up…
                            h2$ rabbitmqctl cluster_status
                            Running Nodes
                            rabbit@h1
                            rabbit@h2
                            ```
                            """
                                    .formatted(ApplicationHosts.PEER));
            return Optional.of(
                    new Recipe(
                            Stream.of(Section.RABBITMQ.read(), restart)
                                    .flatMap(it -> it.steps().stream())
                                    .toList()));
        }
    }

    record ChatServer(IntegrationMode mode) implements Application {
        private static final String EXTEND = "epmesh env --extend /etc/ejabberd/inetrc";
        private static final String WITH_CLIENT =
                "ERL_OPTIONS=\"$ERL_OPTIONS -pa …/epmesh/ebin " + FLAGS + "\"";

        @Override
        public void install(Host host) throws IOException {
            Ejabberd.assumeInstalled();
            Ejabberd.install(host);
            if (mode == IntegrationMode.ENV || mode == IntegrationMode.ENV_TLS) {
                run(host, quote("docs/mappings.md", EXTEND).replace("/etc/ejabberd/", ""));
            }
            String line =
                    switch (mode) {
                        case EPMD, ENV, FORWARDED -> "";
                        case TLS, ENV_TLS -> mode.line();
                        case CLIENT -> withClient(host, quote(CLIENT_PAGE, WITH_CLIENT));
                    };
            String file = "ejabberdctl.cfg";
            write(host, file, Section.EJABBERD.read().file(file) + line + "\n");
        }

        @Override
        public void start(Host host) throws IOException {
            run(host, "ejabberdctl start; ejabberdctl started");
        }

        @Override
        public void checkCluster(Host host) throws IOException {
            run(host, "ejabberdctl --no-timeout join_cluster ejabberd@h1");
            assertThat(run(host, "ejabberdctl list_cluster").lines())
                    .containsExactlyInAnyOrder("ejabberd@h1", "ejabberd@h2");
        }

        @Override
        public String node(Host host) {
            return "ejabberd@" + host;
        }

        @Override
        public Optional<Recipe> asEpmd() throws IOException {
            return Optional.of(Section.EJABBERD.read());
        }
    }
}
