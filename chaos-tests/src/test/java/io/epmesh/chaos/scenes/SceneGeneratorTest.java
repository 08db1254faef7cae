package io.epmesh.chaos.scenes;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.scenes.Target.Everywhere;
import io.epmesh.chaos.scenes.Target.MappedByAddress;
import io.epmesh.chaos.scenes.Target.Only;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The few scenes that CI runs must cover the situations in which past releases had bugs. If a
/// change to [SceneGenerator] breaks these tests, choose other seeds.
@Tag("pure")
final class SceneGeneratorTest {
    private static final List<Scene> USUAL =
            ScenesTest.seedsOf(ScenesTest.USUAL_SEEDS).mapToObj(SceneGenerator::draw).toList();

    @Test
    void usualScenes_nodeThatListensOnlyOnLoopback_isAmongThem() {
        checkSomeTarget((scene, target) ->
                !target.isMapped()
                        && target.binding().equals(new Only(Network.LOOPBACK))
                        && resolved(scene, target.host(), target).equals("127.0.0.1"));
    }

    @Test
    void usualScenes_nameInAVpnThatIsNotAdvertised_isAmongThem() {
        checkSomeTarget((scene, target) ->
                !target.isMapped()
                        && target.binding() instanceof Everywhere
                        && Network.of(resolved(scene, 3 - target.host(), target)) == Network.VPN
                        && advertised(scene, target, Round.BEFORE) == Network.LAN);
    }

    @Test
    void usualScenes_mappedAddressThatIsNoLongerAdvertised_isAmongThem() {
        checkSomeTarget((scene, target) ->
                target.listing() instanceof MappedByAddress mapping
                        && target.hostPart().equals(mapping.network().address(target.host()))
                        && advertised(scene, target, Round.BEFORE) == mapping.network()
                        && advertised(scene, target, Round.AFTER) != mapping.network());
    }

    @Test
    void usualScenes_mappedNodeWhosePeerStops_isAmongThem() {
        checkSomeTarget(
                (scene, target) -> target.isMapped() && !scene.hasPeer(target.host(), Round.AFTER));
    }

    @Test
    void usualScenes_explicitAddressAtASharedPort_isAmongThem() {
        checkSomeTarget((scene, target) ->
                scene.hasSharedPort()
                        && target.listing() instanceof MappedByAddress mapping
                        && scene.named(fromAfar(target))
                                .filter(it -> it != mapping.network())
                                .isPresent());
    }

    @Test
    void usualScenes_registeredNodeWhoseNameWaitsForDns_isAmongThem() {
        checkSomeTarget(
                (scene, target) -> !target.isMapped() && scene.waitsForDns(fromAfar(target)));
    }

    @Test
    void usualScenes_newPortThatTheCallersPeerMisses_isAmongThem() {
        checkSomeTarget((scene, target) ->
                !scene.hasPeer(Scene.otherThan(target.host()), Round.AFTER)
                        && scene.named(fromAfar(target)).filter(target::listensOn).isPresent()
                        && scene.port(target, Round.AFTER) != target.port());
    }

    @Test
    void usualScenes_offlineHostWhoseNameIsLoopback_isAmongThem() {
        checkSomeTarget((scene, target) ->
                scene.isOffline(target.host(), Round.AFTER)
                        && !target.isNamedByLoopback()
                        && resolved(scene, target.host(), target).startsWith("127."));
    }

    @Test
    void usualScenes_nodeOnLoopbackThatIsMappedByName_isAmongThem() {
        checkSomeTarget((_, target) ->
                target.isOnlyOnLoopback() && target.listing() instanceof Target.MappedByName);
    }

    @Test
    void usualScenes_nameThatChoosesAVpnWhichGoesDown_isAmongThem() {
        checkSomeTarget((scene, target) ->
                !target.isMapped()
                        && !target.isNamedByAddress()
                        && target.binding() instanceof Everywhere
                        && scene.named(fromAfar(target)).equals(Optional.of(Network.VPN))
                        && !scene.copied().equals(Optional.of(target))
                        && scene.change() instanceof Change.RemoveVpn);
    }

    @Test
    void usualScenes_copyOfARegisteredNode_isAmongThem() {
        checkSomeTarget((scene, target) ->
                !target.isMapped() && scene.copied().equals(Optional.of(target)));
    }

    @Test
    void usualScenes_localNodeOfAHostThatAdvertisesOnlyIpv6_isAmongThem() {
        checkSomeTarget((scene, target) ->
                !target.isMapped()
                        && !target.isNamedByAddress()
                        && !target.isNamedByLoopback()
                        && target.binding() instanceof Everywhere
                        && !resolved(scene, target.host(), target).isEmpty()
                        && advertised(scene, target, Round.BEFORE) == Network.IPV6);
    }

    private static Call fromAfar(Target target) {
        return new Call(Round.AFTER, Scene.otherThan(target.host()), target);
    }

    private static void checkSomeTarget(BiPredicate<Scene, Target> situation) {
        assertThat(USUAL)
                .anyMatch(scene ->
                        scene.targets().stream().anyMatch(it -> situation.test(scene, it)));
    }

    private static String resolved(Scene scene, int host, Target target) {
        return scene.site(host, Round.BEFORE).resolver().getOrDefault(target.hostPart(), "");
    }

    private static Network advertised(Scene scene, Target target, Round round) {
        return scene.site(target.host(), round).advertise().network();
    }
}
