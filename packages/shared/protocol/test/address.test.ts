import t from 'tap'
import { encodeDuty, encodeRequest, isLoopback, limits, parseAddress, Writer } from '../src/index.ts'

t.test('addresses that can be reached', async (t) => {
  for (const [text, host, port] of [
    ['10.0.0.1:5555', '10.0.0.1', 5555],
    ['n1.example.com:1', 'n1.example.com', 1],
    ['n1.example.com.:1', 'n1.example.com.', 1],
    ['erp_db-1:65535', 'erp_db-1', 65_535],
    ['[::1]:7000', '::1', 7000],
    ['[fe80::1%eth0]:7000', 'fe80::1%eth0', 7000],
    ['1a.b2:5', '1a.b2', 5],
  ] as const) {
    t.same(parseAddress(text), { host, port }, text)
  }
})

t.test('what is no address is refused, and says what was expected', async (t) => {
  for (const [text, expected] of [
    ['', /host:port/],
    ['n1', /no port/],
    ['n1:', /a port from 1/],
    [':5555', /host:port/],
    ['n1:0', /a port from 1 to 65535/],
    ['n1:65536', /a port from 1 to 65535/],
    ['n1:70000', /a port from 1 to 65535/],
    ['n1:+5', /a port/],
    ['n1:5e3', /a port/],
    ['n1:0x10', /a port/],
    ['n1:5555 ', /no blanks/],
    [' n1:5555', /no blanks/],
    ['n1\u00a0:5', /no blanks/],
    ['ñ1:5', /ASCII/],
    ['http://n1:5555', /scheme/],
    ['n1/x:5', /scheme or path/],
    ['::1:5555', /IPv6 in brackets/],
    ['fd00::1', /IPv6 in brackets/],
    ['[::1]', /no port/],
    ['[::1', /host:port/],
    ['[n1]:5', /IPv6 in the brackets/],
    ['[10.0.0.1]:5', /IPv6 in the brackets/],
    ['1.2.3:5', /four numbers/],
    ['1.2.3.256:5', /four numbers/],
    ['10.0.0.01:5', /four numbers/],
    ['n1.5:5', /four numbers/],
    ['-n1:5', /host:port/],
    ['n1..n2:5', /host:port/],
    [`${'a'.repeat(64)}:5`, /host:port/],
    [`${'a'.repeat(300)}:5`, /characters/],
    ['0.0.0.0:5', /listening only/],
    ['[::]:5', /listening only/],
    ['[0:0::0]:5', /listening only/],
    ['*:5', /host:port/],
  ] as const) {
    t.throws(() => parseAddress(text), { name: 'RangeError', message: expected }, text)
  }
})

t.test('only a listener may stand for all addresses, or leave the port to the system', async (t) => {
  t.same(parseAddress('0.0.0.0:0', { listen: true }), { host: '0.0.0.0', port: 0 })
  t.same(parseAddress('[::]:5555', { listen: true }), { host: '::', port: 5555 })
  t.throws(() => parseAddress('n1', { listen: true }), /no port/)
  t.same(parseAddress('n1', { defaultPort: 5555 }), { host: 'n1', port: 5555 })
  for (const text of ['127.0.0.1:1', '127.9.9.9:1', 'localhost:1', '[::1]:1']) t.ok(isLoopback(text), text)
  for (const text of ['128.0.0.1:1', '127.example.com:1', 'n1:1', '[::2]:1']) t.notOk(isLoopback(text), text)
})

t.test(
  'a member is added, and stands in the log, only with addresses and a number that can be used',
  async (t) => {
    const good = { id: 4, name: 'n4', peer: '10.0.0.4:5556', client: '10.0.0.4:5555' }
    const writer = new Writer()
    const write = {
      request: (fields: object) => encodeRequest(writer, 'member.add', 1, [], { ...good, ...fields }),
      stored: (fields: object) => encodeDuty(writer, { op: 'member.set', ...good, ...fields } as never),
    }
    for (const each of Object.values(write)) {
      each({})
      each({ id: limits.memberIdMax })
      for (const bad of [
        { peer: '10.0.0.4' },
        { peer: '10.0.0.4:70000' },
        { client: 'http://n4:1' },
        { client: '' },
        { id: 0 },
        { id: limits.memberIdMax + 1 },
        { name: '' },
      ]) {
        t.throws(() => each(bad), { code: 'INVALID_VALUE' }, JSON.stringify(bad))
      }
    }
  },
)
