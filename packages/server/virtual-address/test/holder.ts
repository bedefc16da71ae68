import { createInterface } from 'node:readline'
import { checkAddress, Helper } from '../src/index.ts'

/** A node reduced to its helper: does what it reads, a line each, and says what became of it. */
const [address = '', prefix = ''] = process.argv.slice(2)
const place = { address, prefix: Number(prefix), interface: process.argv[4] ?? 'eth0' }
const helper = new Helper(place)
// Its first answer tells who it is.
await helper.drop()
process.stdout.write(`${helper.pid}\n`)
for await (const line of createInterface({ input: process.stdin })) {
  if (line === 'check') {
    process.stdout.write(`${JSON.stringify(await checkAddress(place, [{ name: 'b', host: '10.9.0.2' }]))}\n`)
    continue
  }
  if (line === 'pid' || line === 'restarts') {
    process.stdout.write(`${helper[line]}\n`)
    continue
  }
  const [order, ms, leaseMs = ms, shortMs, ...knockAt] = line.split(' ')
  const short = shortMs === undefined ? undefined : { untilMs: performance.now() + Number(shortMs), knockAt }
  const outcome =
    order === 'renew'
      ? await helper.renew(performance.now() + Number(ms), performance.now() + Number(leaseMs), short)
      : await (order === 'drop' ? helper.drop() : helper.probe())
  process.stdout.write(`${JSON.stringify(outcome)}\n`)
}
await helper.close()
