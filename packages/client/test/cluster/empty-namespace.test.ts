// Needs: cluster, python, java, dotnet
// The examples of "Your own tests" in docs/frameworks.md. Each runs twice in one process, and must get the number 1 both times.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { type Manual, todaysManual, tryOldSample } from '@tranca/tool/last-manual'
import { until } from '@tranca/tool/until'
import t from 'tap'

t.setTimeout(600_000)

const home = fileURLToPath(new URL('../../../../../', import.meta.url))
const folder = t.testdir({ temporary: {} })
const temporary = join(folder, 'temporary')
const PATH = `${join(home, 'node_modules/.bin')}${delimiter}${process.env.PATH}`
const env = { ...process.env, PATH, TMPDIR: temporary, PYTHONPATH: join(home, 'packages/client-python') }
const run = (command: string, ...args: string[]) => promisify(execFile)(command, args, { cwd: folder, env })
const clusters = () => readdirSync(temporary).filter((name) => name.startsWith('tranca-dev-'))

function exampleOf(language: string, page = 'docs/frameworks.md', manual = todaysManual): string {
  const blocks = manual(page).split('\n## ').at(-1)!.split('```')
  return blocks.find((block) => block.startsWith(`${language}\n`))!.slice(language.length)
}

/** Each gives the command of a program that prints `done` after the second run. */
const programs: Record<string, (example: string) => Promise<string[]>> = {
  async js(example) {
    writeFileSync(join(folder, 'example.mjs'), example)
    const twice = "await import('./example.mjs?1'); await import('./example.mjs?2'); console.log('done')"
    return [process.execPath, '--input-type=module', '-e', twice]
  },
  async python(example) {
    const onOneDatabase = `
import sqlite3
for _ in range(2):
    with Connector(*empty_namespace()) as tranca, tranca.numbers(lambda: sqlite3.connect("erp.db")).transaction() as tx:
        assert tx.draw(tranca.owner("maria").sequence("nf", spec=spec(width=6))).text == "000001"
print("done")`
    return ['python3', '-B', '-c', example + example + onOneDatabase]
  },
  async java(example) {
    const imports =
      'import tranca.*; import java.time.Duration; import java.util.Map; import static org.junit.Assert.assertEquals;'
    const main = `public static void main(String[] args) { ${example} ${example} System.out.println("done"); }`
    writeFileSync(join(folder, 'Example.java'), `${imports} class Example { ${main} }`)
    const source = join(home, 'packages/client-java/src/main')
    const classPath = ['-cp', `classes:${source}/resources:/usr/share/java/junit4.jar`]
    const options = ['-encoding', 'UTF-8', '-sourcepath', `${source}/java`, '-d', 'classes']
    await run('javac', ...classPath, ...options, 'Example.java')
    return ['java', ...classPath, 'Example']
  },
  async csharp(example) {
    const check = 'static void Equal(string a, string b) { if (a != b) throw new Exception(b); }'
    const main = 'static void Main() { Run().Wait(); Run().Wait(); Console.WriteLine("done"); }'
    const classes = `class Assert { internal ${check} } class Example { ${main} static async Task Run() { ${example} } }`
    writeFileSync(
      join(folder, 'Example.cs'),
      `using System; using System.Threading.Tasks; using Tranca; ${classes}`,
    )
    copyFileSync('/usr/lib/cli/Newtonsoft.Json-5.0/Newtonsoft.Json.dll', join(folder, 'Newtonsoft.Json.dll'))
    const references = '-r:System.Net.Http.dll,System.Data.dll,System.Transactions.dll,Newtonsoft.Json.dll'
    const library = `-recurse:${join(home, 'packages/client-dotnet/src/*.cs')}`
    await run('mcs', '-langversion:7.2', references, '-out:Example.exe', 'Example.cs', library)
    return ['mono', 'Example.exe']
  },
}

for (const [language, programOf] of Object.entries(programs)) {
  await t.test(
    `${language}: each test gets the number 1 and a license, and nothing stays behind`,
    async (t) => {
      t.equal(exampleOf(language, 'docs/pt-BR/frameworks.md'), exampleOf(language))
      const [command, ...args] = await programOf(exampleOf(language))
      // The member has the program's standard error, so this also waits for its end.
      t.strictSame(await run(command!, ...args), { stdout: 'done\n', stderr: '' })
      t.strictSame(clusters(), [])
    },
  )
}

const examplesOf = (manual: Manual) =>
  Object.keys(programs).map((language) => [language, exampleOf(language, undefined, manual)] as const)
await tryOldSample(t, 'your-own-tests', examplesOf, async (t, examples) => {
  for (const [language, example] of examples.filter(([language, old]) => old !== exampleOf(language))) {
    const [command, ...args] = await programs[language]!(example)
    t.strictSame(await run(command!, ...args), { stdout: 'done\n', stderr: '' })
  }
})

const start = ['--input-type=module', '-e']
const ask = "import { emptyNamespace } from '@tranca/client'; console.log(await emptyNamespace())"

await t.test('the member ends when its program is killed', async (t) => {
  const child = spawn(process.execPath, [...start, `${ask}; process.stdin.resume()`], { cwd: folder, env })
  await once(child.stdout, 'data')
  t.equal(clusters().length, 1)
  child.kill('SIGKILL')
  await until('the folder is gone', () => clusters().length === 0)
})

await t.test('a test has its own products, and moves the date', async (t) => {
  const page = (path: string) =>
    readFileSync(join(home, path), 'utf8').split('```js\n').at(-1)!.split('```')[0]!
  const example = page('docs/frameworks.md')
  t.equal(page('docs/pt-BR/frameworks.md'), example)
  const program = `import assert from 'node:assert'
    import { Connector, emptyNamespace } from '@tranca/client'
    ${example.replace(
      'await tranca.close()',
      `
    await assert.rejects(maria.license(4000), { code: 'notInContract' })
    await assert.rejects(test.setDate('2031-02-30'), { code: 'invalid', message: /^date: "2031-02-30": expected/ })
    await test.setDate('2020-06-01')
    assert.equal((await invoices.reserve()).text, '2020/001')
    $&`,
    )}
    await assert.rejects(test.setDate('2031-01-02'), { code: 'unreachable' })`
  t.strictSame(await run(process.execPath, ...start, program), { stdout: '', stderr: '' })
  t.strictSame(clusters(), [])
})

await t.test('a missing command is named', async (t) => {
  const without = promisify(execFile)(process.execPath, [...start, ask], {
    cwd: folder,
    env: { PATH: folder },
  })
  await t.rejects(without, /did not start: expected the command tranca on the PATH\. If it is there/)
})

await t.test('python: a test has its own products, and moves the date', async (t) => {
  const program = join(home, 'packages/client-python/test/own_member.py')
  t.strictSame(await run('python3', '-B', program), { stdout: 'done\n', stderr: '' })
})
