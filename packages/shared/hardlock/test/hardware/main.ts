/**
 * The drivers on the real way to a device: `npm run test:hardware`. See ../../README.md. No device is needed: what plays
 * it is software, at one depth after the other.
 */
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { runTool, UsageError } from '@tranca/tool'
import { SoftwareTpm } from '../kit/software-tpm.ts'
import { makeMachine, runMachine } from './machine.ts'

const home = join(import.meta.dirname, '../../../../../..')
const machineSecondsMax = 1_800
/** Those of the drivers, and of a cluster with its leader's key pulled. A machine that ends early has failed. */
const scriptsOfMachine = [
  '@tranca/hardlock/dist/test/hardware/guest.js',
  '@tranca/node/dist/test/hardware/hand-over.js',
]
const checksOfMachine = 7 + 4

const usage = `npm run test:hardware -- [DEPTH...]
  usb      node-hid as it ships, on a machine's USB that umockdev mocks
  tpm      a TPM in software, and tpm2-tools as the judge
  machine  a virtual machine with Debian's kernel: keys on its HID layer, a TPM behind its driver, Yubico's ykman,
           and three members that hand over when the leader's key is pulled`

interface Tally {
  passed: number
  failed: number
}

/** One test file in a process of its own. A test that was skipped has failed here. */
function testFile(file: string, env: Record<string, string> = {}): Tally {
  const { stdout, status } = spawnSync(process.execPath, [join(import.meta.dirname, file)], {
    // Without a word, tap gives a file half a minute.
    env: { TAP_TIMEOUT: '800', ...process.env, ...env },
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const count = (what: string) => Number(new RegExp(`^# \\{.*\\b${what}: (\\d+)`, 'm').exec(stdout)?.[1] ?? 0)
  const tally = { passed: count('pass'), failed: count('fail') + count('skip') + count('todo') }
  if (status !== 0 || tally.passed === 0) tally.failed ||= 1
  if (tally.failed > 0) console.log(stdout)
  return tally
}

async function machine(): Promise<Tally> {
  const folder = mkdtempSync(join(tmpdir(), 'tranca-machine-'))
  const tpm = new SoftwareTpm()
  const tally = { passed: 0, failed: 0 }
  const shown: string[] = []
  try {
    const cache = join(home, '.tranca', 'kernel')
    mkdirSync(cache, { recursive: true })
    const made = makeMachine({
      folder,
      cache,
      scripts: scriptsOfMachine,
      packages: ['@tranca/node', '@tranca/client', '@tranca/tool'],
    })
    await tpm.start({ forMachine: true })
    await runMachine(made, {
      tpm: tpm.control,
      secondsMax: machineSecondsMax,
      onLine(line) {
        shown.push(line)
        if (line.startsWith('ok ')) tally.passed++
        if (line.startsWith('not ok ')) tally.failed++
      },
    })
  } finally {
    await tpm.destroy()
    rmSync(folder, { recursive: true, force: true })
  }
  if (tally.passed !== checksOfMachine) tally.failed ||= 1
  if (tally.failed > 0) console.log(stripVTControlCharacters(shown.join('\n')))
  return tally
}

const depths: Readonly<Record<string, () => Tally | Promise<Tally>>> = {
  usb: () => testFile('mocked-usb.js', { LD_PRELOAD: 'libumockdev-preload.so.0' }),
  tpm: () => testFile('../tpm.test.js'),
  machine,
}

await runTool({
  name: 'test:hardware',
  usage,
  options: {},
  takesNames: true,
  async run(_, names) {
    const unknown = names.find((name) => !Object.hasOwn(depths, name))
    if (unknown !== undefined) {
      throw new UsageError(`no depth is called ${unknown}; there are ${Object.keys(depths).join(', ')}`)
    }
    const script = join(home, 'scripts', 'system-packages.sh')
    const installed = spawnSync(script, ['system', 'hardware'], { stdio: ['ignore', 'ignore', 'inherit'] })
    if (installed.status !== 0) {
      console.log('0 passed, 1 failed')
      return 1
    }
    const all = { passed: 0, failed: 0 }
    for (const name of names.length > 0 ? names : Object.keys(depths)) {
      const startedMs = performance.now()
      const { passed, failed } = await depths[name]!()
      const seconds = ((performance.now() - startedMs) / 1000).toFixed(1)
      console.log(`${name.padEnd(8)} ${passed} passed, ${failed} failed (${seconds} s)`)
      all.passed += passed
      all.failed += failed
    }
    console.log(`${all.passed} passed, ${all.failed} failed`)
    return all.failed === 0 ? 0 : 1
  },
})
