// @ts-check
// npm run site: the manual as a static site. It needs neither the project's packages nor its build.
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { checkNode, foreground, home, say } from '../prepare.mjs'
import { buildSite } from './build.mjs'

const usage = `npm run site -- [--serve | --base PATH]
  Builds the manual as a static site in .tranca/site. A broken link fails the build.
  The first run installs the generator from npm into .tranca/tools.
  --serve       then serve the site on this machine, until Ctrl-C
  --base PATH   the path at which a web server will publish it, such as /tranca/; default: /`

/** Parses the command-line options. @throws Error that says which option is wrong */
function readOptions() {
  const { values } = parseArgs({
    options: { serve: { type: 'boolean' }, base: { type: 'string' }, help: { type: 'boolean', short: 'h' } },
  })
  const base = (values.base ?? '').replace(/\/?$/, '/')
  if (!/^\/([\w.-]+\/)*$/.test(base))
    throw new Error(`--base "${values.base}": expected a path such as /tranca/`)
  if (values.serve && base !== '/') throw new Error('--serve: not with --base')
  return { ...values, base }
}

async function main() {
  let options
  try {
    options = readOptions()
  } catch (error) {
    say(`site: ${/** @type {Error} */ (error).message}\n${usage}`)
    return 2
  }
  if (options.help) {
    console.log(usage)
    return 0
  }
  const target = join(home, '.tranca/site')
  const code = buildSite(target, options.base)
  if (code !== 0) return code
  if (options.serve) return foreground(process.execPath, [join(target, 'serve.mjs')])
  say(`The site is in .tranca/site.${options.base === '/' ? ' To read it: node .tranca/site/serve.mjs' : ''}`)
  return 0
}

checkNode()
process.exitCode = await main()
