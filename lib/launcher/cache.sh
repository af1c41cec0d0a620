# Looks after the cache. ./jbang reads this file, and sets what is used here.
# shellcheck shell=sh disable=SC2030,SC2031,SC2153,SC2154

find_cache() { # sets the cache directory; empty where none can be written
    for cache in "$CACHE" "$OTHER_CACHE$(id -u)"; do
        # A build needs some 50 MB.
        { (umask 077 && mkdir -p "$cache") && ours_alone "$cache" && head -c 50000000 </dev/zero >"$cache/try.$$"; } 2>/dev/null
        code=$?
        rm -f "$cache/try.$$"
        [ $code != 0 ] || return 0
    done
    cache=''
}

ours_alone() { # directory. True if it belongs to this user and nobody else can write there.
    # shellcheck disable=SC3067 # dash, bash, ksh and busybox all have -O
    [ -O "$1" ] || return 1
    # SELinux adds a dot to the mode, and macOS an @ for extended attributes.
    case $(LC_ALL=C ls -ldn "$1" 2>/dev/null) in drwx------[\ .@]*) ;; *) return 1 ;; esac
}

forget() { # the builds that were used longest ago, when there are too many
    megabytes=${ETCD_OPS_CACHE_MB:-400}
    case $megabytes in *[!0-9]* | 0?*) megabytes=400 ;; esac
    total=$((170 * 1024)) newest='' # The archive follows, and takes twice its size while it is made.
    # shellcheck disable=SC2012 # This file made the names.
    ls -t "$cache"/*/used | while IFS= read -r old; do
        old=${old%/used} newest=${newest:-$old}
        size=$(du -sk "$old") total=$((total + ${size%%[!0-9]*}))
        [ $total -gt $((megabytes * 1024)) ] || continue
        case $old in "$newest" | "$cache/$sum" | "$root") ;; *) rm -rf "$old" ;; esac
    done
} 2>/dev/null

lock() { # One build is enough, and JBang fails when two processes fetch at once. The lock is a link that names the process.
    tries=0
    until ln -s "$$" "$cache/lock" 2>/dev/null; do
        holder=$(readlink "$cache/lock")
        [ -z "$holder" ] || kill -0 "$holder" 2>/dev/null || rm -f "$cache/lock"
        # The number may belong to some other process by now, above all if the holder was in another container.
        [ -z "$(find "$cache/lock" -mmin +5 2>/dev/null)" ] || rm -f "$cache/lock"
        tries=$((tries + 1))
        [ $tries != 10 ] || echo "Waiting up to 3 minutes for another build. If none is running, delete $cache/lock" >&2
        [ $tries -lt 900 ] || return 0
        sleep 0.2
    done
}

unlock() {
    rm -f "$cache/lock"
}

measure() { # directory. Sets size, as people read it. Fails where the directory is missing or empty.
    set -- "$1" "$1"/*
    [ -e "$2" ] || return 1
    size=$(du -sk "$1" 2>/dev/null) size=${size%%[!0-9]*}
    if [ "${size:-0}" -lt 1024 ]; then size="${size:-0} KB"; else size="$((size / 1024)) MB"; fi
}

clear_caches() {
    found=''
    for cache in "$CACHE" "$OTHER_CACHE$(id -u)"; do
        measure "$cache" || continue
        found=yes
        if ours_alone "$cache"; then
            lock
            for old in "$cache"/*; do [ "$old" = "$cache/lock" ] || rm -rf "$old"; done
            unlock # The directory stays: another run may be waiting for the lock.
            printf 'Cleared %s: %s freed.\n' "$cache" "$size"
        else
            printf 'Not cleared: %s is not private to this user.\n' "$cache"
        fi
    done
    [ -n "$found" ] || printf 'Nothing to clear: the cache %s is empty.\n' "$CACHE"
}
