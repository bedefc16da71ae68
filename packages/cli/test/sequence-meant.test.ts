// Needs: cluster
// A command with a forgotten or mistyped option, beside the innocent command that looks the same.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@tranca/client'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { run } from '../src/run.ts'
import { memoryIo, tranca, until } from './kit.ts'
import { SecureCluster } from './secure-kit.ts'

t.setTimeout(800_000)

const cluster = await SecureCluster.start(t, 1)
const credentials = await cluster.credentials('erp', 'client')
const PLACE = '--company 01 --branch 0101'

/** In a line, `''` is an empty argument. */
function ask(line: string, env: Record<string, string> = {}) {
  const words = line.split(' ').map((word) => (word === "''" ? '' : word))
  return tranca([...words, ...cluster.adminOptions], { ...cluster.surroundings, env })
}

async function succeed(line: string): Promise<string> {
  const { code, stdout, stderr } = await ask(line)
  if (code !== 0) throw new Error(`${line}: ${stderr}`)
  return stdout + stderr
}

function table(text: string): string {
  const file = join(cluster.directory, 'numbers.csv')
  writeFileSync(file, text)
  return file
}

await t.test('a command does not begin the namespace production beside that of the ERP', async (t) => {
  await succeed('lock acquire first-day')
  await succeed('sequence set nf 000007 --width 6 --reason old -n odoo')
  for (const line of [
    'lock acquire month-end',
    'lock run month-end --skip-if-held',
    'sequence next ticket --kind fast',
    'sequence reserve nf --width 6',
    'sequence set nf 000009 --width 6 --reason old',
    'sequence configure nf --width 6',
    'sequence authorize nf 000001 000009 --site north --reason new',
    `sequence import ${table('name,last\nnf,48211\n')} --yes --reason old`,
  ]) {
    const words = [
      ...line.split(' '),
      ...cluster.adminOptions,
      ...(line.includes('run') ? ['--', 'true'] : []),
    ]
    const { code, stderr } = await tranca(words, cluster.surroundings)
    t.equal(code, exitCodes.usage, line)
    t.match(stderr, /have counters: odoo\..* -n odoo.* -n production/)
  }
  await succeed('lock acquire told -n production')
  t.equal((await ask('lock acquire told-too', { TRANCA_NAMESPACE: 'production' })).code, 0)

  const erp = await connect({ addresses: cluster.addresses, ...credentials, namespace: 'production' })
  t.equal((await ask('lock acquire beside-an-erp')).code, 0, 'an ERP that only locks')
  await erp.close()
  await succeed('sequence configure ticket --kind fast -n production')
  for (const name of ['first-day', 'told', 'told-too', 'beside-an-erp']) await succeed(`lock release ${name}`)
  t.equal(await succeed('sequence next ticket'), '000000001\n', 'a sequence without a counter')
})

await t.test('a counter that does not exist is refused, with those that do', async (t) => {
  t.match(
    await succeed(`sequence set nf 004147 --width 6 ${PLACE} --reason old`),
    "'nf' (company 01, branch 0101)",
  )
  await succeed('sequence set nf2 000001 --width 6 --reason old')
  await succeed(`sequence next fast --kind fast ${PLACE}`)
  const before = await succeed('sequence list -o json')
  for (const place of ['', ' --company 01', ' --company 1 --branch 0101', ' --company 01 --branch 0110'])
    for (const command of [
      'get nf',
      'lookup nf 4147',
      'set nf 5000 --reason old',
      'reserve nf',
      'next fast',
      'undo nf --reason typo',
      'declare nf 1 --reason spoiled-by-the-printer',
      'report nf',
      'ranges nf',
      'confirm nf 4147',
      'depart nf 4147',
      'rollback nf 4147 --id 1',
      'authorize nf 000001 000009 --site north --reason new',
      ...(place === '' ? [] : ['gaps nf']),
      ...(place.includes('branch') ? ['declare nf --lost --reason lost-in-a-failover'] : []),
    ]) {
      const { code, stdout, stderr } = await ask(`sequence ${command}${place}`)
      t.strictSame([code, stdout], [exitCodes.refused, ''], command + place)
      t.match(stderr, `has these counters:\n  ${PLACE}\nName one`)
    }
  t.match((await ask('sequence reserve nf --new-counter')).stderr, "add --company '' --branch ''")
  t.match((await ask('sequence get nf --lang pt-BR')).stderr, "'nf' (sem empresa nem filial) não existe")
  t.equal(await succeed('sequence list -o json'), before)
  t.match(await succeed(`sequence lookup nf 4147 ${PLACE}`), "Counter: 'nf' (company 01, branch 0101).")
})

await t.test('a counter that is meant begins', async (t) => {
  for (const place of [
    '--company 01 --branch 0102 --new-counter',
    "--company 01 --branch ''",
    "--company '' --branch ''",
  ])
    t.match(await succeed(`sequence reserve nf ${place}`), /^000001\n/, place)
  await succeed(`sequence import ${table('name,company,branch,last\nnf,02,0201,9\n')} --yes --reason old`)
  t.match(await succeed('sequence reserve nf --company 02 --branch 0201'), /^000010\n/)

  const range =
    'sequence authorize nf 000500 000600 --company 03 --branch 0301 --valid-from 2020-01-01 --valid-until 2999-01-01 --new-counter --reason new'
  t.match((await ask(range)).stderr, '--utc-offset')
  await succeed(`${range} --utc-offset -05:00`)
  t.match((await ask(`${range} --utc-offset +01:00`)).stderr, 'has another offset')
  t.match(await succeed('sequence reserve nf --company 03 --branch 0301'), /^000500\n/, 'it has only a range')
})

await t.test('a new period begins, and does not answer for the one before', async (t) => {
  const line = `sequence import ${table('name,company,branch,period,last\nfirst,01,0101,,1\nyearly,01,0101,2020,17\n')} --yes --reason old`
  t.match(await ask(line), { code: exitCodes.usage, stderr: /Line 3.*--utc-offset/ })
  await succeed(`${line} --utc-offset +01:00`)
  t.match((await ask(`sequence lookup yearly 17 ${PLACE}`)).stderr, `  ${PLACE} --period 2020\n`)
  t.equal(JSON.parse(await succeed(`sequence get yearly ${PLACE} -o json`)).spec.utcOffsetMinutes, 60)
  t.match(await succeed(`sequence reserve yearly ${PLACE}`), /^0+1\n/)
  t.match(await succeed('sequence confirm yearly 1'), /\(company 01, branch 0101, period \d{4}\)/)
})

await t.test('a number whose time has ended is in doubt, unless the script allows its reuse', async (t) => {
  await succeed(`sequence reserve slow --width 3 --ttl 2s ${PLACE}`)
  await succeed(`sequence reserve slow --ttl 2s --reuse ${PLACE}`)
  const stateOf = async (value: number) =>
    JSON.parse(await succeed(`sequence lookup slow ${value} ${PLACE} -o json`)).state
  await until(
    'both have ended',
    async () => (await stateOf(1)) === 'inDoubt' && (await stateOf(2)) === 'free',
  )
  t.match(await succeed('sequence list --in-doubt'), 'its program ended')
  await succeed('sequence confirm slow 1')
  t.equal(await stateOf(1), 'confirmed')
  t.equal((await ask(`sequence confirm slow 2 ${PLACE}`)).code, exitCodes.refused)
})

await t.test('the cure of a late seed moves the counter of its draw', async (t) => {
  await succeed(`sequence next late --kind fast --width 3 ${PLACE} -n odoo`)
  const draw = `sequence next late --seed 500 ${PLACE} -n odoo`
  await succeed(/tranca (sequence set .* --reason \w+)/.exec((await ask(draw)).stderr)![1]!)
  t.equal(await succeed(draw), '501\n')
})

await t.test('a person is shown the size of a jump, and a script is not asked', async (t) => {
  await succeed('sequence set jumps 000000010 --width 9 --reason old -n odoo')
  const set = async (value: string, answer: string) => {
    const io = memoryIo({ TRANCA_ADDRESSES: cluster.addresses.join(), TRANCA_TIMEOUT: '60s' }, Date.now)
    const asked: string[] = []
    const ask = async (question: string) => {
      asked.push(question.replace(/\s+/g, ' '))
      return answer
    }
    const args = ['sequence', 'set', 'jumps', value, '--reason', 'new', '-n', 'odoo', ...cluster.adminOptions]
    return { code: await run(args, { ...io, ask }), asked: asked.join() }
  }
  t.match(await set('900000011', 'no'), { code: exitCodes.usage, asked: 'would skip: 900000001.' })
  t.match(await set('12', 'yes'), { code: exitCodes.ok, asked: 'would skip: 2.' })
  t.match(await succeed('sequence set jumps 20 --reason new -n odoo'), 'after 000000020')
})
