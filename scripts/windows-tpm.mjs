// A TPM for programs under Wine: swtpm on a port of this machine, behind a tbs.dll that passes commands to it.
import { execFileSync, spawn } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { home } from './prepare.mjs'

/**
 * Puts the library and koffi's native module beside Node for Windows, and starts swtpm, which ends with this process.
 * Returns the environment variables with which programs find it.
 */
export async function startWindowsTpm(folder) {
  const { addNative, KOFFI_NATIVE } = await import('../packages/tools/distribution/dist/src/windows.js')
  const { freePorts } = await import('../packages/shared/tool/dist/src/free-ports.js')
  const modules = join(folder, 'node_modules')
  addNative(home, join(folder, 'native'), KOFFI_NATIVE, join(modules, KOFFI_NATIVE))
  const source = join(home, 'packages/shared/hardlock/test/windows/tbs.c')
  const options = ['-O2', '-Wall', '-Wextra', '-Werror', '-shared', '-static']
  execFileSync('x86_64-w64-mingw32-gcc', [...options, '-o', join(folder, 'tbs.dll'), source, '-lws2_32'])
  const state = join(folder, 'tpm')
  mkdirSync(state)
  const [port] = await freePorts(1)
  const server = ['--server', `type=tcp,bindaddr=127.0.0.1,port=${port}`]
  const flags = ['--flags', 'not-need-init,startup-clear']
  const tpm = spawn('swtpm', ['socket', '--tpm2', '--tpmstate', `dir=${state}`, ...server, ...flags], {
    stdio: 'ignore',
  })
  tpm.unref()
  process.on('exit', () => tpm.kill())
  return { TRANCA_TBS_PORT: String(port), WINEDLLOVERRIDES: 'tbs=n', NODE_PATH: modules }
}
