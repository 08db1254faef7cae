package io.epmesh.chaos.scenes;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.scenes.Target.Everywhere;
import io.epmesh.chaos.scenes.Target.MappedByAddress;
import io.epmesh.chaos.scenes.Target.Only;
import java.util.List;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;

/// The few scenes that CI runs must hold the situations in which 0.5.0 failed. If a change of
/// [Dice] breaks these tests, choose other seeds.
final class DiceTest {
    private static final List<Scene> USUAL =
            ScenesTest.seedsOf(ScenesTest.USUAL_SEEDS).mapToObj(Dice::draw).toList();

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
