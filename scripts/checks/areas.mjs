// @ts-check
// What each check is about. After a fix of a release's candidate, the checks of CI run in their short forms, and a check whose
// area has changed runs in its full form. A check that CI always runs in full needs no area.
import { relative, sep } from 'node:path'
import { inPackage } from '../package-folders.mjs'
import { home } from '../prepare.mjs'

/**
 * @param {string} names paths that begin with the name of a package, with blanks between them
 * @returns {string[]}
 */
const packages = (names) =>
  names.split(' ').map((name) => relative(home, inPackage(home, name)).replaceAll(sep, '/'))

/**
 * @param {string} names paths below the source of the drills, with blanks between them
 * @returns {string[]}
 */
const drills = (names) => names.split(' ').map((name) => `packages/testing/testbed/src/${name}`)

const consensus = packages('raft-ts/src storage/src node/src/replica node/src/peers node/src/duties')
const core = [...consensus, ...packages('ledger/src protocol/src node/src client/src')]
const otherClients = packages('client-python client-java client-dotnet client-advpl')
const numbers = [...packages('ledger/src/sequence ledger/src/database client/src/database'), ...otherClients]
const recovery = packages('ledger/src/recovery node/src/recovery client/src/reconcile settlement/src')
const installation = packages('distribution/src cli/src/machine')
const dependencies = 'package-lock.json'

/** @type {Record<string, string[]>} */
export const areas = {
  simulate: [...core, ...packages('simulator')],
  hunt: [...core, ...packages('simulator'), 'scripts/hunt.mjs'],
  programs: [...core, ...packages('client-kit')],
  'kit-programs': [...otherClients, ...packages('gateway/src client-kit')],
  'shop-editors': [...core, 'packages/client/example'],
  hardware: packages('hardlock'),
  slow: [...core, ...packages('hardlock playground portal/src simulator')],
  erp: numbers,
  vendor: packages('portal vendor license-key'),
  cluster: packages('node cli gateway'),
  clients: otherClients,
  drills: [...consensus, ...drills('scenarios')],
  'table-drill': [...numbers, ...drills('erp/table')],
  'back-drill': [...numbers, ...recovery, ...drills('erp/going-back')],
  'ordinary-days': [...numbers, ...recovery, ...drills('erp/ordinary-days')],
  releases: [...numbers, ...packages('ledger/src/stops health/src'), ...drills('erp/releases')],
  'address-drill': [...packages('virtual-address/src node/src/address'), ...drills('address')],
  explore: packages('raft-ts'),
  'disk-sweep': packages('storage'),
  install: [
    ...otherClients,
    ...packages('client/package.json distribution/src distribution/test/install'),
    dependencies,
  ],
  mutants: packages('mutants'),
  browser: packages('monitor portal web playground'),
  'manual-browser': ['scripts/site', 'docs'],
  windows: [
    ...packages('tool/src storage/src distribution/test/windows'),
    ...installation,
    ...drills('windows'),
  ],
  'erp-drill': [...packages('client-python'), ...drills('erp/tryton erp/rig')],
  vendure: [
    ...packages(
      'client/src/database client/test/vendure client/test/cluster/vendure.ts client/test/cluster/typeorm-cases.ts',
    ),
    'docs/frameworks.md',
  ],
  nextjs: [...packages('client/src client/test/nextjs client/test/cluster/nextjs.ts'), 'docs/nextjs.md'],
  odoo: [...packages('client-python distribution/src/odoo.ts'), ...drills('erp/odoo erp/rig')],
  interrupted: packages('cli/src/machine cli/test/interrupted.test.ts'),
  'long-lists': packages('monitor'),
  'frameworks-mysql': packages('client/src/database'),
  'browser-drill': [...packages('monitor client/src/reconcile settlement/src'), ...drills('erp/going-back')],
  'mixed-drill': [...numbers, ...recovery, ...drills('erp/going-back erp/ordinary-days')],
  'member-drills': [...consensus, ...packages('node/src/members'), ...drills('scenarios')],
  'network-drills': [...consensus, ...drills('scenarios network')],
  'machine-drills': [...consensus, ...drills('clocks disks power')],
  losses: [...packages('client/src/holding ledger/src/session'), ...otherClients, ...drills('losses')],
  sites: [...packages('ledger/src/license cli/src/site'), ...drills('sites'), 'docs/sites.md'],
  calm: [...consensus, ...packages('virtual-address/src'), ...drills('calm')],
  'production-year': [...installation, ...packages('distribution/test/production')],
  playbook: [...installation, ...packages('distribution/test/production'), 'cluster-configs/ansible'],
  alarms: packages('health/src cli/src/alarm'),
  cloud: [...installation, ...packages('distribution/test/cloud'), 'docs/balancer.md', 'docs/containers.md'],
  rooms: [...packages('node/src/members distribution/test/rooms'), 'docs/two-rooms.md'],
  idle: packages('node/src/duties distribution/test/idle'),
  package: [...installation, ...packages('distribution/test/package'), 'docs/first-hour.md', dependencies],
  tenants: [...packages('ledger/src/capacity ledger/src/job'), 'bench'],
  'bench-guide': ['bench', ...otherClients],
  bench: ['bench'],
}
