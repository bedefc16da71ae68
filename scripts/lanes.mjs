// What a test file can need, and the lanes that follow from it. See docs/testing.md.
//
// A file declares its needs in its first line: `// Needs: cluster, openssl`. A file without this line needs only Node.

/**
 * A file is in the last of these lanes that has one of its needs.
 *
 * - `needs`: for each need, what it means. `debian` says that scripts/system-packages.sh has a group of this name, and
 *   `conda` names programs of scripts/conda-packages.mjs. With `alone`, the lane runs no other file beside such a file.
 * - `usesShippedNode`: its files run on the version of Node that the packages ship.
 */
export const lanes = {
  quick: {
    about: 'every TypeScript package, a few simulator seeds, one real failover; needs only Node',
    needs: { types: { about: "the compiler's declarations, so it waits for the whole build" } },
  },
  slow: {
    about: 'long runs of models, properties and the simulator; needs only Node',
    needs: { time: { about: 'much longer than the other files of its lane; it starts first' } },
  },
  cluster: {
    about: 'real members, gateways and commands, on sockets and disks',
    usesShippedNode: true,
    needs: {
      cluster: { about: 'real members or other processes, with real time-outs' },
      git: { about: 'git and the history of the repository' },
      python: { about: 'Python 3', debian: true },
      curl: { about: 'curl and jq', debian: true },
      openssl: { about: 'the command openssl', debian: true },
      nginx: { about: 'nginx', debian: true },
      rsyslog: { about: 'rsyslog with TLS', debian: true },
      slapd: { about: 'an LDAP server', debian: true },
    },
  },
  vendor: {
    about: "the vendor's service, with PostgreSQL",
    usesShippedNode: true,
    needs: {
      vendor: { about: "the vendor's service and its PostgreSQL", debian: true },
      exim: { about: 'the mail server Exim', debian: true },
      faketime: { about: "libfaketime, which moves a member's clock", debian: true },
    },
  },
  erp: {
    about: "numbers in the transactions of a real database, and Tryton's own invoice scenarios",
    usesShippedNode: true,
    needs: {
      postgres: { about: 'PostgreSQL', debian: true },
      postgres14: { about: 'PostgreSQL 14', conda: ['postgres14'] },
      databases: { about: 'PostgreSQL, MariaDB, their drivers, and frameworks', debian: true },
      'erp-table': { about: 'both databases, with drivers for Python, Java and Mono', debian: true },
      frameworks: { about: "a Python with today's Django and SQLAlchemy", conda: ['frameworks'] },
      webserver: { about: 'gunicorn with Django, and mypy', conda: ['webserver', 'mypy'] },
      stacks: { about: 'Prisma, Drizzle, Kysely, TypeORM and MikroORM, from npm' },
      tryton: { about: 'Tryton 6.0, and root for a Debian 13 with Tryton 7.0', debian: true },
    },
  },
  clients: {
    about: 'the clients in all languages, with the client kit',
    usesShippedNode: true,
    needs: {
      kit: { about: 'the client kit, which measures time and must run alone', alone: true },
      java: { about: 'a JDK, Java 21 and JDBC drivers', debian: true, conda: ['java21'] },
      dotnet: { about: 'Mono, the .NET SDK and ODBC', debian: true, conda: ['dotnet'] },
    },
  },
  system: {
    about: 'network namespaces, mounts, other users, a TPM, systemd, PowerShell; needs root',
    usesShippedNode: true,
    needs: {
      root: { about: 'the user root' },
      network: { about: 'network namespaces, nftables, arping and ndptool', debian: true },
      tpm: { about: 'a software TPM', debian: true },
      systemd: { about: 'systemd-analyze', debian: true },
      xmllint: { about: 'xmllint', debian: true },
      apt: { about: "Debian's apt-get" },
      pwsh: { about: 'PowerShell', conda: ['pwsh'] },
    },
  },
  outside: {
    about: 'scripts and histories of other projects; needs the folder ../shared',
    needs: { shared: { about: 'the folder ../shared' } },
  },
}

export const needs = Object.assign({}, ...Object.values(lanes).map((lane) => lane.needs))

export function laneOf(declared) {
  const hasOne = (name) => declared.some((need) => lanes[name].needs?.[need])
  return Object.keys(lanes).findLast(hasOne) ?? 'quick'
}
