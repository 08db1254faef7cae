# shellcheck shell=bash
# Checks the shell scripts, GitHub's workflows and the copies of the version. Sourced by bin/verify,
# at the top of the source tree.

# Prints the files that end in .sh, or whose first line names a shell.
scripts_all() {
    find . \( -name .git -o -name target -o -name _build -o -name results \) -prune -o -type f \
        -exec awk 'FILENAME ~ /\.sh$/ || /^#!.*[\/ ](ba|da)?sh( |$)/ { print FILENAME }
            { nextfile }' {} +
}

# Prints a line like those of outcomes.awk. The findings go to standard error.
scripts_check() {
    local scripts
    mapfile -t scripts < <(scripts_all)
    if ! type -P shellcheck >/dev/null; then
        printf 'skipped\tscripts.shellcheck\tneeds shellcheck (Debian: apt-get install shellcheck)\n'
    elif shellcheck "${scripts[@]}" >&2; then
        printf 'passed\tscripts.shellcheck\t\n'
    else
        printf 'failed\tscripts.shellcheck\tsee its findings above\n'
    fi
}

# The same for the workflows, with the actionlint that otp_fetch_conda has put into $1.
scripts_check_workflows() {
    if [[ ! -f $1/fetched ]]; then
        printf 'skipped\tscripts.actionlint\tneeds actionlint, which bin/verify fetches with micromamba\n'
    elif "$1/bin/actionlint" .github/workflows/*.yml >&2; then
        printf 'passed\tscripts.actionlint\t\n'
    else
        printf 'failed\tscripts.actionlint\tsee its findings above\n'
    fi
}

# The same for the copies of the version.
scripts_check_version() {
    if bin/version --check; then
        printf 'passed\tscripts.version\t\n'
    else
        printf 'failed\tscripts.version\tbin/version --check\n'
    fi
}
