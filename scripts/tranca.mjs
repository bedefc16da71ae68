#!/usr/bin/env node
// The `tranca` of `npm install git+...`, which has the copy that git-install.mjs made. A checkout has the workspace itself.
import { existsSync } from 'node:fs'

const workspace = new URL('../packages/cli/bin/tranca.js', import.meta.url)
const copy = new URL('../dist/node_modules/tranca/bin/tranca.js', import.meta.url)
const program = [workspace, copy].find((each) => existsSync(each))
if (program === undefined) {
  console.error('tranca was installed from git without its "prepare" script, which builds it.')
  console.error('Install it again with scripts allowed, or install the tarball of a release.')
  process.exit(69)
}
await import(program.href)
