// The hash of the sources, which out/.stamp contains since the last build.
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { root } from './process.mjs'

export function hashOfSources() {
  return hashOf([
    ...['src', 'docs', 'examples'].flatMap(filesIn),
    'CHANGELOG.md',
    'electron.vite.config.ts',
    'scripts/cached-chunks.ts',
    'scripts/inline-script.mjs',
    'scripts/kit-types.mjs',
    'scripts/manual/build.ts',
    'scripts/start-chunks.ts',
    'package.json',
    'package-lock.json',
  ])
}

/** Whether out/ was built from the current sources. */
export function hasCurrentBuild(sources = hashOfSources()) {
  const stamp = join(root, 'out', '.stamp')
  return existsSync(stamp) && readFileSync(stamp, 'utf8') === sources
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
