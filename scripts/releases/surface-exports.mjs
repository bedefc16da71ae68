// The exports and settings files of a built checkout, read from its declaration files.
import { existsSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { findInPackage, packageFolders } from '../package-folders.mjs'

// TypeScript 7 has no stable API; the mutants have 5.9.
const ts = createRequire(new URL('../../packages/testing/mutants/package.json', import.meta.url))(
  'typescript',
)

/** These packages test or show the product. Only the names of their exports are recorded. */
const notShipped = /^@tranca\/(simulator|observe|client-kit|playground|mutants|distribution|web)\b/

/** The types of the settings whose schemas are private: name, package and declaration file, and type. */
const settingTypes = [
  ['alarm', 'cli/dist/src/alarm/settings.d.ts', 'AlarmSettings'],
  ['gate', 'gateway/dist/src/gate/config.d.ts', 'GateConfig'],
  ['portal', 'portal/dist/src/config.d.ts', 'Config'],
]

/**
 * Each entry point, each of its exports, and the members of each: fields, methods, parameters, and the words of a union.
 *
 * @param {string} root
 * @returns {Generator<string>}
 */
export function* exportsOf(root) {
  const entries = entriesOf(root)
  const settings = settingTypes
    .map(([name, file, type]) => ({ name, file: findInPackage(root, file), type }))
    .filter(({ file }) => file !== undefined && existsSync(file))
  const program = ts.createProgram([...entries.values(), ...settings.map(({ file }) => file)], {
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ES2022,
    lib: ['lib.es2023.d.ts'],
    strict: true,
    types: ['node'],
    typeRoots: [fileURLToPath(new URL('../../node_modules/@types', import.meta.url))],
  })
  const checker = program.getTypeChecker()
  const isOwn = ({ name, declarations = [] }) =>
    !/^(#|__|prototype$)/.test(name) &&
    declarations.every((declaration) => !declaration.getSourceFile().fileName.includes('/node_modules/'))
  function* membersOf(path, type) {
    for (const part of type.isUnion() ? type.types : [type]) {
      if (part.isStringLiteral()) yield `${path} =${part.value}`
      else if (
        part.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection) &&
        !checker.isArrayLikeType(part)
      ) {
        for (const member of checker.getPropertiesOfType(part).filter(isOwn)) {
          yield `${path} ${member.name}`
          yield* callsOf(`${path} ${member.name}`, checker.getTypeOfSymbol(member))
        }
      }
    }
  }
  /** Each number of arguments that a call may have. For the client, also what each argument may be. */
  function* callsOf(path, type) {
    for (const { parameters, minArgumentCount } of [
      ...type.getCallSignatures(),
      ...type.getConstructSignatures(),
    ]) {
      for (let count = minArgumentCount; count <= parameters.length; count++) yield `${path}(${count})`
      // Most constructors take the client's inner parts.
      if (!/^export @tranca\/client[ /]/.test(path) || type.getCallSignatures().length === 0) continue
      for (const [at, parameter] of parameters.entries())
        yield* argumentOf(`${path} <${at + 1}>`, checker.getTypeOfSymbol(parameter))
    }
  }
  function* argumentOf(path, type) {
    for (const part of type.isUnion() ? type.types : [type]) {
      if (part.isStringLiteral()) yield `${path} =${part.value}`
      else if (part.intrinsicName) yield `${path} :${part.intrinsicName}`
      else if (checker.isArrayLikeType(part)) yield `${path} :array`
      else if (part.getCallSignatures().length > 0) yield `${path} :function`
      else if (part.isClass()) yield `${path} :object`
      else if (part.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) {
        for (const { name, flags } of checker.getPropertiesOfType(part).filter(isOwn)) {
          yield `${path} ${name}`
          if (flags & ts.SymbolFlags.Optional) yield `${path} ${name}?`
        }
      }
    }
  }
  function* settingsOf(path, type) {
    for (const part of type.isUnion() ? type.types : [type]) {
      if (part.isStringLiteral()) yield `${path}=${part.value}`
      else if (checker.isArrayType(part)) yield* settingsOf(path, checker.getTypeArguments(part)[0])
      else if (part.flags & ts.TypeFlags.Object) {
        for (const field of checker.getPropertiesOfType(part)) {
          yield `${path}.${field.name}`
          yield* settingsOf(`${path}.${field.name}`, checker.getTypeOfSymbol(field))
        }
      }
    }
  }
  for (const { name, file, type } of settings) {
    const symbol = checker.tryGetMemberInModuleExports(
      type,
      checker.getSymbolAtLocation(program.getSourceFile(file)),
    )
    yield* settingsOf(`setting ${name}`, checker.getDeclaredTypeOfSymbol(symbol))
  }
  for (const [entry, file] of entries) {
    const module = checker.getSymbolAtLocation(program.getSourceFile(file))
    for (const exported of module ? checker.getExportsOfModule(module) : []) {
      const path = `export ${entry} ${exported.name}`
      yield path
      if (notShipped.test(entry)) continue
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported
      if (symbol.flags & ts.SymbolFlags.Type) yield* membersOf(path, checker.getDeclaredTypeOfSymbol(symbol))
      if (symbol.flags & ts.SymbolFlags.Value) yield* callsOf(path, checker.getTypeOfSymbol(symbol))
      if (symbol.flags & ts.SymbolFlags.Variable) {
        const type = checker.getTypeOfSymbol(symbol)
        if (!type.isStringLiteral()) yield* membersOf(path, type)
      }
      if (symbol.flags & ts.SymbolFlags.Class) yield* membersOf(path, checker.getTypeOfSymbol(symbol))
    }
  }
}

/** The declaration file of each entry point, by the name under which programs import it. */
function entriesOf(root) {
  const entries = new Map()
  for (const folder of packageFolders(root).filter((each) => each !== 'bench')) {
    const manifest = join(root, folder, 'package.json')
    if (!existsSync(manifest)) continue
    const { name, exports = {} } = JSON.parse(readFileSync(manifest, 'utf8'))
    for (const [path, target] of Object.entries(exports)) {
      // Only for the other packages of this project.
      if (path.startsWith('./internal')) continue
      const file = join(root, folder, String(target.default ?? target).replace(/\.js$/, '.d.ts'))
      if (file.endsWith('.d.ts') && existsSync(file)) entries.set(name + path.slice(1), file)
    }
  }
  // A package that was renamed keeps its name as a dependency of the workspace.
  const { devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  for (const [name, version] of Object.entries(devDependencies)) {
    if (version.startsWith('file:'))
      entries.set(name, join(root, version.slice(5), 'dist', 'src', 'index.d.ts'))
  }
  return entries
}
