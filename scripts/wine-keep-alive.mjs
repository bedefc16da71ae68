// Loaded into the tests' processes under Wine. Debian's Wine lacks the socket option TCP_KEEPALIVE. A socket that asks for it before
// it has connected, as those of `fetch` and of the TLS client do, fails with "connect UNKNOWN".
// Such a socket goes without keep-alive here.
import { Socket } from 'node:net'

const { setKeepAlive } = Socket.prototype
Socket.prototype.setKeepAlive = function (...settings) {
  return this.connecting ? this : setKeepAlive.apply(this, settings)
}
