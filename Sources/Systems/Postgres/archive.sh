#!/bin/sh
# PostgreSQL's archive_command: archive PATH NAME. It runs in the data directory, and keeps two days of the write-ahead
# log next to it, for restores to any second.
set -eu
archive=../archive
mkdir -p $archive

is_nearly_full() { [ "$(df --output=pcent $archive | tr -dc 0-9)" -ge 90 ]; }

# Prints the segments, the oldest first. The small files with the history of timelines are kept for ever.
segments() { find $archive -name '*.zst' ! -name '*.history.zst' "$@" -printf '%T@ %p\n' | sort -n | cut -d ' ' -f 2; }

# The time of the file `pruned` tells from when on the log is complete.
prune() { touch -r "$1" $archive/pruned && rm "$1"; }

for segment in $(segments -mmin +2880); do prune "$segment"; done
# A shorter log is better than a full disk, which would stop the database.
if is_nearly_full; then
    for segment in $(segments); do
        is_nearly_full || break
        prune "$segment"
    done
fi

zstd -q -1 -f -o $archive/partial < "$1"
sync $archive/partial
mv $archive/partial "$archive/$2.zst"
sync $archive
