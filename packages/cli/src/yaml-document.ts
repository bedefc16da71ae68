/** For `import()`: in the bundle, that gives a CommonJS module such as `yaml` without its named exports. */
export { parseDocument } from 'yaml'
