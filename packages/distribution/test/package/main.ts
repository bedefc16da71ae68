/**
 * `npm run test:package`: makes the packages, lets Debian's own tools judge them, and follows the pages "Install" and "From
 * one machine to three in an hour" literally, in each language, on machines with systemd that have never seen Tranca.
 */
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { runTool } from '@tranca/tool'
import { stringify } from 'yaml'
import { makeParts } from '../../src/parts.ts'
import { debianLines, firstHourPages, installPages } from '../install/pages.ts'
import { downloadPackages, freshRoot, Machines } from './machines.ts'
import { missingLine, stepsOf } from './transcript.ts'

const home = join(import.meta.dirname, '../../../../..')
const pages = [...installPages, ...firstHourPages]
const files = join(import.meta.dirname, '../../../files')
const EXPOSURE_MAX = 2.5
/** A step may come before the cluster has noticed the one before. */
const PATIENCE_MS = 30_000

const usage = `npm run test:package -- [--packages FOLDER] [PAGE...]
  Needs root, debootstrap, lintian, promtool and systemd-nspawn: scripts/system-packages.sh package
  --packages FOLDER   packages that were made before (npm run release -- server vendor)
  PAGE                default: ${pages.join(' ')}`

let failures = 0

function check(what: string, trouble: string | undefined): void {
  console.log(`${trouble === undefined ? 'ok    ' : 'not ok'} ${what}`)
  if (trouble === undefined) return
  failures += 1
  console.log(trouble.replace(/^/gm, '       '))
}

function tryOut(what: string, program: string, args: readonly string[]): void {
  const { error, status, stderr, stdout } = spawnSync(program, args, { encoding: 'utf8' })
  check(what, status === 0 ? undefined : `${error?.message ?? ''}${stdout}${stderr}`.trim())
}

/** The packages as files, without a machine. */
function judge(folder: string, names: readonly string[]): void {
  const deb = names.find((name) => name.endsWith('.deb'))!
  const strict = ['--allow-root', '--fail-on', 'error,warning', '--tag-display-limit', '0']
  tryOut('lintian finds no mistake', 'lintian', [...strict, join(folder, deb)])
  tryOut('the sums fit', 'sh', ['-c', `cd '${folder}' && sha256sum --quiet --check SHA256SUMS`])
  judgeAlarms()
  const units = join(files, 'systemd')
  for (const unit of readdirSync(units).filter((name) =>
    /^tranca(-gateway|-address@)?\.service$/.test(name),
  )) {
    const judged = spawnSync('systemd-analyze', ['security', '--offline=true', '--no-pager', unit], {
      cwd: units,
      encoding: 'utf8',
    }).stdout
    const exposure = Number(/exposure level for .*: ([\d.]+)/.exec(judged)?.[1] ?? Number.NaN)
    check(
      `${unit}: exposure ${exposure}`,
      exposure < EXPOSURE_MAX ? undefined : `expected less than ${EXPOSURE_MAX}`,
    )
  }
}

/** The alarms, and what the dashboard asks for, in the words of Prometheus. */
function judgeAlarms(): void {
  const folder = join(files, 'prometheus')
  tryOut('each alarm sounds, and a healthy cluster is silent', 'promtool', [
    'test',
    'rules',
    join(folder, 'alerts.test.yml'),
  ])
  const { panels } = JSON.parse(readFileSync(join(folder, 'dashboard.json'), 'utf8')) as {
    panels: { targets: { expr: string }[] }[]
  }
  const rules = panels
    .flatMap(({ targets }) => targets)
    .map(({ expr }, at) => ({ record: `panel:${at}`, expr }))
  const file = join(mkdtempSync(join(tmpdir(), 'tranca-panels-')), 'rules.yml')
  writeFileSync(file, stringify({ groups: [{ name: 'panels', rules }] }))
  tryOut('Prometheus understands the dashboard', 'promtool', ['check', 'rules', file])
  rmSync(dirname(file), { recursive: true })
}

/** Each metric that alarms and dashboard name is one that a member has. */
function compareMetrics(machines: Machines): void {
  const script = `const {readFileSync: r} = require('fs'), f = (n) => r('/etc/tranca/' + n)
    require('https').get({host: '127.0.0.1', port: 5755, path: '/metrics', ca: f('ca.crt'), cert: f('admin.crt'),
      key: f('admin.key')}, (answer) => answer.pipe(process.stdout))`
  const { text } = machines.run('n2', `/usr/lib/tranca/bin/node -e "${script}"`)
  const known = new Set(text.match(/^tranca_\w+/gm))
  const used = ['alerts.yml', 'dashboard.json'].flatMap(
    (name) => readFileSync(join(files, 'prometheus', name), 'utf8').match(/tranca_\w+/g) ?? [],
  )
  // Only where members have several paths.
  const strangers = new Set(used.filter((name) => !known.has(name) && name !== 'tranca_path_up'))
  check(
    'the members have the metrics of alarms and dashboard',
    strangers.size === 0 ? undefined : [...strangers].join(' '),
  )
}

async function follow(
  page: string,
  folder: string,
  packages: readonly string[],
  root: string,
): Promise<void> {
  const machines = new Machines(folder, root)
  try {
    const steps = stepsOf(join(home, page))
    const language = page.includes('pt-BR') ? 'pt_BR.UTF-8' : 'C.UTF-8'
    const isInstall = installPages.includes(page)
    const members = isInstall ? [] : ['n1', 'n2', 'n3']
    for (const name of new Set([...members, ...steps.map(({ machine }) => machine)])) {
      await machines.start(name, packages)
    }
    for (const step of steps) {
      const untilMs = performance.now() + PATIENCE_MS
      let trouble: string | undefined
      do {
        const { code, text } = machines.run(step.machine, step.command, language)
        const missing = missingLine(step, text)
        trouble =
          code !== 0 ? `exit code ${code}\n${text}` : missing && `expected: ${missing}\nprinted:\n${text}`
        // What only looks may be repeated, and nothing else.
      } while (
        trouble !== undefined &&
        /^tranca (doctor|status|health|history|address)/.test(step.command) &&
        performance.now() < untilMs
      )
      check(`${step.place.slice(home.length + 1)}: ${step.machine}: ${step.command}`, trouble)
      if (trouble !== undefined) return
    }
    if (isInstall) {
      checkVendorUnits(machines)
      installDebianPackages(machines)
    } else {
      compareMetrics(machines)
      leave(machines)
    }
  } finally {
    await machines.remove()
  }
}

/** The service answers, reaches the signing agent, and cannot read the private key. */
function checkVendorUnits(machines: Machines): void {
  const node = '/usr/local/lib/tranca-vendor/bin/node'
  const page = `fetch('http://127.0.0.1:8443/portal/main.js').then((answer) => process.exit(answer.ok ? 0 : 1))`
  const socket = `require('net').connect('/run/tranca-sign/sign.sock', () => process.exit(0))`
  const { code, text } = machines.run(
    'vendor',
    `set -ex
    trap 'journalctl --no-pager -n 30 -u tranca-sign -u tranca-portal' ERR
    timeout 120 bash -c 'until (: </dev/tcp/127.0.0.1/8443) 2>/dev/null && [ -S /run/tranca-sign/sign.sock ]; do sleep 0.2; done'
    ${node} -e "${page}"
    runuser -u tranca-portal -- ${node} -e "${socket}"
    runuser -u tranca-portal -- test ! -r /etc/tranca-sign/vendor-private.pem
    for unit in tranca-sign tranca-portal; do test "$(systemctl show --value -p NRestarts $unit)" = 0; done
    systemctl stop tranca-portal
    test "$(systemctl show --value -p Result tranca-portal)" = success`,
  )
  check("the vendor's units serve the portal, and keep the key from it", code === 0 ? undefined : text)
}

/** The lines of all pages that install packages of Debian. */
function installDebianPackages(machines: Machines): void {
  for (const line of debianLines(home)) {
    const { code, text } = machines.run('vendor', `yes | DEBIAN_FRONTEND=noninteractive ${line}`)
    check(line, code === 0 ? undefined : text)
  }
}

/** The package goes, and takes nothing with it that could be needed. */
function leave(machines: Machines): void {
  const removal = machines.run(
    'n3',
    `set -e; man --pager=cat tranca-member | grep -q 'tranca member add'; apt-get purge -y tranca
    ! systemctl is-active tranca; ! command -v tranca; test ! -e /usr/lib/tranca
    test -d /var/lib/tranca/data; test -f /etc/tranca/node.yml`,
  )
  check('the package can be removed, and the data stays', removal.code === 0 ? undefined : removal.text)
  const rest = machines.run('n1', 'tranca doctor; tranca lock run still-works -- true')
  check('the other two go on', rest.code === 0 ? undefined : rest.text)
}

function whatIsMissing(): string | undefined {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'this needs root on Linux'
  const missing = ['debootstrap', 'lintian', 'promtool', 'systemd-nspawn'].filter(
    (name) => spawnSync('sh', ['-c', `command -v ${name}`]).status !== 0,
  )
  return missing.length === 0
    ? undefined
    : `missing: ${missing.join(', ')}: scripts/system-packages.sh package`
}

await runTool({
  name: 'test:package',
  usage,
  options: { packages: { type: 'string' } },
  takesNames: true,
  async run({ packages }, names) {
    const reason = whatIsMissing()
    if (reason !== undefined) {
      console.error(`test:package: ${reason}`)
      return 69
    }
    const folder = resolve(packages ?? join(home, '.tranca/packages'))
    if (packages === undefined) await makeParts(home, folder, ['server', 'vendor'])
    const made = readFileSync(join(folder, 'SHA256SUMS'), 'utf8').match(/\S+$/gm)!
    judge(folder, made)
    const work = join(home, '.tranca/machines')
    mkdirSync(work, { recursive: true })
    const root = freshRoot(work)
    downloadPackages(root, debianLines(home))
    for (const page of names.length > 0 ? names : pages) {
      const copied = made.filter((name) => /\.(deb|tar\.gz)$/.test(name)).map((name) => join(folder, name))
      await follow(page, mkdtempSync(join(work, 'run-')), copied, root)
    }
    console.log(failures === 0 ? 'all passed' : `${failures} failed`)
    return failures === 0 ? 0 : 1
  },
})
