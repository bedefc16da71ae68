import { format, parse, resolve } from 'node:path'

/**
 * Returns the path of the file that forbids a member to found a cluster: `node.founded` for `node.yml`. This setting is
 * no field of the configuration, because release 0.6.0 refuses unknown fields, and a member must be able to go back to it.
 */
export function foundedFileOf(configFile: string): string {
  const { dir, name } = parse(resolve(configFile))
  return format({ dir, name, ext: '.founded' })
}
