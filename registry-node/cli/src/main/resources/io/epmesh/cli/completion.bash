# Completion of epmesh for bash, made by 'epmesh completion bash'.
_epmesh() {
    local subcommands depth flags with_value with_path takes_path word=$2 previous=$3
    case "${COMP_WORDS[*]:1:COMP_CWORD-1} " in
    # TABLE
    esac
    # bash splits --key=value into three words.
    [[ $previous != = ]] || previous=${COMP_WORDS[COMP_CWORD-2]}
    COMPREPLY=()
    if [[ " $with_value " == *" $previous "* ]]; then
        [[ " $with_path " != *" $previous "* ]] || compopt -o default
    elif [[ $word == -* ]]; then
        mapfile -t COMPREPLY < <(compgen -W "$flags" -- "$word")
    elif $takes_path; then
        compopt -o default
    elif ((COMP_CWORD == depth)); then
        mapfile -t COMPREPLY < <(compgen -W "$subcommands" -- "$word")
    fi
}
complete -F _epmesh epmesh
