// Needs: pwsh
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'

const script = readFileSync(
  fileURLToPath(new URL('../../files/windows/install.ps1', import.meta.url)),
  'utf8',
)

/** What Windows has and other systems do not: one service, which runs at first. */
const windows = `
$global:log = @()
function global:Get-Service { [pscustomobject]@{ Name = 'tranca'; Status = (Get-Content $env:STATE) } }
function global:Get-ItemProperty { [pscustomobject]@{ ImagePath = "$env:TARGET\\tranca-service.exe x" } }
function global:Stop-Service($name) { Set-Content $env:STATE 'Stopped'; if ($env:BREAKS) { kill -9 $PID } }
function global:Start-Service($name) { Set-Content $env:STATE 'Running' }
`

function isThere(): boolean {
  try {
    execFileSync('pwsh', ['-Version'], { stdio: 'ignore' })
    return true
  } catch {
    return false
  }
}

const skip =
  (process.platform === 'win32' || !isThere()) && 'needs PowerShell on a system that is not Windows'

t.test('what an interrupted installation has left, the next one mends', { skip }, (t) => {
  const dir = t.testdir({
    state: 'Running',
    old: { 'node.exe': 'old', 'node.yml': 'mine', node_modules: { old: '' } },
    unpacked: { 'node.exe': 'new', node_modules: { new: '' }, 'tranca.cmd': '' },
  })
  const [source, target] = [join(dir, 'unpacked'), join(dir, 'old')]
  const body = script.replace(/\$user = [\s\S]*?\n}\n/, windows).replace(/\$variables = [\s\S]*$/, '')
  const install = (from: string, breaks = '') => {
    writeFileSync(join(from, 'install.ps1'), body)
    const env = { ...process.env, STATE: join(dir, 'state'), TARGET: target, BREAKS: breaks }
    const args = ['-NoProfile', '-File', join(from, 'install.ps1'), '-Target', `${target}/`]
    const { status, stderr } = spawnSync('pwsh', args, { env, encoding: 'utf8' })
    return { status, stderr, state: readFileSync(join(dir, 'state'), 'utf8').trim() }
  }
  t.match(install(source, 'yes'), { status: null, state: 'Stopped' }, 'the power fails')
  t.equal(readFileSync(join(target, 'node.exe'), 'utf8'), 'old')
  mkdirSync(join(target, '.new/half'))
  t.same(install(source), { status: 0, stderr: '', state: 'Running' })
  t.equal(readFileSync(join(target, 'node.exe'), 'utf8'), 'new')
  t.equal(readFileSync(join(target, 'node.yml'), 'utf8'), 'mine', 'what is not ours stays')
  t.notOk(['.new', '.stopped', 'node_modules/old', 'half'].some((name) => existsSync(join(target, name))))
  t.same(install(target), { status: 0, stderr: '', state: 'Running' }, 'from its own folder')
  t.ok(existsSync(join(target, 'node_modules/new')))
  t.end()
})

/** The registry value `Path` of the machine, which Windows expands unless it is told not to. */
const registry = `
function Get-Item {
  [pscustomobject]@{} | Add-Member -PassThru ScriptMethod GetValue {
    if ($args[2] -eq 'DoNotExpandEnvironmentNames') { $env:STORED } else { [Environment]::ExpandEnvironmentVariables($env:STORED) }
  }
}
function Set-ItemProperty($Path, $Name, $Type, $Value) { Write-Output "$Name $Type $Value" }
$Target = 'C:\\Programs\\Tranca'
`

t.test("the machine's Path keeps its variables, and gets the folder once", { skip }, (t) => {
  const body = /\$variables = [\s\S]*?\n}\n/.exec(script)![0]
  const file = join(t.testdir({ 'path.ps1': registry + body }), 'path.ps1')
  const written = (stored: string) => {
    const env = { ...process.env, STORED: stored, SystemRoot: 'C:\\Windows', ProgramFiles: 'C:\\Programs' }
    const { stdout, stderr } = spawnSync('pwsh', ['-NoProfile', '-File', file], { env, encoding: 'utf8' })
    return (stdout + stderr).trim()
  }
  t.equal(written('%SystemRoot%\\system32;'), 'Path ExpandString %SystemRoot%\\system32;C:\\Programs\\Tranca')
  t.equal(written('%SystemRoot%;%ProgramFiles%\\tranca\\'), '')
  t.end()
})
