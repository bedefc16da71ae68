// The lanes of the tests, and the files in each one. See docs/testing.md.
//
// `ledger/model` is packages/ledger/test/model.test.ts, and `client-java/` is every other test file of that package.
// To move a file, write its name in another lane. A lane begins with its named files, so name the slowest first.

/** A file without a name in the table is in the first lane whose pattern matches its text, and else in `quick`. */
export const defaults = {
  vendor: /\/kit\/(fresh-store|service)\.ts'/,
  erp: /from '[^']*\b(postgres|mariadb|tryton)\b/,
  cluster:
    /'node:child_process'|\b(TestCluster|SecureCluster|startDev|startDevCluster|startTestCluster|runClient)\b/,
}

/**
 * - `debian`: groups of scripts/system-packages.sh. `conda`: programs of scripts/conda-packages.mjs.
 * - `usesShippedNode`: its files run on the version of Node that the packages ship.
 * - `jobs`: files at a time, where their tests measure time. Default: one for each core.
 */
export const lanes = {
  quick: {
    about: 'every TypeScript package, a few simulator seeds, one real failover; needs only Node',
    files: [
      'cli/failover',
      'raft-ts/conformance',
      'raft-ts/readme',
      'tool/lanes',
      'tool/tool',
      'mutants/mutants',
      'dev-cluster/plan',
    ],
  },
  slow: {
    about: 'long runs of models, properties and the simulator; needs only Node',
    files: [
      'simulator/found-seeds',
      'playground/pulled-hardlocks',
      'portal/years',
      'cli/init',
      'cli/enroll',
      'license-key/key-file',
      'gateway/openapi',
      'simulator/run',
      'simulator/hardlocks',
      'simulator/emergency',
      'simulator/restores',
      'simulator/sites',
      'simulator/address',
      'simulator/exact-copy',
      'simulator/refreshes',
      'ledger/model',
      'ledger/license-model',
      'ledger/license-soup',
      'ledger/restore',
      'node/fuzz',
      'node/every-operation',
      'node/activation',
      'node/hostile-peers',
      'mutants/hunt',
      'storage/sweep',
      'storage/damage',
      'storage/backup',
      'node/floods',
      'vendor/program',
      'tool/saved-files',
      'hardlock/yubikey',
      'history-checker/brute-force',
      'history-checker/property',
    ],
  },
  cluster: {
    about: 'real members, gateways and commands, on sockets and disks',
    debian: ['cluster'],
    usesShippedNode: true,
    files: [
      'cli/cluster',
      'cli/security',
      'cli/renewal',
      'cli/join',
      'cli/recovery-file',
      'cli/members',
      'node/cluster',
      'cli/snapshot-streams',
      'cli/configs',
      'cli/certificates',
      'cli/alarm',
      'cli/renumber',
      'drills/drill',
      'drills/losses',
      'client/cluster/client-on-member',
      'bench/morning',
      'bench/experiments',
      'bench/measure',
      'drills/drill-peers',
      'client/hostile-server',
      'gateway/gateway',
      'gateway/gate',
      'gateway/gate-http',
      'vendor/serve-tls',
      'gateway/emergency',
      'gateway/hostile',
    ],
  },
  clients: {
    about: 'the clients in all languages, with the client kit',
    debian: ['clients', 'databases'],
    conda: ['dotnet', 'java21'],
    usesShippedNode: true,
    jobs: 1,
    files: [
      'client-java/',
      'client-dotnet/',
      'client-python/',
      'client-advpl/',
      'client/kit',
      'gateway/real-clients',
      'client-kit/kit',
    ],
  },
  erp: {
    about: "numbers in the transactions of a real database, and Tryton's own invoice scenarios",
    debian: ['cluster', 'databases', 'tryton'],
    usesShippedNode: true,
    files: ['drills/tryton', 'client-python/python-database'],
  },
  vendor: {
    about: "the vendor's service, with PostgreSQL",
    debian: ['vendor'],
    usesShippedNode: true,
    files: [
      'portal/protocol',
      'portal/store',
      'portal/desk',
      'portal/program',
      'portal/rounds',
      'portal/nasty',
      'portal/vendor-client',
      'portal/tls',
      'bench/vendor-demo',
    ],
  },
  system: {
    about: 'network namespaces, mounts, other users, a TPM, systemd, PowerShell; needs root',
    debian: ['system'],
    conda: ['pwsh'],
    usesShippedNode: true,
    files: [
      'node/address',
      'virtual-address/helper',
      'virtual-address/perl-announcement',
      'cli/service',
      'cli/other-machine',
      'cli/repair',
      'cli/inutnfe',
      'hardlock/tpm',
      'drills/tpm-cluster',
      'storage/small-disk',
      'distribution/install',
    ],
  },
  outside: {
    about: 'scripts and histories of other projects; needs the folder ../shared',
    files: ['history-checker/shared', 'raft-ts/shared'],
  },
}

/** Any other skip fails its file. */
export const expectedSkips = [
  // `npm run test:windows` runs these tests.
  { file: 'cli/windows-member', reason: /^needs Windows/ },
  { file: 'cli/windows-tpm', reason: /^needs Windows/ },
  // The test starts a member as another user, and a checkout may lie in a private folder.
  { file: 'cli/service', reason: /^the user \w+ cannot read this folder/ },
]
