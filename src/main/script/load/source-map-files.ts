import { sourceMapOf } from '../api/user/source-maps.ts'
import { readScriptFile, type ScriptFolders } from './script-folders.ts'

/** Source maps are only a convenience, so they must not make a task too large for a cluster. */
const MAX_BYTES = 4 * 2 ** 20
const MAX_FILES = 500

/** Adds the source maps that lie beside the modules to the files of a script, without the source texts in them. */
export function withSourceMaps(
  opened: Record<string, Uint8Array>,
  modules: Record<string, string>,
  folders: ScriptFolders,
): Record<string, Uint8Array> {
  const files = { ...opened }
  let room = MAX_BYTES - Object.values(opened).reduce((sum, { length }) => sum + length, 0)
  for (const [file, text] of Object.entries(modules)) {
    const place = sourceMapOf(file, text)
    const map = place !== null && 'path' in place ? readMap(folders, place.path) : null
    if (map === null || map.bytes.length > room || Object.keys(files).length >= MAX_FILES) continue
    files[map.path] ??= map.bytes
    room -= map.bytes.length
  }
  return files
}

function readMap(folders: ScriptFolders, path: string): { path: string; bytes: Buffer } | null {
  try {
    const { version, sources, sourceRoot, mappings, sections } = JSON.parse(
      readScriptFile(folders, path).toString(),
    ) as Record<string, unknown>
    return version === 3
      ? { path, bytes: Buffer.from(JSON.stringify({ version, sources, sourceRoot, mappings, sections })) }
      : null
  } catch {
    // Bundles are often shipped without their maps.
    return null
  }
}
