#!/bin/bash
# Stands in for `docker` on a machine of the drill: one container, as compose.yml describes it. It knows only the commands
# of docs/containers.md, and a few for the drill. engine.ts writes the settings, from the image and from compose.yml.
set -euo pipefail
source /etc/engine.conf
state=/var/lib/engine
root=$state/root
volume=$state/volume
kept=(/usr/bin/env -i "${environment[@]}" /usr/bin/setpriv --no-new-privs /usr/bin/unshare
  --root=$root --wd="$workdir" --setuid="${user%:*}" --setgid="${user#*:}")
namespaces=(unshare --mount --pid --ipc --uts --kill-child)

first_process() {
  local parent child
  parent=$(systemctl show --value --property MainPID container)
  read -r child _ 2>/dev/null <"/proc/$parent/task/$parent/children" || true
  [ -n "${child:-}" ] && [ "$(cat "/proc/$child/comm")" = "${entrypoint[0]##*/}" ] && echo "$child"
}

stop() {
  local pid
  pid=$(first_process) || return 0
  kill -"$1" "$pid"
  timeout "$grace" tail --sleep-interval 0.05 --pid "$pid" --follow /dev/null
  systemctl stop container 2>/dev/null || true
}

case "$*" in
  'load -i '*)
    tar -tf "$3" manifest.json >/dev/null
    mkdir -p $root
    tar -xOf "$3" "$layer" | tar -xz --numeric-owner -C $root
    ;;
  'compose up -d'*)
    [ -d $volume ] || cp -a "$root$mountpoint" $volume
    systemd-run --quiet --collect --unit container --property StandardOutput=append:$state/log \
      --property LimitNOFILE="$descriptors" "${namespaces[@]}" "$0" inside volume "${@:4}"
    until first_process >/dev/null; do systemctl is-active --quiet container && sleep 0.05 || exit 1; done
    ;;
  'compose stop') stop TERM ;;
  'compose down -v') stop KILL && rm -r $volume ;;
  'kill tranca') stop KILL ;;
  'compose run --rm tranca '*) exec "${namespaces[@]}" "$0" inside volume "${@:5}" ;;
  "run --rm $image") exec "${namespaces[@]}" "$0" inside none ;;
  'logs tranca') cat $state/log ;;
  health) exec "$0" exec tranca "${healthcheck[@]}" ;;
  'exec '*)
    [[ $2 != -i* ]] || shift
    [ "$2" = tranca ]
    pid=$(first_process) || { echo 'the container does not run' >&2 && exit 125; }
    exec nsenter --target "$pid" --mount --pid --ipc --uts "${kept[@]}" "${@:3}"
    ;;
  'inside '*)
    hostname "c$RANDOM"
    mount --bind -o ro $root $root
    mount --bind -o ro /etc/hosts $root/etc/hosts
    mount -t proc proc $root/proc
    mount -t tmpfs tmpfs $root/tmp
    mount -t tmpfs tmpfs $root/dev
    for device in null urandom; do touch $root/dev/$device && mount --bind /dev/$device $root/dev/$device; done
    mkdir -m 1777 $root/dev/shm
    [ "$2" = none ] || mount --bind $volume "$root$mountpoint"
    [ "$2" = none ] || mount --bind -o ro "/root/${setup[0]}" "$root${setup[1]}"
    [ $# = 2 ] || command=("${@:3}")
    exec "${kept[@]}" "${entrypoint[@]}" "${command[@]}"
    ;;
  *)
    echo "docker $*: not a command of the stand-in" >&2
    exit 125
    ;;
esac
