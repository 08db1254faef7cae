# shellcheck shell=bash
# Remembers the last line of each part of bin/verify, in results/verify/REVISION/PART. Sourced by
# bin/verify, at the top of the source tree. Nothing is remembered of a tree with uncommitted changes.

record_revision() {
    git describe --always --dirty 2>/dev/null || echo unknown
}

# Records the line $3 for the part $1, if the tree is still at the revision $2.
record_write() {
    [[ $2 == "$(record_revision)" && $2 != unknown && $2 != *-dirty ]] || return 0
    mkdir -p "results/verify/$2" && echo "$3" >"results/verify/$2/$1"
}

# Prints the last line of the part $1 at this revision.
record_read() {
    local file
    file=results/verify/$(record_revision)/$1
    if [[ -f $file ]]; then cat "$file"; else echo "not run"; fi
}

# Prints those of the given parts that have not passed completely at this revision.
record_open() {
    local name
    for name; do
        [[ $(record_read "$name") == [1-9]*" passed, 0 failed, "* ]] || echo "$name"
    done
}

# Prints the last line of each given part, and which are open. Fails if one is.
record_show() {
    local name open
    echo "At revision $(record_revision):"
    for name; do
        printf '  %-13s %s\n' "$name" "$(record_read "$name")"
    done
    open=$(record_open "$@" | xargs)
    echo "Open: ${open:-none}"
    [[ ! $open ]]
}
