package io.epmesh.chaos.scenes;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;

/// A mapping that shows when a caller has caught up with its peer. Updates arrive in order, so a
/// caller that sees it has all earlier changes too. Otherwise a call could succeed on stale data.
///
/// @param name the mapping's host part, unique in its scene
record Marker(String name) {
    static Marker add(Host host, String name) {
        host.put("mappings/mark@" + name, "{\"host\":\"%s\",\"port\":9}".formatted(host.address()));
        return new Marker(name);
    }

    /// Waits until a caller on the marker's host sees it.
    void await(CallerMode mode, ErlangNode caller) {
        String condition =
                switch (mode) {
                    case NO_SETTING -> "true.";
                    // By itself, a node reads the hosts file again only after 5 s.
                    case ENV ->
                            """
                            inet_db:set_hosts_file(inet_db:res_option(hosts_file)), \
                            element(1, inet:getaddr("%s", inet)) =:= ok.\
                            """
                                    .formatted(name);
                    case CLIENT, LIBRARY ->
                            "epmesh_names:endpoint(<<\"mark@%s\">>) =/= undefined.".formatted(name);
                };
        eventually()
                .untilAsserted(
                        () -> assertThat(caller.eval(condition)).as(condition).isEqualTo("true"));
    }
}
