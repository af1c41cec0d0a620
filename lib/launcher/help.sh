# Says what the launcher can do, and what somebody may have meant. ./jbang reads this file, and sets what is used here.
# shellcheck shell=sh disable=SC2153,SC2154

# A word that is none of these, and no alias of another catalog, may be one of our commands with a mistake in it.
OF_JBANG=' alias app build cache catalog completion config deps edit export info init jdk run template trust version wrapper '

list_commands() { # and the cache
    printf 'etcd-ops commands:\n'
    each_command show_in_group
    printf '\nHelp for a command: %s COMMAND --help\n' "$(shown)"
    printf 'Other arguments are passed to JBang. Help for JBang: %s run --help\n\n' "$(shown)"
    found=''
    for cache in "$CACHE" "$OTHER_CACHE$(id -u)"; do
        if measure "$cache" && ours_alone "$cache"; then
            found=yes
            printf 'The cache %s uses %s.\n' "$cache" "$size"
        fi
    done
    [ -n "$found" ] || printf 'The cache %s is empty.\n' "$CACHE"
    printf 'To clear the cache: %s clear-cache\n' "$(shown)"
}

each_command() { # what to do with each name and description. A package has no tests.
    alias='' about='' file_of_alias=''
    while IFS= read -r line; do
        case $line in
            *'"aliases": {'*) ;;
            *'": {'*) alias=${line#*\"} alias=${alias%%\"*} ;;
            *'"script-ref": "'*) file_of_alias=${line#*'"script-ref": "'} file_of_alias=${file_of_alias%%\"*} ;;
            *'"description": "'*) about=${line#*'"description": "'} about=${about%\"*} ;;
            *'}'*)
                case $file_of_alias in tests/*) [ -f "$root/$file_of_alias" ] || alias='' ;; esac
                [ -z "$alias" ] || "$1" "$alias" "$about"
                alias=''
                ;;
        esac
    done <"$COMMANDS"
}

show_in_group() { # name, description. The catalog has the simulator and the tests last.
    [ "$1" != practice-cloud ] || printf '\nThe simulator and the tests, which need no AWS account:\n'
    show "$@"
}

# Wraps at 80 columns in the shell, because a minimal image has no awk.
show() ( # name, description
    set -f
    label=$1 text=''
    for word in $2; do
        if [ $((${#text} + 1 + ${#word})) -gt 56 ]; then
            printf '  %-22s%s\n' "$label" "$text"
            label='' text=''
        fi
        text="$text $word"
    done
    printf '  %-22s%s\n' "$label" "$text"
)

show_version() { # without a build. A package has no sources, so it records the version in a file.
    if [ -f "$root/start" ]; then
        cat "$root/version"
    elif [ -f "$root/lib/report/Report.java" ]; then
        sed -n 's/.* TOOL_VERSION = "\(.*\)";$/etcd-ops \1/p' "$root/lib/report/Report.java"
    fi
}

explain() { # a command of the launcher itself
    case $1 in
        clear-cache)
            printf 'Usage: %s clear-cache\n\n' "$(shown)"
            echo 'Delete the cached builds. The next command rebuilds them.'
            ;;
        package)
            printf 'Usage: %s package [FILE | FOLDER/]\n\n' "$(shown)"
            echo 'Package all commands for machines without a clone. They download nothing there.'
            echo '  FILE     a .tar.gz archive with runbooks and docs; - writes it to stdout'
            echo '  FOLDER/  a JBang catalog with a single jar, for a web server or S3 bucket'
            echo 'Default: etcd-ops.tar.gz and etcd-ops-catalog/'
            ;;
    esac
}

is_for_jbang() { # word. True for an option, a file, a URL, and for what JBang knows by this name.
    case $1 in -* | *[!A-Za-z0-9_-]*) return 0 ;; esac
    case $OF_JBANG in *" $1 "*) return 0 ;; esac
    [ ! -e "$1" ] || return 0
    folder=$(pwd)
    while :; do
        ! has_alias "$1" "$folder/jbang-catalog.json" "$folder/.jbang/jbang-catalog.json" || return 0
        [ -n "$folder" ] || break
        folder=${folder%/*}
    done
    has_alias "$1" "${JBANG_DIR:-$HOME/.jbang}/jbang-catalog.json"
}

has_alias() { # word, catalogs…
    alias=$1
    shift
    for catalog; do
        [ -f "$catalog" ] || continue
        case $(cat "$catalog") in *"\"$alias\":"*) return 0 ;; esac
    done
    return 1
}

suggest() { # the words that were typed. Ends the run if the first is nearly a command.
    typed_name=$1 word=$(printf %s "$1" | tr -d '_-' | tr '[:upper:]' '[:lower:]') near=''
    shift
    case $word in ??? | ?? | ?) return 0 ;; esac
    for is_meant in begins is_near; do
        [ -n "$near" ] || each_command add_if_meant
        [ -n "$near" ] || for own in package clear-cache; do add_if_meant $own; done
    done
    [ -n "$near" ] || return 0
    line="$(shown) ${near%% *}"
    for argument; do
        case $argument in '' | *[!A-Za-z0-9_./:=@%+,-]*) argument=$(quote "$argument") ;; esac
        line="$line $argument"
    done
    fail "unknown command $typed_name. Did you mean $near?" "$line" 2
}

add_if_meant() { # command
    ! $is_meant "$word" "$(printf %s "$1" | tr -d -- -)" || near="$near${near:+ or }$1"
}

begins() { # word, name
    case $2 in "$1"*) return 0 ;; esac
    return 1
}

is_near() { # word, name. True for a part of the name, also where a letter is wrong, missing, too much, or changed places.
    case $2 in *"$1"*) return 0 ;; esac
    before='' after=$1
    while [ -n "$after" ]; do
        rest=${after#?}
        case $2 in
            "$before"?"$after"* | "$before$rest"* | "$before"?"$rest"* | "$before"??"${rest#?}"*) return 0 ;;
        esac
        before=$before${after%"$rest"} after=$rest
    done
    return 1
}

shown() { # how this file was typed, as one word of a shell
    case $typed in *[!A-Za-z0-9_./-]*) quote "$typed" ;; *) printf %s "$typed" ;; esac
}

quote() { # prints the value as one word of a shell
    rest=$1 quoted=''
    while :; do
        case $rest in *\'*) ;; *) break ;; esac
        quoted="$quoted${rest%%\'*}'\\''" rest=${rest#*\'}
    done
    printf "'%s'" "$quoted$rest"
}
