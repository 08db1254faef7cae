package io.epmesh.chaos.scenes;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.scenes.NameScene.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The few scenes that are run must cover the situations in which past releases had bugs. If a
/// change to [NameSceneGenerator] breaks these tests, choose other seeds.
@Tag("pure")
final class NameSceneGeneratorTest {
    /// The situations of the default seeds.
    enum Usual {
        LOOPBACK_NAME_WITH_AN_OLDER_COPY_ELSEWHERE,
        HOST_WITH_EPMD_AND_A_COPY_IN_THE_MESH,
        COPY_OF_A_HOST_THAT_STAYS_DOWN,
        NAME_THAT_DIFFERS_FOR_EACH_CALLER,
        NAME_THAT_MOVES_INTO_THE_VPN,
        NAME_THAT_ENDS_WITH_THE_VPN;

        boolean isIn(Dial dial) {
            NameScene scene = dial.moment().scene();
            List<Integer> hosts = dial.service().hosts();
            return switch (this) {
                case LOOPBACK_NAME_WITH_AN_OLDER_COPY_ELSEWHERE ->
                        dial.reaches(it -> it.network() == Network.LOOPBACK)
                                && hosts.getFirst() != dial.from()
                                && scene.hasPeer(hosts.getFirst());
                case HOST_WITH_EPMD_AND_A_COPY_IN_THE_MESH ->
                        dial.service().hostPart().equals("h3")
                                && dial.reaches(it -> !scene.hasPeer(it.host()))
                                && hosts.size() > 1;
                case COPY_OF_A_HOST_THAT_STAYS_DOWN ->
                        dial.moment().event() == Event.LONG_OUTAGE
                                && dial.service().hostPart().equals("h2")
                                && dial.resolved().isPresent()
                                && hosts.containsAll(List.of(1, 2));
                case NAME_THAT_DIFFERS_FOR_EACH_CALLER ->
                        dial.reaches(one ->
                                !one.network().isLoopback()
                                        && dial.from(1).reaches(it -> it.host() != one.host()));
                case NAME_THAT_MOVES_INTO_THE_VPN ->
                        dial.isToOwner()
                                && dial.reaches(it -> it.network() == Network.VPN)
                                && new Place(hosts.getFirst(), Network.LAN)
                                        .equals(scene.firstZones().get(dial.query()));
                case NAME_THAT_ENDS_WITH_THE_VPN ->
                        dial.moment().event() == Event.VPN_ENDS && dial.wasToOwnerInVpn();
            };
        }
    }

    /// The calls from one host to a service.
    record Dial(Moment moment, int from, Service service) {
        Query query() {
            return new Query(from, service.hostPart());
        }

        Dial from(int other) {
            return new Dial(moment, other, service);
        }

        Optional<Place> resolved() {
            return moment.resolved(query());
        }

        /// Whether plain Erlang finds a node at such a place.
        boolean reaches(Predicate<Place> place) {
            return resolved()
                    .filter(it -> moment.hosts(service).contains(it.host()))
                    .filter(place)
                    .isPresent();
        }

        /// Whether the host that owns the name is another one, and runs the node.
        boolean isToOwner() {
            return moment.scene()
                    .owner(service)
                    .filter(it -> it != from && moment.hosts(service).contains(it))
                    .isPresent();
        }

        boolean wasToOwnerInVpn() {
            Place last = moment.zones().get(query());
            return isToOwner() && last != null && last.network() == Network.VPN;
        }
    }

    @ParameterizedTest
    @EnumSource
    void usualScenes_situationOfAPastBug_isAmongThem(Usual situation) {
        assertThat(dials(NameScenesTest.USUAL_SEEDS)).anyMatch(situation::isIn);
    }

    @ParameterizedTest
    @EnumSource(names = {"NAMES_VANISH", "NAME_SERVERS_END", "SILENCE"})
    void longScenes_nameInTheVpnWhoseAnswerEnds_isAmongThem(Event end) {
        checkSomeLongDial(it -> it.moment().event() == end && it.wasToOwnerInVpn());
    }

    @Test
    void longScenes_twoNetworksAndNeverAnAnswer_isAmongThem() {
        checkSomeLongDial(it ->
                it.moment().hasAlwaysBeenSilent()
                        && it.moment().waitsForDns(it.query())
                        && it.isToOwner()
                        && it.service().hosts().stream()
                                .allMatch(host -> it.moment().scene().sharesVpn(it.from(), host)));
    }

    @Test
    void longScenes_callerThatBootsAfterTheAnswersHaveEnded_isAmongThem() {
        checkSomeLongDial(it ->
                it.moment().event() == Event.BOOT
                        && it.from() == NameScene.REBOOTING_HOST
                        && it.resolved().isEmpty()
                        && it.wasToOwnerInVpn());
    }

    @Test
    void longScenes_standbyThatTakesANameThroughDns_isAmongThem() {
        checkSomeLongDial(it ->
                it.isToOwner()
                        && it.reaches(
                                place -> !it.service().hostPart().equals("h" + place.host())));
    }

    private static void checkSomeLongDial(Predicate<Dial> situation) {
        assertThat(dials(NameScenesTest.LONG_SEEDS)).anyMatch(situation);
    }

    static List<Dial> dials(String seeds) {
        List<Dial> dials = new ArrayList<>();
        for (long seed : ScenesTest.seedsOf(seeds).toArray()) {
            NameScene scene = NameSceneGenerator.draw(seed);
            for (Moment moment : scene.moments()) {
                for (int from : moment.peers()) {
                    scene.services().forEach(it -> dials.add(new Dial(moment, from, it)));
                }
            }
        }
        return dials;
    }
}
