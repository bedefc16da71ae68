import { deepStrictEqual, strictEqual } from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { generateKeyPair, signBorrowToken } from '@tranca/license-key'
import { type Project, shell } from './project.ts'

/** publint and attw judge a tarball. The packages are ES modules only. */
export async function lintTarball(project: Project, repository: string, tarball: string): Promise<void> {
  const bin = join(repository, 'node_modules/.bin')
  await shell(project, `'${bin}/publint' run --strict ${tarball}`)
  await shell(project, `'${bin}/attw' --profile esm-only --no-definitely-typed ${tarball}`)
}

/** The declarations of the client and of the workspaces inside it compile in a strict project. */
export async function compileAgainstClient(project: Project, repository: string): Promise<void> {
  const program = `import { connect } from '@tranca/client'
    const session = await connect({ addresses: ['127.0.0.1:5555'], namespace: 'erp' })
    const { mode } = (await session.request({ op: 'lock.get', namespace: 'erp', name: 'a' })).holders[0]!
    // @ts-expect-error The protocol's results have their own types, which are not any.
    const wrong: number = mode
    await session.close()`
  await compile(project, repository, program)
}

/** The installed package checks a token that the workspace has signed, and exports no other value. */
export async function tryLicenseKey(project: Project, repository: string): Promise<void> {
  const { privateKeyPem, publicKeyPem } = generateKeyPair()
  const [issuedAt, until] = ['2026-12-01T00:00:00.000Z', '2026-12-24T00:00:00.000Z']
  const loan = { installationId: 'acme', product: 4000, user: 'ana', units: 1, borrow: 'b1', issuedAt, until }
  const token = signBorrowToken({ format: 1, kind: 'borrow', ...loan }, privateKeyPem)
  const program = `import * as all from '@tranca/license-key'
    const results = ${JSON.stringify([issuedAt, until])}.map((time) =>
      all.verifyBorrowToken(${JSON.stringify(token)}, ${JSON.stringify(publicKeyPem)}, Date.parse(time)))
    console.log(...Object.keys(all), ...results.map((read) => (read.ok ? read.token.body.user : read.cause)))`
  await compile(project, repository, program)
  strictEqual(await shell(project, 'node typed.mts'), 'verifyBorrowToken ana expired\n')
}

/** `tranca` and the client keep their own copies of `@tranca/license-key`, which export more than the package of a release. */
export async function tryTogether(project: Project): Promise<void> {
  await shell(project, 'npm install ./*.tgz')
  const { dependencies } = JSON.parse(readFileSync(join(project.folder, 'package.json'), 'utf8'))
  deepStrictEqual(Object.keys(dependencies), [
    '@tranca/client',
    '@tranca/license-key',
    '@tranca/raft-ts',
    'tranca',
  ])
  const load = Object.keys(dependencies).map((name) => `await import('${name}')`)
  await shell(project, `node --input-type=module --eval "${load.join(';')}"`)
}

async function compile(project: Project, repository: string, program: string): Promise<void> {
  writeFileSync(join(project.folder, 'typed.mts'), program)
  const modules = join(repository, 'node_modules')
  const options = `--noEmit --strict --module nodenext --target es2022 --types node --typeRoots '${modules}/@types'`
  await shell(project, `'${modules}/.bin/tsc' ${options} typed.mts`)
}
