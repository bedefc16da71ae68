/**
 * Import this module to load `yaml` lazily. In the bundle, a direct `import('yaml')` would lack the named exports,
 * because `yaml` is CommonJS.
 */
export { parseDocument } from 'yaml'
