#!/usr/bin/env bash
# Runs a program of Debian 13's Wine, because Node 26 does not start under the Wine of Debian 12. Needs root and mmdebstrap.
#
#   scripts/wine.sh --install                    puts a small Debian 13 with Wine into .tranca/wine, unless it is there
#   scripts/wine.sh wine64|wineserver ARGUMENT...
set -euo pipefail
root=$(realpath "$(dirname "$0")/..")/.tranca/wine

if [ "$1" != --install ]; then
  # Only this process and its children see the other /usr.
  exec unshare --mount sh -c 'mount --bind "$0/usr" /usr && exec /usr/lib/wine/"$@"' "$root" "$@"
fi
[ ! -d "$root" ] || exit 0
mkdir -p "$root.$$"
# In its own mount namespace, an interrupted run leaves nothing mounted.
unshare --mount mmdebstrap --quiet --mode=root --variant=essential --include=wine64,wine --dpkgopt=force-unsafe-io trixie "$root.$$"
mv -T "$root.$$" "$root"
