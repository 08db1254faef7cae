# shellcheck shell=bash
# Checks the shell scripts and GitHub's workflows. Sourced by bin/verify, at the top of the source
# tree.

# Prints the files that end in .sh, or whose first line names a shell. mvnw is generated.
scripts_all() {
    find . \( -name .git -o -name target -o -name _build -o -name results -o -name mvnw \) -prune \
        -o -type f -exec awk 'FILENAME ~ /\.sh$/ || /^#!.*[\/ ](ba|da)?sh( |$)/ { print FILENAME }
            { nextfile }' {} +
}

# Prints a line like those of outcomes.awk. The findings go to standard error.
scripts_check() {
    local script scripts=()
    while read -r script; do scripts+=("$script"); done < <(scripts_all)
    if ! type -P shellcheck >/dev/null; then
        printf 'skipped\tscripts.shellcheck\tneeds shellcheck (Debian: apt-get install shellcheck)\n'
    else
        outcome_of scripts.shellcheck "see target/scripts.log" shellcheck "${scripts[@]}"
    fi
}

# The same for the workflows, with the actionlint that otp_fetch_conda has put into $1.
scripts_check_workflows() {
    if [[ ! -f $1/fetched ]]; then
        printf 'skipped\tscripts.actionlint\tneeds actionlint, which bin/verify --all fetches with micromamba\n'
    else
        outcome_of scripts.actionlint "see target/scripts.log" "$1/bin/actionlint" \
            .github/workflows/*.yml examples/ci/*.yml
    fi
}
