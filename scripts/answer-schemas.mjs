// Translates the types of the portal's answers into JSON Schema, for its OpenAPI document. The handlers are compiled against
// the same types, so the document follows them. `npm run build` runs it through pages.mjs.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createFileSystemLayer } from 'typescript/fs'
import { API, SymbolFlags, TypeFlags } from 'typescript/sync'
import { packageFolders } from './package-folders.mjs'
import { home } from './prepare.mjs'

const portal = join(home, 'packages', 'portal')
const source = join(portal, 'src', 'server', 'answer-schemas.ts')
/** Exists only in memory: the portal's own project takes much longer to load. */
const configFile = join(portal, 'tsconfig.answers.json')
const compilerOptions = { types: [], paths: sourcePaths() }
const config = { extends: '../../tsconfig.base.json', compilerOptions, files: [source] }

/** The other packages are read from their sources, because a quick build makes no declarations. */
function sourcePaths() {
  const entries = packageFolders(home).flatMap((folder) => {
    const { name, exports = {} } = JSON.parse(readFileSync(join(home, folder, 'package.json'), 'utf8'))
    return Object.entries(exports)
      .filter(([, file]) => /^\.\/dist\/src\/.*\.js$/.test(file))
      .map(([path, file]) => [
        name + path.slice(1),
        [join(home, folder, file.replace(/dist\/(.*)js$/, '$1ts'))],
      ])
  })
  return Object.fromEntries(entries)
}

function buildAnswerSchemas() {
  const fileSystem = createFileSystemLayer([[configFile, JSON.stringify(config)]])
  const api = new API({ cwd: portal })
  try {
    const [{ checker, program }] = api
      .createSnapshot({ openProjects: [configFile], fileSystem })
      .getProjects()
    const module = checker.getSymbolAtLocation(program.getSourceFile(source))
    const type = checker.getDeclaredTypeOfSymbol(checker.getMemberInModuleExports(module, 'Answers'))
    const translator = new Translator(checker)
    const answers = checker
      .getPropertiesOfType(type)
      .map((answer) => [answer.name, translator.schemaOf(checker.getTypeOfSymbol(answer), answer.name)])
    const schemas = { answers: Object.fromEntries(answers), named: translator.named }
    writeFileSync(join(portal, 'dist', 'src', 'server', 'answer-schemas.json'), JSON.stringify(schemas))
  } finally {
    api.close()
  }
}

class Translator {
  /** The schemas of interfaces, which others refer to. */
  named = {}
  #names = new Map()
  #checker

  constructor(checker) {
    this.#checker = checker
  }

  /** @param path where the type stands, for errors */
  schemaOf(type, path) {
    const { flags } = type
    if (type.isUnionType()) return this.#union(type.getTypes(), path)
    if (type.isLiteralType()) return { type: typeof type.value, enum: [type.value] }
    if (flags & (TypeFlags.String | TypeFlags.TemplateLiteral)) return { type: 'string' }
    if (flags & TypeFlags.Number) return { type: 'number' }
    if (flags & TypeFlags.Null) return { type: 'null' }
    if (flags & TypeFlags.Unknown) return {}
    if (flags & TypeFlags.NonPrimitive) return { type: 'object' }
    // The server sends {} for a handler that answers nothing.
    if (flags & TypeFlags.Undefined) return { type: 'object', description: 'Empty.', properties: {} }
    const isObject = type.isObjectType() || type.isIntersectionType()
    if (!isObject || this.#checker.isTupleType(type)) {
      throw new Error(`${path} has the type ${this.#checker.typeToString(type)}; expected a type of JSON`)
    }
    if (this.#checker.isArrayType(type)) {
      return { type: 'array', items: this.schemaOf(this.#checker.getTypeArguments(type)[0], `${path}[]`) }
    }
    return type.isClassOrInterface() ? this.#reference(type) : this.#object(type, path)
  }

  #union(members, path) {
    const present = members.filter(({ flags }) => !(flags & TypeFlags.Undefined))
    const schemas = present.map((member) => this.schemaOf(member, path))
    if (schemas.length === 1) return schemas[0]
    const [{ type }] = schemas
    if (!schemas.every((schema) => schema.enum !== undefined && schema.type === type))
      return { anyOf: schemas }
    return type === 'boolean' ? { type } : { type, enum: schemas.flatMap((schema) => schema.enum) }
  }

  #reference(type) {
    if (!this.#names.has(type.id)) {
      const symbol = type.getSymbol()
      let { name } = symbol
      // Two packages may use one name.
      for (let number = 2; Object.hasOwn(this.named, name); number++) name = `${symbol.name}${number}`
      this.#names.set(type.id, name)
      this.named[name] = {}
      this.named[name] = this.#described(symbol, this.#object(type, name))
    }
    return { $ref: `#/components/schemas/${this.#names.get(type.id)}` }
  }

  #object(type, path) {
    const checker = this.#checker
    const members = checker.getPropertiesOfType(type)
    const properties = members.map((member) => {
      const schema = this.schemaOf(checker.getTypeOfSymbol(member), `${path}.${member.name}`)
      return [member.name, this.#described(member, schema)]
    })
    const required = members.filter(({ flags }) => !(flags & SymbolFlags.Optional)).map(({ name }) => name)
    const [index] = checker.getIndexInfosOfType(type)
    return {
      type: 'object',
      ...(members.length > 0 && { properties: Object.fromEntries(properties) }),
      ...(required.length > 0 && { required }),
      ...(index && { additionalProperties: this.schemaOf(index.valueType, `${path}.*`) }),
    }
  }

  #described(symbol, schema) {
    const description = symbol.getDocumentationComment(this.#checker)
    return description === '' ? schema : { description, ...schema }
  }
}

buildAnswerSchemas()
