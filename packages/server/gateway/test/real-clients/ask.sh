#!/usr/bin/env bash
# Sends requests with curl, which offers HTTP/2 on each: see real-clients.test.ts.
set -euo pipefail

for line in "$@"; do
  read -r method url size way <<<"$line"
  options=(-sS --http2 --cacert "$SSL_CERT_FILE" -H 'tenant_id: 01' -X "$method" -o answer)
  head -c "$size" /dev/zero | tr '\0' x >body
  : >answer
  [ "$size" = 0 ] || options+=(--data-binary @body)
  [ "$way" != chunked ] || options+=(-H 'Transfer-Encoding: chunked')
  [ "$way" != expect ] || options+=(-H 'Expect: 100-continue')
  [ "$method" != HEAD ] || options+=(--head)
  curl "${options[@]}" -w '%{http_code} %header{x-own} ' "$url"
  # With --head, curl writes the headers in place of a body.
  [ "$method" = HEAD ] || base64 -w0 answer
  echo
done
