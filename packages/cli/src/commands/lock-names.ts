import type { NameScope } from '@tranca/client'
import { scopedName } from '@tranca/client/internal'
import type { Command } from 'commander'
import { type Kit, type LeafSpec, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'

/**
 * Adds a command whose arguments are lock names.
 * It accepts `--company` and `--branch`, and passes the full names to `work`, in the form that the libraries use.
 */
export function lockLeaf<Options extends object>(
  kit: Kit,
  parent: Command,
  spec: LeafSpec,
  work: (context: Context, options: Options, names: readonly string[]) => Promise<void>,
): Command {
  const options: LeafSpec['options'] = [
    ...(spec.options ?? []),
    ['--company <code>', 'option.company'],
    ['--branch <code>', 'option.branch'],
  ]
  return leaf(
    kit,
    parent,
    { ...spec, options },
    (context, given: Options & NameScope, plain: string | string[]) => {
      const names = [plain].flat().map((name) => scopedName(name, given))
      return work(context, given, names)
    },
  )
}
