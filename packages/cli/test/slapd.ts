import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { freePorts } from '@tranca/tool/free-ports'
import type { Test } from 'tap'
import { until } from './kit.ts'

export const SUFFIX = 'dc=example,dc=com'
const ROOT = ['-D', `cn=root,${SUFFIX}`, '-w', 'root']

export interface Slapd {
  /** With a certificate for 127.0.0.1 only. */
  readonly url: string
  readonly plainUrl: string
  /** File with the certificate of its authority. */
  readonly ca: string
  /** Applies the changes of an LDIF text. */
  modify(ldif: string): void
  /** It takes connections and answers nothing, until the returned function is called. */
  hang(): () => void
}

/** A certificate of its own authority. @returns the file */
export function selfSigned(folder: string, name: string): string {
  const [cert, key] = [join(folder, `${name}.crt`), join(folder, `${name}.key`)]
  const curve = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes']
  const names = ['-subj', `/CN=${name}`, '-addext', 'subjectAltName=IP:127.0.0.1']
  execFileSync('openssl', ['req', '-x509', ...curve, ...names, '-keyout', key, '-out', cert], {
    stdio: 'pipe',
  })
  return cert
}

/** Debian's OpenLDAP. Like Active Directory, it takes a name with an empty password as an anonymous bind. */
export async function startSlapd(t: Test, folder: string, ldif: string): Promise<Slapd> {
  mkdirSync(join(folder, 'db'), { recursive: true })
  const ca = selfSigned(folder, 'slapd')
  const config = join(folder, 'slapd.conf')
  writeFileSync(
    config,
    `${['core', 'cosine', 'nis', 'inetorgperson'].map((name) => `include /etc/ldap/schema/${name}.schema`).join('\n')}
modulepath /usr/lib/ldap
moduleload back_mdb
moduleload ppolicy
allow bind_anon_dn
sizelimit 20
TLSCertificateFile "${ca}"
TLSCertificateKeyFile "${join(folder, 'slapd.key')}"
database mdb
dbnosync
suffix ${SUFFIX}
rootdn cn=root,${SUFFIX}
rootpw root
directory "${join(folder, 'db')}"
access to attrs=userPassword by anonymous auth by * none
access to * by users read by anonymous auth
overlay ppolicy
`,
  )
  execFileSync('/usr/sbin/slapadd', ['-f', config], { input: ldif, stdio: 'pipe' })
  const [port, plainPort] = await freePorts(2)
  const [url, plainUrl] = [`ldaps://127.0.0.1:${port}`, `ldap://127.0.0.1:${plainPort}`]
  const server = spawn('/usr/sbin/slapd', ['-f', config, '-h', `${url} ${plainUrl}`, '-d', '0'], {
    stdio: 'ignore',
  })
  const ended = once(server, 'exit')
  t.teardown(() => server.kill('SIGKILL') && ended)
  await until('slapd listens', async () => {
    if (server.exitCode !== null) throw new Error(`slapd has ended with ${server.exitCode}`)
    const socket = connect(plainPort!, '127.0.0.1')
    return once(socket, 'connect').then(
      () => Boolean(socket.destroy()),
      () => false,
    )
  })
  return {
    url,
    plainUrl,
    ca,
    modify: (input) =>
      void execFileSync('ldapmodify', ['-x', '-H', plainUrl, ...ROOT], { input, stdio: 'pipe' }),
    hang() {
      server.kill('SIGSTOP')
      return () => void server.kill('SIGCONT')
    },
  }
}
