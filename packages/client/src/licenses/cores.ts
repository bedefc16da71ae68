import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { TrancaError } from '../errors.ts'

export interface Cores {
  /** The number of physical cores in all processors of the machine. Hyper-Threading does not increase it. */
  readonly cores: number
  /**
   * A text that explains how the cores were counted. Pass it as `about.counted` in a license check-out, so that people
   * can check the count.
   */
  readonly counted: string
}

/**
 * The files whose presence shows that the process runs in a container. A process in a container sees all cores of the
 * machine, even if it may use only some of them.
 */
const CONTAINER_MARKS = ['.dockerenv', 'run/.containerenv', 'run/systemd/container']

const X86 = /^(x86([-_]64)?|x64|amd64|ia32|i[3-6]86|i86pc)$/i

/**
 * Counts the physical cores of this machine, for products that are licensed per core (nature `processing`).
 *
 * ```ts
 * const { cores, counted } = countCores()
 * await owner.license(4091, { host: hostname(), units: cores, about: { counted } })
 * ```
 *
 * @param root a folder to use instead of `/`, for tests
 * @throws TrancaError `coresUnknown` in a container and on systems other than Linux, where the caller must supply the
 *   number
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
      // Skip entries that are not CPUs, and CPUs that are offline: an offline CPU has no `topology` folder.
      if (!/^cpu\d+$/.test(name) || !existsSync(topology)) continue
      const read = (file: string): string => readFileSync(join(topology, file), 'utf8').trim()
      processors.add(read('physical_package_id'))
      // All hardware threads of one core have the same list of siblings, so the set gets one entry for each physical
      // core.
      cores.add(read('thread_siblings_list'))
    }
  } catch (error) {
    throw unknown((error as Error).message)
  }
  if (cores.size === 0) throw unknown(`${folder} shows no processor`)
  return { cores: cores.size, counted: `linux: ${cores.size} cores in ${processors.size} processors` }
}

/**
 * Returns the name of the license feature that fits a machine's processors. There is one feature for a single core on
 * any platform, one for several x86 cores, and one for several cores of another architecture.
 *
 * ```ts
 * const { cores, counted } = countCores()
 * await owner.license(processorFeature(cores), { host: hostname(), units: cores, about: { counted } })
 * ```
 *
 * @param architecture the CPU architecture, as Node.js, `uname -m` or Windows name it; default: that of this process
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
