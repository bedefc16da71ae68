import t from 'tap'
import { decodeRequest, encodeRequest, limits, Writer } from '../src/index.ts'

function hashOf(name: 'lock.acquire' | 'code.reserve', id: number, acks: number[], fields: object): number {
  const writer = new Writer()
  encodeRequest(writer, name, id, acks, fields as never)
  const request = decodeRequest(writer.take().subarray(limits.frameHeaderSize))
  if (request.kind !== 'command') throw new Error(request.kind)
  return request.body
}

t.test('the hash of a request goes by its operation and its fields, and by nothing else', async (t) => {
  const fields = { owner: 'u', locks: [{ name: 'A' }] }
  const hash = hashOf('lock.acquire', 1, [], fields)
  t.equal(hashOf('lock.acquire', 70_000, [], fields), hash, 'not by the id')
  t.equal(hashOf('lock.acquire', 1, [3, 4, 5], fields), hash, 'not by the acks')
  t.not(hashOf('lock.acquire', 1, [], { ...fields, owner: 'v' }), hash)
  t.not(hashOf('lock.acquire', 1, [], { ...fields, waitMs: 1 }), hash)
  const twins = [hashOf('code.reserve', 1, [], { owner: 'a', code: 'bc' })]
  twins.push(hashOf('code.reserve', 1, [], { owner: 'ab', code: 'c' }))
  t.not(twins[0], twins[1])
})

t.test('close bodies have other hashes', async (t) => {
  const seen = new Set<number>()
  for (let at = 0; at < 50_000; at++) seen.add(hashOf('code.reserve', 1, [], { owner: 'u', code: `${at}` }))
  // Two of 50,000 meet in 31 bits about every other time; ten pairs would be a bad hash.
  t.ok(seen.size > 49_990, `${seen.size} of 50000`)
  for (const hash of seen) if (hash < 0 || hash >= 2 ** 31) t.fail(`${hash} does not fit`)
})
