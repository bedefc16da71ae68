/** Lists names from the declaration files of a built checkout. It uses TypeScript 6, because version 7 has no stable API. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import ts from 'typescript'
import type { Manifest } from '../workspaces.ts'

const NAMED_TYPE = ts.SymbolFlags.Class | ts.SymbolFlags.Interface | ts.SymbolFlags.TypeAlias

/** The settings files: their name, the module that has the type of their content, and that type. */
const SETTINGS = [
  ['(node)', 'server/node/dist/src/config/schema', 'Config'],
  ['(alarm)', 'cli/dist/src/alarm/settings', 'AlarmSettings'],
  ['(gate)', 'server/gateway/dist/src/gate/config', 'GateConfig'],
  ['(portal)', 'portal/dist/src/config', 'Config'],
] as const

/** The exports of a package's public entries, and the members of all types that they lead to. */
export function exportedNames(folder: string): string[] {
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest
  const all = Object.entries(manifest.publishConfig?.exports ?? manifest.exports ?? {})
  const entries = all.filter(([path]) => !path.startsWith('./internal'))
  const files = entries.map(([, file]) => join(folder, file.replace(/js$/, 'd.ts')))
  const walk = new TypeWalk(files, true)
  for (const [at, [path]] of entries.entries()) {
    for (const [name, type] of walk.exportsOf(files[at]!))
      walk.add(`${manifest.name}${path.slice(1)} ${name}`, type)
  }
  return walk.lines
}

export function settingNames(root: string): string[] {
  const files = SETTINGS.map(([, module]) => join(root, 'packages', `${module}.d.ts`))
  const walk = new TypeWalk(files, false)
  for (const [at, [name, , type]] of SETTINGS.entries()) walk.add(name, walk.exportsOf(files[at]!).get(type)!)
  return walk.lines
}

class TypeWalk {
  readonly lines: string[] = []
  readonly #program: ts.Program
  readonly #checker: ts.TypeChecker
  /** The named types whose members are listed. Undefined if members are listed only below the path that leads to them. */
  readonly #listed: Set<ts.Type> | undefined

  constructor(files: readonly string[], usesNames: boolean) {
    this.#program = ts.createProgram(files, { module: ts.ModuleKind.NodeNext, strict: true, types: ['node'] })
    this.#checker = this.#program.getTypeChecker()
    this.#listed = usesNames ? new Set() : undefined
  }

  /** The type of each export. */
  exportsOf(file: string): Map<string, ts.Type> {
    const checker = this.#checker
    const source = this.#program.getSourceFile(file)
    if (source === undefined)
      throw new Error(`${file} is missing: run npm run build, or correct its path in ${import.meta.filename}`)
    const exports = checker.getExportsOfModule(checker.getSymbolAtLocation(source)!).map((exported) => {
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported
      const typeOf = symbol.flags & ts.SymbolFlags.Type ? 'getDeclaredTypeOfSymbol' : 'getTypeOfSymbol'
      return [exported.name, checker[typeOf](symbol)] as const
    })
    return new Map(exports)
  }

  /** Lists a name, and all that its type has. */
  add(path: string, type: ts.Type, above: readonly ts.Type[] = []): void {
    const symbol = type.aliasSymbol ?? type.getSymbol()
    const isNamed = symbol !== undefined && symbol.flags & NAMED_TYPE && isOwn(symbol)
    if (this.#listed === undefined || !isNamed) {
      this.lines.push(`${path}\t`)
      if (!above.includes(type)) this.#addParts(path, type, [...above, type])
      return
    }
    this.lines.push(`${path}\t${symbol.name}`)
    // A generic type is listed once, as it is declared. Its arguments belong to the path.
    const declared = type.aliasSymbol === undefined ? this.#checker.getDeclaredTypeOfSymbol(symbol) : type
    if (declared !== type) this.#addArguments(path, type, above)
    if (this.#listed.has(declared)) return
    this.#listed.add(declared)
    this.#addParts(symbol.name, declared, [declared])
    if (symbol.flags & ts.SymbolFlags.Class)
      this.#addParts(symbol.name, this.#checker.getTypeOfSymbol(symbol), [])
  }

  #addArguments(path: string, type: ts.Type, above: readonly ts.Type[]): void {
    if (!((type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference)) return
    for (const each of this.#checker.getTypeArguments(type as ts.TypeReference)) this.add(path, each, above)
  }

  #addParts(path: string, type: ts.Type, above: readonly ts.Type[]): void {
    const checker = this.#checker
    const add = (word: string, part: ts.Type | undefined) => part && this.add(path + word, part, above)
    if (type.isStringLiteral()) return void this.lines.push(`${path} ${type.value}`)
    if (type.isUnionOrIntersection()) return type.types.forEach((part) => void add('', part))
    if (type.flags & ts.TypeFlags.Instantiable) return add('', checker.getBaseConstraintOfType(type))
    if (!(type.flags & ts.TypeFlags.Object)) return
    // Of a promise, a list and the like, only the content is ours.
    this.#addArguments(path, type, above)
    // The events of a class are in the type arguments of its base class.
    for (const base of type.getBaseTypes() ?? []) add('', base)
    const typesOf = (call: ts.Signature) => [
      ...call.parameters.map(checker.getTypeOfSymbol),
      call.getReturnType(),
    ]
    for (const part of type.getCallSignatures().flatMap(typesOf)) add('', part)
    for (const part of type.getConstructSignatures().flatMap(typesOf)) add(` new-${path}`, part)
    if (checker.isArrayLikeType(type)) return
    for (const member of type.getProperties().filter(isOwn))
      add(` ${member.name}`, checker.getTypeOfSymbol(member))
  }
}

/** True if this project declares the symbol, and programs may use it. */
function isOwn({ name, declarations = [] }: ts.Symbol): boolean {
  const isHidden = (declaration: ts.Declaration) =>
    declaration.getSourceFile().fileName.includes('/node_modules/') ||
    ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier
  return !/^(#|__|prototype$)/.test(name) && !declarations.some(isHidden)
}
