#!/bin/bash
# The drill's ERP with curl, by the rules of docs/http.md. It prints its records: see ../records.ts.
stopping=
started=$EPOCHSECONDS
trap 'stopping=yes' TERM

record() { echo "$((${EPOCHREALTIME/./} / 1000)) $*"; }

# Sets `value` to a field of the last answer.
field() { [[ $answer =~ \"$1\":\ ?\"?([^\",}]+) ]] && value=${BASH_REMATCH[1]}; }

# Sends a command with one key until it is answered. Fails if it is refused.
send() {
  local key status
  read -r key </proc/sys/kernel/random/uuid
  while true; do
    answer=$(curl --silent --connect-timeout 2 --max-time 5 --write-out ' %{http_code}' \
      --cacert credentials/ca.crt --cert credentials/appserver-1.crt --key credentials/appserver-1.key \
      --request "$1" "https://10.0.0.10:8443/v1/$2" ${3:+--json "$3"} --header "Idempotency-Key: $key" \
      ${session:+--header "Tranca-Session: $session" --header 'Tranca-Owner: user'}) || answer=' 000'
    status=${answer##* }
    field type || value=$status
    case $status in
      000 | 202 | 502 | 503 | 504)
        [ "$status" = 000 ] || record refused "$value"
        sleep 0.3
        ;;
      2??) return 0 ;;
      410)
        record lost "$value"
        session=
        return 1
        ;;
      *)
        record refused "$value"
        return 1
        ;;
    esac
  done
}

post_invoice() {
  local number
  send POST licenses/checkout '{"product": 4000, "user": "curl", "group": "office"}' && record license inUse || return
  # After a power cut, the earlier run's session keeps its lock for a while.
  send POST locks '{"names": ["curl-'"$started"'"]}' && field token && record token "$value" || return
  send POST sequences/invoice/reserve '{"spec": {"kind": "gapless", "width": 9}}' && field value || return
  number=$value
  field reservation && send PUT "reservations/$value/confirm" && record number "$number"
}

while [ -z "$stopping" ]; do
  [ -n "$session" ] || { send POST sessions '{"namespace": "production", "client": "curl"}' && field session && session=$value; }
  [ -z "$session" ] || post_invoice
  [ -z "$session" ] || send DELETE owners/user
  sleep 0.5
done
[ -z "$session" ] || send DELETE "sessions/$session"
