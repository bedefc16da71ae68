"""Sends requests with Python's urllib: see real-clients.test.ts."""

import base64
import sys
import urllib.request

# Without the default handlers, redirections and errors are answers like any other.
opener = urllib.request.OpenerDirector()
opener.add_handler(urllib.request.HTTPHandler())
opener.add_handler(urllib.request.HTTPSHandler())

for line in sys.argv[1:]:
    method, url, size, way = line.split(" ")
    body = b"x" * int(size)
    data = iter([body]) if way == "chunked" else body or None
    request = urllib.request.Request(url, data, {"tenant_id": "01"}, method=method)
    if way == "expect":
        request.add_header("Expect", "100-continue")
    with opener.open(request) as answer:
        own = answer.headers.get("x-own", "")
        print(answer.status, own, base64.b64encode(answer.read()).decode())
