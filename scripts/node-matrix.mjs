// npm run node-matrix: the tests on the other versions of Node that Tranca runs on, one after the other:
//
//   npm run node-matrix                  a short form of the tests, on each version
//   npm run node-matrix -- 24.22.3       on one of them
//   npm run node-matrix -- --all         all tests
import { join } from 'node:path'
import { fetchNode } from './node-program.mjs'
import { checkNode, foreground, home, say } from './prepare.mjs'

/** Besides the one that runs this: the newest of each line that was tried. */
const versions = ['22.23.5', '24.22.3', '26.10.0']
/** What Node itself can change: sockets, TLS, files, processes, native modules; and the core once. */
const shortForm = [
  'packages/raft-ts/test/paper',
  'packages/shared/protocol',
  'packages/server/storage/test/node-storage',
  'packages/server/ledger/test/state',
  'packages/client/test/session',
  'packages/server/node/test/cluster',
  'packages/cli/test/cluster',
  'packages/cli/test/security',
]

const args = process.argv.slice(2)
const isWhole = args.includes('--all')
const wanted = args.filter((arg) => arg !== '--all')
const unknown = wanted.filter((version) => !versions.includes(version))

checkNode()
if (unknown.length > 0) {
  say(`node-matrix: ${unknown.join(', ')}: expected ${versions.join(' or ')}, or --all`)
  process.exitCode = 2
} else if (process.platform !== 'linux' || !['x64', 'arm64'].includes(process.arch)) {
  say(
    `node-matrix: there are no programs for ${process.platform} on ${process.arch}: Linux on x64 or arm64 only`,
  )
  process.exitCode = 69
} else {
  for (const version of wanted.length > 0 ? wanted : versions) {
    say(`=== Node ${version}`)
    const code = await foreground(await fetchNode(version), [
      join(home, 'scripts', 'test.mjs'),
      ...(isWhole ? ['--lane', 'all', '--this-node'] : shortForm),
    ])
    if (code !== 0) process.exitCode = 1
  }
}
