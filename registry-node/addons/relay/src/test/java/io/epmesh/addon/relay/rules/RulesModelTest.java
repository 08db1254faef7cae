package io.epmesh.addon.relay.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Compares random sequences of commands with a model: a list of rules, of which the most severe
/// counts for each direction.
class RulesModelTest {
    private static final List<String> NODES = List.of("a@h1", "b@h1", "c@h2", "d@h3");
    private static final List<String> ITEMS =
            List.of("a@h1", "b@h1", "c@h2", "d@h3", "*@h1", "*@h2");
    private static final String ANY = "*@*";
    private static final List<Effect> EFFECTS =
            List.of(slow(10), slow(20), Effect.stall(), Effect.reset());

    private final List<Modelled> model = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private RuleStore store = new RuleStore();
    private Random random = new Random(0);

    private record DirectedLink(String from, String to) {
        boolean isWithin(DirectedLink wider) {
            return covers(wider.from, from) && covers(wider.to, to);
        }
    }

    /// @param isolated the side that is opposite `*`, if there is one
    private record Modelled(
            RuleId id,
            String form,
            Set<DirectedLink> directedLinks,
            List<String> isolated,
            Effect effect,
            long until) {
        boolean applies(DirectedLink link) {
            return directedLinks.stream().anyMatch(link::isWithin)
                    && !(isIsolated(link.from) && isIsolated(link.to));
        }

        private boolean isIsolated(String node) {
            return isolated.stream().anyMatch(it -> covers(it, node));
        }
    }

    @Test
    void effects_afterRandomCommands_areThoseOfTheModel() {
        for (int seed = 0; seed < 150; seed++) {
            random = new Random(seed);
            store = new RuleStore();
            model.clear();
            steps.clear();
            while (steps.size() < 25) {
                switch (random.nextInt(10)) {
                    case 0, 1, 2, 3 -> cut();
                    case 4, 5 -> fix();
                    case 6 -> end();
                    case 7 -> partition();
                    case 8 -> slowGroup();
                    default -> pass();
                }
                model.removeIf(it -> it.directedLinks.isEmpty() || it.until <= store.millis());
                compare(seed);
            }
        }
    }

    private void compare(int seed) {
        for (DirectedLink link : directedLinks(NODES, NODES, true)) {
            Effect expected =
                    model.stream()
                            .filter(it -> it.applies(link))
                            .map(Modelled::effect)
                            .reduce(Effect.open(), Effect::or);
            assertThat(store.effect(link.from, link.to))
                    .as("seed %d, %s after %s", seed, link, steps)
                    .isEqualTo(expected);
        }
    }

    private void cut() {
        List<List<String>> sides = sides();
        List<String> left = sides.getFirst();
        List<String> right = sides.getLast();
        Effect effect = pick(EFFECTS);
        boolean oneWay = !effect.equals(Effect.reset()) && random.nextInt(3) == 0;
        List<String> isolated = left.contains(ANY) ? right : right.contains(ANY) ? left : List.of();
        add(
                "sides",
                request(Sides.parse(left, right), effect, oneWay),
                directedLinks(left, right, oneWay),
                isolated);
    }

    private void partition() {
        List<String> items = random.nextBoolean() ? NODES : List.of("*@h1", "c@h2", "d@h3");
        List<List<String>> groups = Stream.generate(() -> some(items)).limit(3).toList();
        List<String> listed = groups.stream().flatMap(List::stream).toList();
        Set<DirectedLink> all = directedLinks(listed, listed, true);
        model.stream()
                .filter(it -> it.form.equals("partition"))
                .forEach(it ->
                        it.directedLinks.removeIf(link -> all.stream().anyMatch(link::isWithin)));
        groups.forEach(group -> all.removeAll(directedLinks(group, group, true)));
        add("partition", request(Partition.parse(groups), Effect.stall(), false), all, List.of());
    }

    private void slowGroup() {
        List<String> group = pick(List.of(List.of(ANY), List.of("*@h1", "c@h2"), NODES));
        add(
                "group",
                request(Sides.parse(group, group), slow(15), false),
                directedLinks(group, group, false),
                List.of());
    }

    private void add(
            String form,
            RuleRequest request,
            Set<DirectedLink> directedLinks,
            List<String> isolated) {
        steps.add(request.toString());
        long until =
                request.lasts().map(it -> store.millis() + it.toMillis()).orElse(Long.MAX_VALUE);
        model.removeIf(it -> it.form.equals(form) && it.directedLinks.equals(directedLinks));
        model.add(
                new Modelled(
                        store.add(request),
                        form,
                        directedLinks,
                        isolated,
                        request.effect(),
                        until));
    }

    private void fix() {
        List<List<String>> sides = sides();
        steps.add("fix " + sides);
        store.fix(Sides.parse(sides.getFirst(), sides.getLast()));
        Set<DirectedLink> named = directedLinks(sides.getFirst(), sides.getLast(), false);
        List<Modelled> whole =
                model.stream()
                        .filter(it ->
                                it.directedLinks.stream()
                                        .allMatch(link -> named.stream().anyMatch(link::isWithin)))
                        .toList();
        model.removeAll(whole);
        for (DirectedLink link : whole.stream().flatMap(it -> it.directedLinks.stream()).toList()) {
            named.removeIf(
                    it -> link.isWithin(it) || link.isWithin(new DirectedLink(it.to, it.from)));
        }
        model.stream()
                .filter(it -> it.isolated.isEmpty())
                .forEach(it ->
                        it.directedLinks.removeIf(link -> named.stream().anyMatch(link::isWithin)));
    }

    private void end() {
        if (!model.isEmpty()) {
            RuleId id = model.remove(random.nextInt(model.size())).id;
            steps.add("end " + id);
            if (random.nextBoolean()) {
                store.release(id);
            } else {
                store.write(store.planner().end(id).changes());
            }
        }
    }

    private void pass() {
        steps.add("1 s");
        store.pass(1_000);
        if (random.nextBoolean()) {
            store.sweep();
        }
    }

    private RuleRequest request(Links links, Effect effect, boolean oneWay) {
        return new RuleRequest(
                links, effect, oneWay, RuleRequest.lasts(pick(List.of("1s", "2s", "ever"))));
    }

    private List<List<String>> sides() {
        List<String> one = some(ITEMS);
        List<String> rest =
                ITEMS.stream()
                        .filter(item ->
                                one.stream().noneMatch(it -> covers(it, item) || covers(item, it)))
                        .toList();
        List<String> other = random.nextInt(4) == 0 ? List.of(ANY) : some(rest);
        return random.nextBoolean() ? List.of(one, other) : List.of(other, one);
    }

    private List<String> some(List<String> items) {
        return Stream.generate(() -> pick(items)).limit(random.nextInt(1, 3)).distinct().toList();
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private static Set<DirectedLink> directedLinks(
            List<String> left, List<String> right, boolean oneWay) {
        Set<DirectedLink> directedLinks =
                oneWay ? new HashSet<>() : directedLinks(right, left, true);
        left.forEach(from -> right.forEach(to -> directedLinks.add(new DirectedLink(from, to))));
        directedLinks.removeIf(it -> it.from.equals(it.to) && NODES.contains(it.from));
        return directedLinks;
    }

    private static boolean covers(String wider, String item) {
        return wider.equals(ANY) || item.endsWith(wider.replace("*", ""));
    }

    private static Effect slow(int millis) {
        return new Effect.Slow(Duration.ofMillis(millis), Duration.ZERO);
    }
}
