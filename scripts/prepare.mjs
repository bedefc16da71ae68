// What `npm start` and `npm test` do first: check Node, install, build. Plain Node: it runs before anything
// is installed.
import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

export const home = dirname(dirname(fileURLToPath(import.meta.url)))

const NODE_MIN = 26
const lockFile = join(home, 'package-lock.json')
const hiddenLockFile = join(home, 'node_modules', '.package-lock.json')
/** Hash of the lock that `node_modules` was installed from. */
const markFile = join(home, 'node_modules', '.installed-lock')

/** Ends the process with a clear word when Node is too old. */
export function checkNode() {
  if (Number.parseInt(process.versions.node, 10) >= NODE_MIN) return
  say(`Tranca needs Node ${NODE_MIN} or newer; this is Node ${process.versions.node}.`)
  say('Get it from https://nodejs.org, or with your version manager.')
  process.exit(1)
}

/**
 * Checks Node, then installs and builds what is missing or out of date.
 *
 * @param only the folder of a package: builds only what its programs need, without tests and without a check of types
 */
export async function prepare(only) {
  if (!(await installed())) return
  if (only === undefined) await build()
  else await step('Building', process.execPath, [join(home, 'scripts', 'build-programs.mjs'), only], {})
}

/** Checks Node, and installs what is missing. Returns whether the caller must build. */
export async function installed() {
  checkNode()
  // .ci/run has installed and built everything, and runs programs side by side: none may write what another reads.
  if (process.env.TRANCA_PREPARED === '1') return false
  if (mustInstall()) await install()
  return true
}

function mustInstall() {
  if (!existsSync(hiddenLockFile)) return true
  if (existsSync(markFile)) return readFileSync(markFile, 'utf8').trim() !== lockHash()
  // Installed by hand: npm writes its own copy of the lock last. Some file systems keep whole seconds only.
  return statSync(lockFile).mtimeMs > statSync(hiddenLockFile).mtimeMs + 2_000
}

function lockHash() {
  return createHash('sha256').update(readFileSync(lockFile)).digest('hex')
}

async function install() {
  const npm = process.env.npm_execpath
  const args = ['ci', '--no-audit', '--no-fund', '--loglevel=error']
  const [command, all, shell] =
    npm?.endsWith('.js') === true
      ? [process.execPath, [npm, ...args], false]
      : ['npm', args, process.platform === 'win32']
  await step('Installing dependencies (npm ci)', command, all, { shell })
  writeFileSync(markFile, `${lockHash()}\n`)
}

async function build() {
  const tsc = join(home, 'node_modules', 'typescript', 'bin', 'tsc')
  await step('Building', process.execPath, [tsc, '--build'], { shell: false })
  const pages = join(home, 'scripts', 'pages.mjs')
  await step('Making the web pages', process.execPath, [pages], { shell: false })
  const bundler = join(home, 'scripts', 'bundle-cli.mjs')
  await step('Bundling the command line', process.execPath, [bundler], { shell: false })
}

/** Runs a command quietly, with one line that says what goes on; its output is shown only if it fails. */
async function step(what, command, args, { shell }) {
  const startedMs = performance.now()
  const terminal = process.stderr.isTTY === true
  const seconds = () => `${((performance.now() - startedMs) / 1000).toFixed(0)} s`
  process.stderr.write(`${what} ...`)
  const timer = terminal && setInterval(() => process.stderr.write(`\r${what} ... ${seconds()}`), 1_000)
  const { code, output } = await run(command, args, { shell })
  if (timer) clearInterval(timer)
  process.stderr.write(terminal ? `\r${what} ... ${code === 0 ? `done in ${seconds()}` : 'failed'}\n` : '')
  if (!terminal) process.stderr.write(code === 0 ? ` done in ${seconds()}\n` : ' failed\n')
  if (code === 0) return
  say(output.trim())
  process.exit(1)
}

function run(command, args, { shell }) {
  return new Promise((resolve) => {
    const child = spawn(command, args, { cwd: home, shell, stdio: ['ignore', 'pipe', 'pipe'] })
    let output = ''
    child.stdout.on('data', (chunk) => {
      output += chunk
    })
    child.stderr.on('data', (chunk) => {
      output += chunk
    })
    child.on('error', (error) => resolve({ code: 1, output: `${command}: ${error.message}` }))
    child.on('close', (code) => resolve({ code: code ?? 1, output }))
  })
}

/** Runs a program in the foreground; resolves with its exit code. Ctrl-C reaches it from the terminal itself. */
export function foreground(command, args, options = {}, onStart = () => undefined) {
  return new Promise((resolve) => {
    const child = spawn(command, args, { cwd: home, stdio: 'inherit', ...options })
    onStart(child)
    const passOn = (signal) => child.kill(signal)
    // The terminal sends these to the whole group: this process only waits for its child to end in order.
    process.on('SIGINT', () => undefined)
    process.on('SIGTERM', passOn)
    process.on('SIGHUP', passOn)
    child.on('error', (error) => {
      say(`${command}: ${error.message}`)
      resolve(1)
    })
    child.on('close', (code) => resolve(code ?? 1))
  })
}

export function say(text) {
  process.stderr.write(`${text}\n`)
}
