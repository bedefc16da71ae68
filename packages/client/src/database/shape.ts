// The type for the objects of database drivers and frameworks. They are recognized at run time by their methods and
// fields, because none of these packages is a dependency.

// biome-ignore lint/suspicious/noExplicitAny: the types of the drivers are not installed
export type Foreign = any

export const has = (value: Foreign, ...methods: string[]): boolean =>
  methods.every((name) => typeof value?.[name] === 'function')
