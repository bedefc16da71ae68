/** File systems that lose their content with the container, or with the machine's power. */
const IN_MEMORY: ReadonlySet<string> = new Set(['tmpfs', 'ramfs'])

/**
 * Whether a folder outlives its container.
 *
 * @param mounts the text of /proc/self/mounts
 */
export function isOnVolume(folder: string, mounts: string): boolean {
  return mountOf(folder, mounts).place !== '/' && !isInMemory(folder, mounts)
}

export function isInMemory(folder: string, mounts: string): boolean {
  return IN_MEMORY.has(mountOf(folder, mounts).type)
}

function mountOf(folder: string, mounts: string): { place: string; type: string } {
  const all = mounts.split('\n').map((line) => {
    const [, place = '/', type = ''] = line.split(' ')
    return { place: place.replaceAll('\\040', ' '), type }
  })
  // Take the last matching mount, because a later mount hides an earlier one.
  return all.findLast(({ place }) => `${folder}/`.startsWith(`${place}/`)) ?? { place: '/', type: '' }
}
