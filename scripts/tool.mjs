// npm run bench | drill | simulate | ...: installs, builds, and runs one program with the arguments.
// After `--shipped-node`, the program runs on the packages' Node, unless the user says `--this-node`.
import { delimiter, dirname, join } from 'node:path'
import { findNode } from './node-program.mjs'
import { foreground, home, prepare, say } from './prepare.mjs'

const given = process.argv.slice(2)
const isAsShipped = given[0] === '--shipped-node'
const [program, ...args] = isAsShipped ? given.slice(1).filter((arg) => arg !== '--this-node') : given
await prepare()
const needsNode = isAsShipped && !given.some((arg) => ['--this-node', '--help', '--list'].includes(arg))
const node = needsNode ? await findNode() : undefined
if (needsNode && node === undefined) say(`It runs on Node ${process.versions.node} instead.`)
const env = { ...process.env, ...(node && { PATH: `${dirname(node)}${delimiter}${process.env.PATH}` }) }
process.exitCode = await foreground(node ?? process.execPath, [join(home, program), ...args], { env })
