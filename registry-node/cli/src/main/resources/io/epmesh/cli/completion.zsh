#compdef epmesh
# Completion of epmesh for zsh, made by 'epmesh completion zsh'.
_epmesh() {
    local subcommands depth flags with_value with_path takes_path previous=$words[CURRENT-1]
    case "$words[2,CURRENT-1] " in
    # TABLE
    esac
    compset -P 1 '--*=' && previous=${IPREFIX%=}
    if [[ " $with_value " == *" $previous "* ]]; then
        [[ " $with_path " == *" $previous "* ]] && _files
    elif [[ $PREFIX == -* ]]; then
        compadd -- $=flags
    elif $takes_path; then
        _files
    elif ((CURRENT == depth + 1)); then
        compadd -- $=subcommands
    fi
}
# Loaded from fpath, this file is the body of the function; otherwise it was sourced.
if [[ $funcstack[1] == _epmesh ]]; then _epmesh; else compdef _epmesh epmesh; fi
