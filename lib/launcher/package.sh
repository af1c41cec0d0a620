# Packs the commands for machines without a clone. ./jbang reads this file, and sets what is used here.
# shellcheck shell=sh disable=SC2154

package() { # file, or - for stdout, or folder. Two runs over the same sources make the same bytes.
    tarball=$1 catalog=''
    case $1 in '') tarball=etcd-ops.tar.gz catalog=etcd-ops-catalog ;; */) tarball='' catalog=${1%/} ;; esac
    if [ -d "$1" ]; then tarball='' catalog=${1%/}; fi
    find_java
    find_better_java
    jar_tool=${java%/*}/jar
    [ -x "$jar_tool" ] || fail "$java is not part of a JDK: jar not found" "$GET_JAVA"
    take_sum
    build_commands
    is_built "$cache" || fail 'packaging requires a writable cache directory' "$(shown) clear-cache"
    lock # A build deletes what others have left half done.
    new=$cache/new.$$ folder=$new/etcd-ops
    mkdir -p "$folder/lib"
    cp -RL "$build/jars" "$build/start" "$build/completion.sh" "$folder" &&
        cp "$root/jbang" "$folder" && cp "$COMMANDS" "$folder/commands.json" && copy_manual "$root" "$folder" &&
        (make_jar_executable) && print_catalog jars/etcd-ops.jar >"$folder/jbang-catalog.json" &&
        cp -R "$root/lib/launcher" "$folder/lib" && show_version >"$folder/version" &&
        chmod -R u=rwX,go=rX "$folder" && chmod a-w "$folder/jbang" && find "$folder" -exec touch -t 198001010000 {} + &&
        { [ -z "$catalog" ] || write_catalog "$catalog"; } && { [ -z "$tarball" ] || write_archive "$tarball"; }
    code=$?
    rm -rf "$new"
    unlock
    [ $code = 0 ] || exit $code
    [ "$tarball" != - ] || return 0
    [ -z "$tarball" ] || printf 'Packaged the commands in %s.\nTo run one: tar xzf %s && etcd-ops/etcd-ops verify-quorum-volumes\n' "$tarball" "$(quote "$tarball")"
    [ -z "$catalog" ] || printf 'Wrote a catalog for a web server or S3 bucket: %s/\nPublish each release under its own URL.\nTo use it: jbang catalog add --global --force --name ops %s\n' \
        "$catalog" "$(quote "$catalog/jbang-catalog.json")"
}

copy_manual() { # from, to. The contributors' pages are included, because the manual links to them.
    cp -R "$1/README.md" "$1/docs" "$1/runbooks" "$2" || return
    for page in CHANGELOG.md CONTRIBUTING.md tests/rehearsal/README.md tests/rehearsal/contract/README.md tests/released/README.md; do
        copy=$2/$page
        [ ! -f "$1/$page" ] || { mkdir -p "${copy%/*}" && cp "$1/$page" "$copy"; } || return
    done
}

write_archive() { # file, or -. etcd-ops and each command are links to the launcher.
    ln -s jbang "$folder/etcd-ops" && touch -h -t 198001010000 "$folder/etcd-ops"
    sed -n 's/^    "\([a-z-]*\)": {$/\1/p' "$COMMANDS" | while IFS= read -r each; do
        find_script "$each"
        case $script in scripts/*) ln -s jbang "$folder/$each" && touch -h -t 198001010000 "$folder/$each" ;; esac
    done
    owner='--uid 0 --gid 0'
    tar --version | grep -q GNU && owner='--owner=0 --group=0 --numeric-owner'
    # shellcheck disable=SC2086 # several words
    (
        cd "$new" && touch -t 198001010000 etcd-ops && find etcd-ops ! -type d | LC_ALL=C sort >list &&
            tar --format=ustar $owner -cf - -T list | gzip -n >package
    ) && if [ "$1" = - ]; then cat "$new/package"; else mv -f "$new/package" "$1"; fi
}

write_catalog() { # folder. Printed commands name the runbooks and docs next to the catalog.
    (write_fat_jar) && print_catalog etcd-ops.jar >"$new/catalog" && mkdir -p "$1" && copy_manual "$folder" "$1" &&
        mv -f "$new/jar" "$1/etcd-ops.jar" && mv -f "$new/catalog" "$1/jbang-catalog.json"
}

print_catalog() { # the jar with the commands
    printf '{\n  "description": "etcd-ops: prebuilt commands",\n  "aliases": {'
    comma='' packaged=$1
    each_command add_alias
    printf '\n  }\n}\n'
}

make_jar_executable() { # JBang puts only one jar on the class path, so its manifest names the libraries.
    mkdir "$new/META-INF" && cd "$new" || return
    {
        printf 'Manifest-Version: 1.0\nMain-Class: launcher.PackagedCommands\nBuild-Jdk: 25\nClass-Path: \n'
        for each in "$folder"/jars/*.jar; do printf '  %s\n' "${each##*/}"; done
    } >META-INF/MANIFEST.MF
    touch -t 198001010000 META-INF/MANIFEST.MF && "$jar_tool" -u -0 -M -f "$folder/jars/etcd-ops.jar" META-INF/MANIFEST.MF
}

write_fat_jar() { # into $new/jar. JBang fetches one file for an alias, so this jar contains the libraries too.
    mkdir "$new/merged" && cd "$new/merged" || return
    for each in "$build"/jars/*.jar; do "$jar_tool" -J-XX:TieredStopAtLevel=1 -x -f "$each" || return; done
    rm -rf module-info.class META-INF/versions
    remove_unusable_files
    mkdir runbooks && cp "$folder"/runbooks/*.sh runbooks || return # recover runs them
    printf 'Manifest-Version: 1.0\nMain-Class: launcher.PackagedCommands\nBuild-Jdk: 25\n' >META-INF/MANIFEST.MF
    find . -type f -exec touch -t 198001010000 {} +
    { echo META-INF/MANIFEST.MF && find . -type f ! -name MANIFEST.MF | LC_ALL=C sort; } >"$new/list"
    "$jar_tool" -c -M -f "$new/jar" "@$new/list"
}

remove_unusable_files() { # Lambda limits the size of the fat jar.
    rm -rf META-INF/maven google # Only builds read these.
    # EC2's asynchronous client needs an asynchronous HTTP client, and the jar has none.
    ec2=software/amazon/awssdk/services/ec2
    rm -f "$ec2"/*AsyncClient*.class "$ec2"/waiters/*AsyncWaiter*.class "$ec2"/paginators/*Publisher*.class
}

add_alias() { # name, description. What rehearses an incident needs a clone.
    case $1 in practice-cloud | game-day | completion | test) return 0 ;; esac
    # shellcheck disable=SC2034 # The file start reads it, and sets the options.
    command=$1
    # shellcheck source=/dev/null
    . "$build/start"
    # shellcheck disable=SC2086 # several words
    options=$(printf '"%s", ' $options)
    printf '%s\n    "%s": {\n      "script-ref": "%s",\n      "arguments": ["%s"],\n' "$comma" "$1" "$packaged" "$1"
    printf '      "runtime-options": [%s],\n      "description": "%s"\n    }' "${options%, }" "$2"
    comma=,
}
