/**
 * `npm run test:package`: makes the packages, lets Debian's own tools judge them, and follows the pages "Install" and "The
 * first hour" literally, in each language, on machines with systemd that have never seen Tranca.
 */
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { stepsOf } from '@tranca/testbed/transcript'
import { runTool } from '@tranca/tool'
import { stringify } from 'yaml'
import { makeParts } from '../../src/parts.ts'
import { debianLines, firstHourPages, installPages } from '../install/pages.ts'
import { Administrator } from '../production/administrator.ts'
import { type Site, withSite } from '../production/site.ts'
import { runStep } from './follow.ts'
import { type Machines, newRunFolder, whatIsMissing, withMachines } from './machines.ts'
import { downloadPackages, freshRoot } from './root.ts'

const home = join(import.meta.dirname, '../../../../../..')
const HOST_NAMES = 'host-names'
const pages = [...installPages, ...firstHourPages, HOST_NAMES]
const files = join(import.meta.dirname, '../../../files')
const EXPOSURE_MAX = 2.5

const usage = `npm run test:package -- [--packages FOLDER] [PAGE...]
  Needs root, lintian, mmdebstrap, promtool and systemd-nspawn: scripts/system-packages.sh package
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
    join(folder, 'clusters.test.yml'),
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
async function compareMetrics(machines: Machines): Promise<void> {
  const script = `const {readFileSync: r} = require('fs'), f = (n) => r('/etc/tranca/' + n)
    require('https').get({host: '127.0.0.1', port: 5755, path: '/metrics', ca: f('ca.crt'), cert: f('admin.crt'),
      key: f('admin.key')}, (answer) => answer.pipe(process.stdout))`
  const { text } = await machines.run('n2', `/usr/lib/tranca/bin/node -e "${script}"`)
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

async function follow(page: string, machines: Machines, packages: readonly string[]): Promise<void> {
  const steps = stepsOf(join(home, page))
  for (const name of new Set(steps.map(({ machine }) => machine)))
    await machines.create(name, { files: packages })
  for (const step of steps) {
    const trouble = await troubleOf(runStep(machines, step))
    check(`${step.place.slice(home.length + 1)}: ${step.machine}: ${step.command}`, trouble)
    if (trouble !== undefined) return
  }
  await checkVendorUnits(machines)
  await installDebianPackages(machines)
}

/** The guide, as the production drill follows it. Then the package is removed. */
async function followGuide(page: string, site: Site, deb: string): Promise<void> {
  const trouble = await troubleOf(new Administrator(site, deb).install(relative('docs', page)))
  check(page, trouble && `${trouble}\n${await site.report()}`)
  if (trouble !== undefined) return
  await compareMetrics(site.machines)
  await leave(site.machines, deb)
}

function troubleOf(work: Promise<unknown>): Promise<string | undefined> {
  return work.then(
    () => undefined,
    (error: Error) => error.message,
  )
}

/** The service answers, reaches the signing agent, and cannot read the private key. */
async function checkVendorUnits(machines: Machines): Promise<void> {
  const node = '/usr/local/lib/tranca-vendor/bin/node'
  const page = `fetch('http://127.0.0.1:8443/portal/main.js').then((answer) => process.exit(answer.ok ? 0 : 1))`
  const socket = `require('net').connect('/run/tranca-sign/sign.sock', () => process.exit(0))`
  const { code, text } = await machines.run(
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
async function installDebianPackages(machines: Machines): Promise<void> {
  for (const line of debianLines(home)) {
    const { code, text } = await machines.run('vendor', `yes | DEBIAN_FRONTEND=noninteractive ${line}`)
    check(line, code === 0 ? undefined : text)
  }
}

/** The package goes, and takes nothing with it that could be needed. When it comes again, so does the member. */
async function leave(machines: Machines, deb: string): Promise<void> {
  const removal = await machines.run(
    'n3',
    `set -ex; zgrep -q 'tranca member add' /usr/share/man/man1/tranca-member.1.gz; apt-get purge -y tranca
    if systemctl is-active tranca || command -v tranca; then exit 1; fi
    test ! -e /usr/lib/tranca; test -d /var/lib/tranca/data; test -f /etc/tranca/node.yml`,
  )
  check('the package can be removed, and the data stays', removal.code === 0 ? undefined : removal.text)
  const rest = await machines.run('n1', 'tranca doctor; tranca lock run still-works -- true')
  check('the other two go on', rest.code === 0 ? undefined : rest.text)
  const again = await machines.run(
    'n3',
    `set -ex; apt-get install -y ./${basename(deb)}
    for unit in tranca.service tranca-renew.timer tranca-alarm.timer; do
      systemctl is-enabled $unit; systemctl is-active $unit
    done
    timeout 60 sh -c 'until tranca health --local; do sleep 0.5; done'`,
  )
  check('a new installation brings the member and its timers back', again.code === 0 ? undefined : again.text)
}

/**
 * Machines as Debian's installer leaves them, known by their names. The power fails while the second one joins, and the
 * same line finishes that. The virtual address follows the leader without arping. Then a disk fills up, and the
 * package is removed.
 */
async function useHostNames(machines: Machines, deb: string): Promise<void> {
  const names = ['n1', 'n2']
  for (const name of names) {
    await machines.create(name, { files: [deb] })
    const hosts = names.map(
      (each) => `${each === name ? '127.0.1.1' : `10.0.0.${each[1]}`} ${each}.erp.lan ${each}`,
    )
    writeFileSync(machines.path(name, '/etc/hosts'), `127.0.0.1 localhost\n${hosts.join('\n')}\n`)
    await machines.succeed(name, `! command -v arping && apt-get install -y ./${basename(deb)}`)
  }
  const init = 'tranca init --start --cluster erp --members n1=n1.erp.lan,n2=n2.erp.lan'
  const refusals = [
    ['--address 10.0.0.2/24', /another machine \(.+\) answers at 10\.0\.0\.2/],
    ['--data /home/tranca', /the service sees no home folder/],
    ['--data /mnt', /its disk has 8 MiB free/],
  ] as const
  await machines.succeed('n1', 'mount -t tmpfs -o size=8m tmpfs /mnt')
  for (const [options, words] of refusals) {
    const { text } = await machines.run('n1', `${init} ${options}`)
    if (!words.test(text)) throw new Error(`${options}: expected ${words}\n${text}`)
  }
  const printed = await machines.succeed(
    'n1',
    `test -z "$(ls /etc/tranca)" && ${init} --address 10.0.0.10/24`,
  )
  const line = /tranca join \S+/.exec(printed)![0]
  await machines.succeed(
    'n2',
    `${line} >/dev/null 2>&1 & timeout 60 sh -c 'until test -e /etc/tranca/node.yml; do :; done'; kill -9 $!`,
  )
  await machines.powerOff('n2')
  await machines.powerOn('n2')
  await machines.succeed('n2', `${line} && systemctl is-enabled tranca tranca-renew.timer`)
  await machines.succeed(
    'n1',
    `set -ex; tranca promote n2
    timeout 20 sh -c 'until tranca doctor | grep "n2 has the virtual address"; do sleep 0.2; done'
    tranca lock run named --addresses 10.0.0.10:5555 --ca /etc/tranca/ca.crt --cert /etc/tranca/admin.crt --key /etc/tranca/admin.key -- true`,
  )
  await machines.succeed(
    'n2',
    `set -ex; systemctl stop tranca; cp -a /var/lib/tranca /root/data; mount -t tmpfs -o size=256m disk /var/lib/tranca
    cp -a /root/data/. /var/lib/tranca; cat /dev/zero >/var/lib/tranca/filler || true; systemctl start --no-block tranca
    timeout 60 sh -c 'until systemctl status tranca | grep "Status: .*is full"; do sleep 0.2; done'
    rm /var/lib/tranca/filler; timeout 60 sh -c 'until tranca doctor | grep "2 of 2 voters"; do sleep 0.5; done'
    test -z "$(systemctl show --value -p StatusText tranca)"`,
  )
  // n1 still serves its tokens, and n2 has no majority without n1.
  await machines.succeed(
    'n1',
    `set -ex; systemctl is-active tranca-invite; apt-get remove -y tranca >removal.log 2>&1
    grep 'WARNING: the removal stops this member' removal.log
    if ls -l /proc/*/exe 2>/dev/null | grep /usr/lib/tranca/; then exit 1; fi`,
  )
}

await runTool({
  name: 'test:package',
  usage,
  options: { packages: { type: 'string' } },
  takesNames: true,
  async run({ packages }, names) {
    const reason = whatIsMissing(['lintian', 'promtool'], 'package')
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
    const root = await freshRoot(work)
    await downloadPackages(root, debianLines(home))
    for (const page of names.length > 0 ? names : pages) {
      const copied = made.filter((name) => /\.(deb|tar\.gz)$/.test(name)).map((name) => join(folder, name))
      const deb = copied.find((file) => file.endsWith('.deb'))!
      if (page === HOST_NAMES) {
        const tried = withMachines(newRunFolder(work), root, (machines) => useHostNames(machines, deb))
        check('host names, checks of the machine, and a power cut in a join', await troubleOf(tried))
      } else if (firstHourPages.includes(page)) {
        await withSite({ folder: work, root, checkout: home }, (site) => followGuide(page, site, deb))
      } else await withMachines(newRunFolder(work), root, (machines) => follow(page, machines, copied))
    }
    console.log(failures === 0 ? 'all passed' : `${failures} failed`)
    return failures === 0 ? 0 : 1
  },
})
