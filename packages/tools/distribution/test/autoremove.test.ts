// Needs: apt
// The real apt decides, on a database of packages that this test makes. It changes nothing on the machine.
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'

const control = readFileSync(join(import.meta.dirname, '../../files/debian/control'), 'utf8')
const relations = control.match(/^(Recommends|Suggests): .*\n/gm)!.join('')
/** What the package of 93a27179 recommended, and what a dongle or the virtual address still needs. */
const needed = ['iproute2', 'libudev1', 'libusb-1.0-0']
const automatic = [...needed, 'unrelated']

const entry = (name: string, fields: string) => `Package: ${name}\nArchitecture: all\n${fields}\n`
const installed = (name: string, fields = '') =>
  entry(name, `Status: install ok installed\nVersion: 1\n${fields}`)

for (const keepsSuggested of [true, false]) {
  t.test(
    `apt autoremove keeps the dongle's libraries, with SuggestsImportant=${keepsSuggested}`,
    async (t) => {
      const folder = t.testdir({
        empty: {},
        status: [
          installed('tranca', relations),
          installed('base-files', 'Essential: yes\n'),
          ...automatic.map((name) => installed(name)),
        ].join(''),
        states: automatic.map((name) => entry(name, 'Auto-Installed: 1\n')).join(''),
      })
      const settings = {
        'Dir::Etc': join(folder, 'empty'),
        'Dir::Cache': join(folder, 'empty'),
        'Dir::State::lists': join(folder, 'empty'),
        'Dir::State::status': join(folder, 'status'),
        'Dir::State::extended_states': join(folder, 'states'),
        'APT::AutoRemove::SuggestsImportant': keepsSuggested,
      }
      const file = join(folder, 'apt.conf')
      writeFileSync(
        file,
        Object.entries(settings)
          .map(([name, value]) => `${name} "${value}";\n`)
          .join(''),
      )
      const plan = execFileSync('apt-get', ['--simulate', 'autoremove'], {
        env: { ...process.env, APT_CONFIG: file },
        encoding: 'utf8',
        stdio: 'pipe',
      })
      t.strictSame(plan.match(/(?<=^Remv )\S+/gm)?.slice(), ['unrelated'])
    },
  )
}
