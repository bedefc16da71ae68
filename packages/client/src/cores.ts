import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { TrancaError } from './errors.ts'

export interface Cores {
  /** Physical cores of all processors. Hyper-Threading adds none. */
  readonly cores: number
  /** For `about.counted` of a check-out: people can see how the number came about. */
  readonly counted: string
}

/** What containers leave behind. Such a process sees the whole machine, whatever share of it is its own. */
const CONTAINER_MARKS = ['.dockerenv', 'run/.containerenv', 'run/systemd/container']

const X86 = /^(x86([-_]64)?|x64|amd64|ia32|i[3-6]86|i86pc)$/i

/**
 * Counts the cores of this machine for products of nature `processing`.
 *
 * ```ts
 * const { cores, counted } = countCores()
 * await owner.license(4091, { host: hostname(), units: cores, about: { counted } })
 * ```
 *
 * @param root another root folder than `/`, for tests
 * @throws TrancaError `coresUnknown` in a container, and on systems other than Linux: there the caller must know the number
 */
export function countCores(root = '/'): Cores {
  const mark = CONTAINER_MARKS.find((file) => existsSync(join(root, file)))
  if (mark !== undefined) throw unknown(`this is a container (/${mark})`)
  const folder = join(root, 'sys/devices/system/cpu')
  const processors = new Set<string>()
  const cores = new Set<string>()
  try {
    for (const name of readdirSync(folder)) {
      const topology = join(folder, name, 'topology')
      // A processor that is switched off has no topology.
      if (!/^cpu\d+$/.test(name) || !existsSync(topology)) continue
      const read = (file: string): string => readFileSync(join(topology, file), 'utf8').trim()
      processors.add(read('physical_package_id'))
      // Threads of one core have the same list of siblings.
      cores.add(read('thread_siblings_list'))
    }
  } catch (error) {
    throw unknown((error as Error).message)
  }
  if (cores.size === 0) throw unknown(`${folder} shows no processor`)
  return { cores: cores.size, counted: `linux: ${cores.size} cores in ${processors.size} processors` }
}

/**
 * The feature for the kind of processor license that fits a machine: one core on any platform, several x86 cores, or several
 * other cores.
 *
 * ```ts
 * const { cores, counted } = countCores()
 * await owner.license(processorFeature(cores), { host: hostname(), units: cores, about: { counted } })
 * ```
 *
 * @param architecture as Node.js, `uname -m` or Windows name it; default: that of this process
 * @throws TrancaError `invalid` if `cores` is not a whole number above 0
 */
export function processorFeature(
  cores: number,
  architecture: string = process.arch,
): 'processor.single' | 'processor.x86' | 'processor.other' {
  if (!Number.isSafeInteger(cores) || cores < 1) {
    const detail = { field: 'cores', value: cores, expected: 'a whole number above 0' }
    throw new TrancaError('invalid', `cores is ${cores}, expected ${detail.expected}`, { detail })
  }
  if (cores === 1) return 'processor.single'
  return X86.test(architecture) ? 'processor.x86' : 'processor.other'
}

function unknown(why: string): TrancaError {
  const message = `cannot count the cores: ${why}; say how many there are`
  return new TrancaError('coresUnknown', message, { detail: { why } })
}
