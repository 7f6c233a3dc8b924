import type { ModuleFactory } from '../user-context.ts'
import { createWebCryptoModule } from './web-crypto.ts'

/**
 * Built-in modules that send no requests by themselves: some of k6's own modules, and our versions of the libraries
 * that k6 scripts import from the web. None of them is downloaded.
 */

/** Loads a module on demand, so that a thread loads only what its script uses. `version` is the imported version. */
type Loader = (version: string) => Promise<ModuleFactory>

const K6_MODULES: Record<string, Loader> = {
  'k6/encoding': async () => (await import('./encoding.ts')).createEncoding,
  'k6/crypto': async () => (await import('./crypto.ts')).createCrypto,
  'k6/crypto/x509': async () => (await import('./x509.ts')).createX509,
  'k6/html': async () => (await import('./html/html.ts')).createHtml,
  'k6/experimental/csv': async () => (await import('./csv.ts')).createCsv,
  'k6/experimental/fs': async () => (await import('./files.ts')).createFileSystem,
  'k6/experimental/streams': async () => (await import('./streams.ts')).createStreams,
  'k6/experimental/webcrypto': async () => createWebCryptoModule,
  'k6/secrets': async () => (await import('./secrets.ts')).createSecrets,
}

/** Libraries that scripts import from https://jslib.k6.io/NAME/VERSION/index.js. */
const JSLIB: Record<string, Loader> = {
  'k6-utils': async (version) => (await import('./utils.ts')).createUtils(version),
  httpx: async () => (await import('./httpx.ts')).createHttpx,
  k6chaijs: async (version) => (await import('./chai.ts')).createChai(version),
  'k6-summary': async () => (await import('./summary.ts')).createSummary,
  'form-urlencoded': async () => (await import('./urls-and-forms.ts')).createFormUrlencoded,
  totp: async () => (await import('./crypto.ts')).createTotp,
  url: async () => (await import('./urls-and-forms.ts')).createUrl,
  formdata: async () => (await import('./urls-and-forms.ts')).createFormData,
  papaparse: async () => (await import('./papaparse.ts')).createPapaparse,
}

/** Libraries that scripts import from https://raw.githubusercontent.com/OWNER/NAME/VERSION/… or cdn.jsdelivr.net. */
const GITHUB: Record<string, Loader> = {
  'benc-uk/k6-reporter': async () => (await import('./html-report.ts')).createHtmlReport,
}

const JSLIB_ADDRESS = /^https?:\/\/jslib\.k6\.io\/([\w-]+)\/([\d.]+)\/\w+(?:\.min)?\.js$/
const GITHUB_ADDRESS = /^https:\/\/(?:raw\.githubusercontent\.com|cdn\.jsdelivr\.net\/gh)\/([\w-]+\/[\w-]+)[/@].*\.js$/

/** Whether a script can import this module. */
export function isLibraryModule(specifier: string): boolean {
  return findLoader(specifier) !== null
}

/** Loads a module. Throws if {@link isLibraryModule} is false. */
export async function loadLibraryModule(specifier: string): Promise<ModuleFactory> {
  const found = findLoader(specifier)
  if (found === null) throw new Error(`Unknown module: ${specifier}`)
  return found.load(found.version)
}

function findLoader(specifier: string): { load: Loader; version: string } | null {
  const [, library = '', version = ''] = JSLIB_ADDRESS.exec(specifier) ?? []
  const [, repository = ''] = GITHUB_ADDRESS.exec(specifier) ?? []
  const load = entry(K6_MODULES, specifier) ?? entry(JSLIB, library) ?? entry(GITHUB, repository)
  return load === undefined ? null : { load, version }
}

function entry(loaders: Record<string, Loader>, name: string): Loader | undefined {
  return Object.hasOwn(loaders, name) ? loaders[name] : undefined
}
