# shellcheck shell=bash
# Builds the simulator if it was never built or a source is newer. Sourced by the scripts in bin
# after build.sh; expects $root, the top of the source tree. Sets $simulator_app, the directory of the
# jars.

: "${root:?}"

simulator_app=$root/chaos-tests/simulator/target/app

simulator_build_if_needed() {
    local module sources=("$root/pom.xml")
    for module in ${build_modules:?} chaos-tests/simulator; do
        sources+=("$root/$module/pom.xml")
        [[ ! -d $root/$module/src/main ]] || sources+=("$root/$module/src/main")
    done
    if [[ -f $simulator_app/stamp && -z $(find "${sources[@]}" -newer "$simulator_app/stamp") ]]; then
        return
    fi
    echo "simulate: building (first run, or a source file has changed) ..." >&2
    rm -rf "$simulator_app"
    mkdir -p "$simulator_app"
    local began=$simulator_app.began
    : >"$began"
    build_module :epmesh-simulator && mv "$began" "$simulator_app/stamp"
}

# Runs the seeds $1, such as 1..10, and prints the outcome like that of a test.
simulator_seeds() {
    outcome_of "simulator.seeds.$1" "bin/simulate --seeds $1" "$root/bin/simulate" --seeds "$1"
}

# The same for $1 seconds, from the seed in the file $2 on. Writes the next seed to that file.
simulator_new_seeds() {
    outcome_of simulator.seeds "bin/simulate, from the seed in $2" simulator_continue "$@"
}

simulator_continue() {
    local seconds=$1 next=$2 first=1 said count code=0
    [[ ! -f $next ]] || first=$(<"$next")
    said=$("$root/bin/simulate" --seeds "$first..999999999" --seconds "$seconds") || code=$?
    echo "$said"
    ((code == 0)) || return "$code"
    count=$(sed -n 's/^\([0-9,]*\) seeds, .*/\1/p' <<<"$said" | tr -d ,)
    echo $((first + count)) >"$next"
    echo "seeds passed so far: $((first + count - 1))"
}
