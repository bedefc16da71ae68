// Preloaded with `node --import FILE?URL`: every import of `@tranca/client` then gets the module at that URL.

import { type ResolveHook, register } from 'node:module'
import { isMainThread } from 'node:worker_threads'

const client = decodeURIComponent(new URL(import.meta.url).search.slice(1))

export const resolve: ResolveHook = (specifier, context, next) =>
  next(specifier === '@tranca/client' ? client : specifier, context)

// Node loads this file again in the thread of the hooks.
if (isMainThread) register(import.meta.url)
