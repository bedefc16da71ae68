import { join } from 'node:path'
import { output } from './command.ts'

const source = join(import.meta.dirname, '../../files/windows/service.c')

/** Compiles the program that Windows starts as a service. Its libraries are all in Windows. */
export function buildServiceHost(target: string): void {
  const options = [
    '-O2',
    '-Wall',
    '-Wextra',
    '-Werror',
    '-municode',
    '-static',
    '-s',
    '-Wl,--no-insert-timestamp',
  ]
  output('x86_64-w64-mingw32-gcc', [...options, '-o', target, source])
}
