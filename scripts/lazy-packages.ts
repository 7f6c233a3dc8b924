// Bundles the packages and modules that the source loads at their first use, so that a thread reads only those it needs.
import { dirname, resolve } from 'node:path'
import type { Plugin, Rolldown } from 'vite'

/** These get a file of their own. Other packages stay in the file of the module that requires them. */
const RARE_PACKAGES = new Set([
  'ajv6',
  'amaro',
  'crypto-js',
  'entities',
  'entities/decode',
  'lodash3',
  'moment/moment.js',
  'tv4',
  'xml2js',
])

/**
 * What Postman's library requires as it loads, by file. These are two thirds of its size, and few scripts need them. It
 * only reads their members, so each can be replaced by an object that loads the package then.
 */
const DEFERRED_IN_POSTMAN: Record<string, string[]> = {
  'util.js': ['iconv-lite'],
  'collection/version.js': ['semver'],
  'content-info/index.js': ['mime', 'mime-format'],
  'superstring/dynamic-variables.js': ['@faker-js/faker/locale/en'],
}

const ES_PACKAGE = /[\\/]node_modules[\\/]entities[\\/]/
const IN_POSTMAN = /\/node_modules\/postman-collection\/lib\/(.*)$/
const LOADING = /createRequire\(import\.meta\.url\)\((?:["']([^"']+)["']\))?/g
const [PACKAGE, STAND_IN] = ['\0lazy-package:', '\0stand-in']

const STAND_IN_CODE = `import { createRequire } from 'node:module'
export function standIn(file) {
  let loaded
  return new Proxy({}, { get: (_, key) => (loaded ??= createRequire(import.meta.url)(file).load())[key] })
}`

/**
 * The source loads them with `createRequire(import.meta.url)('name')`. The bundler only recognises a plain `require`,
 * which ES modules lack when they run without a build. A module that is loaded as `'./name.ts'` gets a file of its own.
 */
export function lazyPackages(): Plugin {
  return {
    name: 'lazy-packages',
    resolveId: { filter: { id: /^\0(lazy-package:|stand-in$)/ }, handler: (id) => id },
    load: {
      filter: { id: /^\0(lazy-package:|stand-in$)/ },
      handler: (id) => (id === STAND_IN ? STAND_IN_CODE : loaderOf(id)),
    },
    transform: {
      filter: { id: /[\\/](src[\\/]main|postman-collection[\\/]lib)[\\/]/, code: /[rR]equire\(/ },
      async handler(code, id) {
        const inPostman = IN_POSTMAN.exec(id.replaceAll('\\', '/'))?.[1]
        const changed = await (inPostman === undefined ? inSource(this, code, id) : deferred(this, code, id, inPostman))
        return changed === code ? null : { code: changed, map: null }
      },
    },
  }
}

/** An ES module is imported. If it were required, its exports would become variables that change, also for its other users. */
function loaderOf(id: string): string {
  const path = JSON.stringify(id.slice(PACKAGE.length, -'.mjs'.length))
  return ES_PACKAGE.test(id)
    ? `import * as all from ${path}; export const load = () => all`
    : `export const load = () => require(${path})`
}

async function inSource(bundler: Rolldown.PluginContext, code: string, id: string): Promise<string> {
  const files = new Map<string, string>()
  for (const [, name = ''] of code.matchAll(LOADING))
    if (RARE_PACKAGES.has(name) && !files.has(name)) files.set(name, await emitPackage(bundler, name, id))
  return code.replace(LOADING, (call, name: string = '') => {
    if (files.has(name)) return `createRequire(import.meta.url)('${files.get(name)}').load()`
    if (!/^\.\/[\w-]+\.ts$/.test(name)) return call.replace('createRequire(import.meta.url)', 'require')
    const fileName = `chunks/${name.slice('./'.length, -'.ts'.length)}.js`
    bundler.emitFile({ type: 'chunk', id: resolve(dirname(id), name), fileName, preserveSignature: 'strict' })
    return call.replace('.ts', '.js')
  })
}

/** Throws if a new version of the library requires a package in another way. */
async function deferred(bundler: Rolldown.PluginContext, code: string, id: string, file: string): Promise<string> {
  for (const name of DEFERRED_IN_POSTMAN[file] ?? []) {
    const call = `require('${name}')`
    if (!code.includes(call)) throw new Error(`${id} does not contain ${call}`)
    const own = await emitPackage(bundler, name, id)
    code = code
      .replace(call, `require(${JSON.stringify(STAND_IN)}).standIn('${own}')`)
      .replaceAll(/(?<=generator: )faker\.\w+\.\w+$/gm, 'function () { return $&(); }')
  }
  return code
}

/** Returns the path under which other chunks load the file. */
async function emitPackage(bundler: Rolldown.PluginContext, name: string, importer: string): Promise<string> {
  const found = await bundler.resolve(name, importer, { kind: 'require-call' })
  if (found === null) throw new Error(`${importer} requires ${name}, which is not installed`)
  const file = `package-${name.replace(/^@/, '').replaceAll(/\W/g, '-')}.js`
  // A virtual module can only be required by its name.
  const id = `${PACKAGE}${found.id.startsWith('\0') ? name : found.id}.mjs`
  bundler.emitFile({ type: 'chunk', id, fileName: `chunks/${file}`, preserveSignature: 'strict' })
  return `./${file}`
}
