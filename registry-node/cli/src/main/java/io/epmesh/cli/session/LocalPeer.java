package io.epmesh.cli.session;

import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.Setting;
import io.epmesh.api.config.Sources;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.api.session.Welcome;
import io.epmesh.base.system.OwnAddresses;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Asks this host's peer about itself, if one runs.
public record LocalPeer(PeerOptions options) {
    /// The configuration of this host's peer; empty if none is running.
    public Optional<Sources> sourcesOfPeer() throws ConfigurationException {
        int port = options.port();
        try (MeshClient client = open(port, options.timing().session())) {
            return Optional.of(sourcesOf(client.settings(), port));
        } catch (MeshClientException noPeer) {
            return Optional.empty();
        }
    }

    /// Like [#sourcesOfPeer()], but fails if the peer is too old, instead of ignoring it.
    public Optional<Sources> sourcesOfSupportedPeer() throws ConfigurationException {
        try (MeshClient client = open(options.port(), options.timing().session())) {
            Optional<String> tooOld = client.tooOld();
            if (tooOld.isPresent()) {
                throw new ConfigurationException(tooOld.get());
            }
            return Optional.of(sourcesOf(client.settings(), options.port()));
        } catch (MeshClientException noPeer) {
            return Optional.empty();
        }
    }

    /// The configuration of the peer that has reported its settings at a port.
    public static Sources sourcesOf(List<Setting> settings, int port)
            throws ConfigurationException {
        Map<ConfigurationKey, String> values = new EnumMap<>(ConfigurationKey.class);
        for (Setting setting : settings) {
            ConfigurationKey.of(setting.key()).ifPresent(key -> values.put(key, setting.value()));
        }
        // 0 means "any free port", so substitute the port in use.
        values.replace(ConfigurationKey.EPMD_PORT, "0", String.valueOf(port));
        return Sources.read(values, Optional.empty(), Map.of());
    }

    /// The settings of this host's peer with their origins; none if it does not answer.
    public List<Setting> settingsOfPeer() throws ConfigurationException {
        try (MeshClient client = open(options.port(), options.timing().session())) {
            return client.settings();
        } catch (MeshClientException noPeer) {
            return List.of();
        }
    }

    Optional<Welcome> welcomeAt(int port) {
        Duration timeout = options.timing().limit(PeerFinder.OTHER_PEER_TIMEOUT);
        try (MeshClient client = open(port, timeout)) {
            return Optional.of(client.welcome());
        } catch (MeshClientException noPeer) {
            return Optional.empty();
        }
    }

    /// Opens a session at a port of this host, to see whether a peer runs there. A host with
    /// `EPMESH_PEER` usually has Erlang's epmd instead, which would log the request as garbage.
    private MeshClient open(int port, Duration timeout) throws MeshClientException {
        if (options.terminal().environment().containsKey("EPMESH_PEER")
                && ErlangsEpmd.holds(port, timeout)) {
            throw new MeshClientException.Unreachable("Erlang's epmd has port " + port);
        }
        return MeshClient.connect(loopback(), port, timeout);
    }

    public static String loopback() {
        return OwnAddresses.loopback().getHostAddress();
    }
}
