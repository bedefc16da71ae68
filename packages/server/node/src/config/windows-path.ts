/**
 * Matches the file names that Windows reserves for devices. Such a name means the device even if it has an extension.
 */
const device = /^(con|prn|aux|nul|com[0-9¹²³]|lpt[0-9¹²³])(\.|$)/i

/**
 * Returns the reason why a member's data cannot be stored in this folder on Windows, or undefined if it can. A network
 * share is refused, because a write that the share reports as done may still be only in the remote machine's memory.
 *
 * @param path the absolute path of the folder
 */
export function windowsTrouble(path: string): string | undefined {
  if (/^[\\/]{2}(?![?.][\\/][a-z]:)/i.test(path))
    return 'expected a folder on a disk of this machine, not on a share'
  const names = path.replace(/^([\\/]{2}[?.][\\/])?[a-z]:/i, '').split(/[\\/]+/)
  for (const name of names) {
    const quoted = JSON.stringify(name)
    if (device.test(name)) return `${quoted} is the name of a device on Windows`
    if (/[<>:"|?*]/.test(name)) return `${quoted} has a character that Windows does not allow in names`
    if (/[. ]$/.test(name)) return `${quoted}: Windows drops a dot or a space at the end of a name`
  }
  return undefined
}
