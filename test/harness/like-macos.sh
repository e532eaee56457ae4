#!/usr/bin/env bash
# Runs a command on Linux with the differences of macOS that tests tend to miss: 127.0.0.1 is the only IPv4 loopback address, there is
# no `flock` command, and the temporary directory is behind a symbolic link. The command has no other network. Requires root.
#
#   like-macos.sh COMMAND...
set -euo pipefail
[ $# -gt 0 ] || { echo 'usage: like-macos.sh COMMAND...' >&2 && exit 2; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"
mkdir -m 1777 "$work/private"
ln -s private "$work/tmp"

# Each directory of the PATH that contains flock is replaced by links to its other commands.
path=
IFS=: read -ra directories <<<"$PATH"
for directory in "${directories[@]}"; do
  if [ -e "$directory/flock" ]; then
    links=$(mktemp -d "$work/bin-XXXXXX")
    chmod 755 "$links"
    find "$(realpath "$directory")" -mindepth 1 -maxdepth 1 ! -name flock -exec ln -s -t "$links" {} +
    directory=$links
  fi
  path+=${path:+:}$directory
done

PATH=$path TMPDIR=$work/tmp unshare --net sh -c '
  ip link set lo up && ip address del 127.0.0.1/8 dev lo && ip address add 127.0.0.1/32 dev lo && exec "$@"' sh "$@"
