// The hashes of the sources, which out/.stamp contains since the last build. The product and its manual have one each,
// so that a change of one does not build the other again.
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from './process.mjs'

export function hashOfProduct() {
  return hashOf([
    ...['src', 'examples'].flatMap(filesIn),
    'deploy/stampede-redis.service',
    'deploy/stampede-worker.service',
    'electron.vite.config.ts',
    'resources/pm.d.ts',
    'scripts/cached-chunks.ts',
    'scripts/inline-script.mjs',
    'scripts/kit-types.mjs',
    'scripts/lazy-packages.ts',
    'scripts/start-chunks.ts',
    'package.json',
    'package-lock.json',
  ])
}

export function hashOfManual() {
  return hashOf([
    ...filesIn('docs'),
    'CHANGELOG.md',
    'scripts/manual/build.ts',
    // They name the anchors of the pages, and search them.
    ...['topic', 'search', 'index', 'question', 'synonyms', 'words'].map(
      (name) => `src/main/cli/input/manual-${name}.ts`,
    ),
    'package-lock.json',
  ])
}

/** The hashes of the last build; empty texts if there is none. */
export function readStamp() {
  const stamp = join(root, 'out', '.stamp')
  const [product = '', manual = ''] = existsSync(stamp) ? readFileSync(stamp, 'utf8').split('\n') : []
  return { product, manual }
}

export function writeStamp(out, { product, manual }) {
  writeFileSync(join(out, '.stamp'), `${product}\n${manual}\n`)
}

/** Whether the product in out/ was built from the current sources. */
export function hasCurrentBuild() {
  return readStamp().product === hashOfProduct()
}

/** Hashes contents and names but not times, so that a new clone of the same sources has the same hash. */
function hashOf(paths) {
  const hash = createHash('sha256')
  for (const path of paths)
    hash
      .update(path)
      .update('\0')
      .update(readFileSync(join(root, path)))
      .update('\0')
  return hash.digest('hex')
}

function filesIn(folder) {
  const entries = readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
  return entries
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(root.length))
    .sort()
}
