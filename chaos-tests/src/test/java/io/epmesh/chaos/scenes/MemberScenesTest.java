package io.epmesh.chaos.scenes;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.LongRun;
import io.epmesh.chaos.manual.Recipe;
import io.epmesh.chaos.manual.Section;
import io.epmesh.chaos.scenes.MemberRun.Use;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares a member on a host without a peer with the same node in plain Erlang. The member has
/// the flags that the manual prints.
final class MemberScenesTest {
    private static final String START = "erl -sname db ";

    static List<MemberScene> scenes() {
        return LongRun.IS_ON ? MemberScene.all() : MemberScene.usual();
    }

    @ParameterizedTest
    @MethodSource("scenes")
    void use_worksWithPlainErlang_worksWithTheManualsRecipe(MemberScene scene) throws Exception {
        Set<Use> plain = MemberRun.withPlainErlang(scene);

        assertThat(plain).contains(Use.SECOND_NODE, Use.REMOTE_SHELL);
        assertThat(MemberRun.withEpmesh(scene, flagsOfTheManual(), plain)).isEqualTo(plain);
    }

    @Test
    void releaseTools_withTheFlagsOfVersion070_findTheirNode() throws Exception {
        MemberScene debian = new MemberScene(MemberScene.Link.DIRECT, false, true, true);
        String flags = "-start_epmd false\n-kernel erl_epmd_node_listen_port 4380";
        Set<Use> tools = EnumSet.of(Use.RELEASE_PING, Use.RELEASE_STOP);

        assertThat(MemberRun.withEpmesh(debian, flags, tools)).isEqualTo(tools);
    }

    private static String flagsOfTheManual() throws IOException {
        return Section.MEMBER_WITHOUT_A_PEER.read().steps().stream()
                .map(Recipe.Step::text)
                .filter(it -> it.contains(START))
                .map(it -> it.substring(it.indexOf(START) + START.length()))
                .findFirst()
                .orElseThrow();
    }
}
