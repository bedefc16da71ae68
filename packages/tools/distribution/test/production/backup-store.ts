/** The act in which backups leave the machines by `backup.command`, and a restore uses only those copies. */
import assert from 'node:assert/strict'
import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { condaFolder } from '@tranca/testbed/conda'
import { put } from '../../src/image.ts'
import { ASIDE } from '../package/root.ts'
import type { Administrator } from './administrator.ts'
import { promote } from './faults.ts'
import { finishRestore } from './losses.ts'
import { members, type Site } from './site.ts'

/** The machine with the S3 server and the SSH server. Its name gives it the members' minimal Debian, and its address. */
const STORE = 'n30'
const HOST = '10.0.0.30'
const ENDPOINT = `http://${HOST}:8333`
const SECRET = 'secret-of-the-store'
const PAGE = 'backup-copies.md'
/** The heading of the page whose recipe each member follows. */
const RECIPES = { n1: 'rclone', n2: 'aws', n3: 'scp' } as const
const page = readFileSync(join(import.meta.dirname, '../../../../../../docs', PAGE), 'utf8')

export const storePackages = ['awscli', 'openssh-client', 'openssh-server']

export async function loseAllWithCopies(site: Site, administrator: Administrator): Promise<void> {
  const { machines, safe } = site
  const programs = await condaFolder('s3', AbortSignal.timeout(600_000))
  const install = (machine: string, program: string) =>
    cpSync(join(programs, program), machines.path(machine, `/usr/local/bin/${program}`))
  await Promise.all([
    createStore(site, install),
    installPackage(site, 'n2', 'awscli'),
    installPackage(site, 'n3', 'openssh-client'),
  ])
  await writeNewBackups(site, async () => {
    await failThenSend(site, administrator, () => install('n1', 'rclone'))
    // Without this variable, aws may ask the cloud's metadata service for credentials or a region.
    put(
      machines.path('n2', '/etc/systemd/system/tranca.service.d/aws.conf'),
      '[Service]\nEnvironment=AWS_EC2_METADATA_DISABLED=true\n',
    )
    await machines.succeed('n2', 'systemctl daemon-reload && systemctl restart tranca')
    await site.untilHealthy()
    await followRecipe(site, administrator, 'n2', 'aws')
    await followRecipe(site, administrator, 'n3', 'scp')
    cpSync(machines.path('n3', 'backup-key.pub'), machines.path(STORE, '/home/backups/.ssh/authorized_keys'))
    for (const name of ['n2', 'n3'] as const) await setCommand(site, name, RECIPES[name])
    await promote(site)
  })
  for (const name of members) {
    const journal = await machines.succeed(name, 'journalctl --no-pager --unit tranca')
    assert(journal.includes('backup sent') && !/erp-backups|secret-of/.test(journal), `the log of ${name}`)
  }
  await expectFinding(site, 'recoveryFileOutdated')
  await machines.succeed('n1', 'tranca backup --recovery-file new.recovery')
  cpSync(machines.path('n1', 'new.recovery'), join(safe, 'erp.recovery'))
  // The ERPs get numbers that no backup knows.
  await site.untilServed()

  await site.withoutMajority(async () => {
    await Promise.all(members.map((name) => machines.destroy(name)))
    await Promise.all(members.map((name) => administrator.replaceMachine(name)))
    for (const name of members) install(name, 'rclone')
    cpSync(join(safe, 'erp.recovery'), machines.path('n1', 'erp.recovery'))
    put(machines.path('n1', 'rclone.conf'), credentialsOf('rclone'))
    await administrator.follow(PAGE, 'Restore from the copies')
    await finishRestore(site, administrator)
  })
  // The recovery file and the joins have brought the command to the new machines, which lack only the credentials.
  for (const name of members) {
    await followRecipe(site, administrator, name, 'rclone')
    await machines.succeed(name, 'systemctl reload tranca')
  }
  await untilAllStored(site)
}

/** Sets up rclone on n1 in the wrong order, so that `doctor` must name each missing piece. */
async function failThenSend(site: Site, administrator: Administrator, installRclone: () => void) {
  await setCommand(site, 'n1', 'rclone')
  await expectFinding(site, 'backupCommandMissing')
  installRclone()
  await site.machines.succeed('n1', 'systemctl reload tranca')
  await expectFinding(site, 'backupCommandFailed')
  await followRecipe(site, administrator, 'n1', 'rclone')
  await site.machines.succeed('n1', 'systemctl restart tranca')
  await expectFinding(site, 'backupSent')
  await site.untilHealthy()
  await administrator.follow(PAGE, 'When the command fails')
}

/** Runs the set-up, and then makes each member write a backup, which must reach the store without any help. */
async function writeNewBackups(site: Site, setUp: () => Promise<void>): Promise<void> {
  await site.until('all members have a backup', async () =>
    members.every((name) => backupsOf(site, name).length > 0),
  )
  await setUp()
  await untilAllStored(site)
  // A member writes a new backup a minute after `doctor` has made it notice that the last one is missing.
  for (const name of members)
    for (const file of backupsOf(site, name))
      rmSync(site.machines.path(name, `/var/lib/tranca/backup/${file}`))
  await site.findings()
  await untilAllStored(site)
}

function backupsOf({ machines }: Site, name: string): string[] {
  return readdirSync(machines.path(name, '/var/lib/tranca/backup')).filter((file) => file.endsWith('.tranca'))
}

async function untilAllStored(site: Site): Promise<void> {
  await site.until('the store has a backup of each member, and all their backups', async () => {
    const list = 'rclone --config rclone.conf lsf store:erp-backups && ls /home/backups/erp-backups'
    const stored = (await site.machines.succeed(STORE, list)).split('\n')
    return members
      .map((name) => backupsOf(site, name))
      .every((files) => files.length > 0 && files.every((file) => stored.includes(file)))
  })
  await site.until('doctor says only that backups are sent', async () => {
    const codes = (await site.findings()).map(({ code }) => code).filter((code) => code.startsWith('backup'))
    return codes.join() === 'backup,backupSent'
  })
}

function expectFinding(site: Site, wanted: string): Promise<void> {
  return site.until(`doctor reports ${wanted}`, async () =>
    (await site.findings()).some(({ code }) => code === wanted),
  )
}

/** Returns the first code block of a language under a heading of the page, with the values of this store. */
function blockOf(heading: string, language: string): string {
  const [, block] = new RegExp(`# ${heading}\n.*?\`\`\`${language}\n(.*?)\`\`\``, 's').exec(page)!
  return block!.replaceAll('https://s3.example.com', ENDPOINT).replace('= SECRET', `= ${SECRET}`)
}

function credentialsOf(recipe: string): string {
  return blockOf(recipe, 'ini')
}

async function followRecipe(
  { machines }: Site,
  administrator: Administrator,
  machine: string,
  recipe: string,
) {
  if (recipe !== 'scp')
    put(machines.path(machine, recipe === 'aws' ? 'aws.conf' : 'rclone.conf'), credentialsOf(recipe))
  await administrator.run(administrator.stepsOf(PAGE, recipe).map((step) => ({ ...step, machine })))
}

/** Adds the recipe's command to the section `backup` of node.yml, and reloads the member. */
async function setCommand({ machines }: Site, machine: string, recipe: string): Promise<void> {
  const file = machines.path(machine, '/etc/tranca/node.yml')
  const text = readFileSync(file, 'utf8')
  put(file, text.replace(/^backup:\n/m, blockOf(recipe, 'yaml')))
  await machines.succeed(machine, 'systemctl reload tranca')
}

function installPackage({ machines }: Site, machine: string, name: string): Promise<string> {
  return machines.succeed(machine, `apt-get install -y -o Dir::Cache::archives=${ASIDE} ${name}`)
}

async function createStore(site: Site, install: (machine: string, program: string) => void): Promise<void> {
  const { machines } = site
  await machines.create(STORE, { files: [] })
  for (const program of ['rclone', 'weed']) install(STORE, program)
  const credentials = [{ accessKey: 'KEY', secretKey: SECRET }]
  const identities = [{ name: 'erp', credentials, actions: ['Admin', 'Read', 'Write', 'List'] }]
  put(machines.path(STORE, 's3.json'), JSON.stringify({ identities }))
  put(machines.path(STORE, 'rclone.conf'), credentialsOf('rclone'))
  const options = `-ip=${HOST} -dir=/var/lib/s3 -master.telemetry=false -master.volumeSizeLimitMB=64 -volume.max=30`
  const start = `/usr/local/bin/weed server ${options} -s3 -s3.config=/root/s3.json`
  machines.addUnit(STORE, 's3', `[Service]\nStateDirectory=s3\nExecStart=${start}\n`)
  await machines.succeed(STORE, 'systemctl daemon-reload && systemctl start s3')
  await installPackage(site, STORE, 'openssh-server')
  await machines.succeed(
    STORE,
    'useradd -m backups && install -d -o backups ~backups/.ssh ~backups/erp-backups && systemctl start ssh systemd-user-sessions',
  )
  await site.until('the S3 server has made the bucket', async () => {
    const line = 'rclone --config rclone.conf --s3-no-check-bucket=false mkdir store:erp-backups'
    return (await machines.run(STORE, line)).code === 0
  })
}
