# shellcheck shell=bash
# Searches for inputs that break EPMD's codecs or the handling of a connection. Sourced by
# bin/verify after build.sh; expects $root, the top of the source tree. An input that breaks one is a
# failure, and Jazzer keeps it with the others in epmd-frontend/src/test/resources. The growing
# corpus is in epmd-frontend/.cifuzz-corpus.

: "${root:?}"

# Fuzzes the target $1 for $2 seconds. Fails if that breaks it, or does not run to its end.
fuzz_target() {
    local log=$root/target/fuzz-$1.log
    echo "fuzz: $1 for $2 s"
    JAZZER_FUZZ=1 build_maven -f "$root/pom.xml" -pl epmd-frontend -am \
        test-compile surefire:test@fuzz -Djazzer.hooks=true "-Djazzer.max_duration=${2}s" \
        "-Dtest=ProtocolFuzzTest#$1" -Dsurefire.failIfNoSpecifiedTests=false \
        -Dsurefire.reportNameSuffix="$1" 2>&1 |
        grep -v '^INFO: \(Loaded\|Instrumented\)' | tail -n 40 >"$log"
    grep '^Done [0-9]* runs' "$log" && ! grep -q '^\[ERROR\]\|BUILD FAILURE' "$log"
}

# Fuzzes each target for $1 seconds, and prints the outcomes.
fuzz() {
    local target
    for target in connection requestCodec responseCodec; do
        outcome_of "fuzzing.$target" "see target/fuzz-$target.log" fuzz_target "$target" "$1"
    done
    rm -rf "$root/epmd-frontend/target/surefire-reports" # or each target would count twice
}
