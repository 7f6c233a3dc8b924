import { SourceMap, type SourceMapPayload } from 'node:module'
import { posix } from 'node:path'
import { decode, type SourceMapSegment } from '@jridgewell/sourcemap-codec'
import type { CompiledModule } from '../../compile/compiled-script.ts'

/** Turns a position in compiled code into `file:line` of the user's source. Null without a source map. From 1. */
export type FindSource = (file: string, line: number, column: number) => string | null

/** Where the source map of a module is: in its comment, or in a file. Null if it has none, or one on the web. */
export function sourceMapOf(file: string, text: string): { json: () => string } | { path: string } | null {
  const at = text.lastIndexOf('# sourceMappingURL=')
  const url = at < 0 ? undefined : /^# sourceMappingURL=([^\s*'"`\\]+)/.exec(text.slice(at))?.[1]
  if (url === undefined) return null
  if (url.startsWith('data:')) {
    const data = url.slice(url.indexOf(',') + 1)
    return {
      json: () => (url.includes(';base64,') ? Buffer.from(data, 'base64').toString() : decodeURIComponent(data)),
    }
  }
  return `${file} ${url}`.includes('://') ? null : { path: posix.join(posix.dirname(file), url.replaceAll('%20', ' ')) }
}

/** A source map is only read when an error needs it. One that is missing or broken is ignored. */
export function sourceFinder(modules: readonly CompiledModule[], readFile: (path: string) => Uint8Array): FindSource {
  const finders = new Map<string, FindSource>()
  const load = (file: string): FindSource => {
    try {
      return finderOf(
        modules.find((module) => module.file === file)!,
        readFile,
      )
    } catch {
      return () => null
    }
  }
  return (file, line, column) => finders.getOrInsertComputed(file, () => load(file))(file, line, column)
}

function finderOf({ file, code, edits }: CompiledModule, readFile: (path: string) => Uint8Array): FindSource {
  const place = sourceMapOf(file, code)
  if (place === null || edits === undefined) return () => null
  const payload = JSON.parse(
    'path' in place ? Buffer.from(readFile(place.path)).toString() : place.json(),
  ) as SourceMapPayload
  const map = new SourceMap({ ...payload, names: payload.names ?? [], sourcesContent: [] })
  const folder = posix.dirname('path' in place ? place.path : file)
  const root = payload.sourceRoot ? payload.sourceRoot.replace(/\/?$/, '/') : ''
  const lines = decode(edits.mappings)
  return (_, line, column) => {
    const written = columnBeforeEdits(lines[line - 1] ?? [], column - 1 - (line === 1 ? edits.offset : 0))
    const entry = map.findEntry(line - 1, written)
    if (!('originalSource' in entry) || entry.generatedLine !== line - 1 || !entry.originalSource) return null
    return `${pathOf(root + entry.originalSource, folder)}:${entry.originalLine + 1}`
  }
}

/** Each segment is the start of a piece of the source. Code that the compiler has added counts as the end of a piece. */
function columnBeforeEdits(segments: readonly SourceMapSegment[], column: number): number {
  const at = Math.max(
    0,
    segments.findLastIndex(([start]) => start <= column),
  )
  const [start = 0, , , original = 0] = segments[at] ?? []
  return Math.max(original, Math.min(original + column - start, (segments[at + 1]?.[3] ?? Infinity) - 1))
}

/** webpack writes `webpack://package/./src/a.ts`; other bundlers write paths relative to the map. */
function pathOf(source: string, folder: string): string {
  if (source.startsWith('webpack://')) return source.replace(/^webpack:\/\/(@[^/]+\/)?[^/]*\/(\.\/)?/, '')
  return /^(\/|\w+:)/.test(source) ? source : posix.join(folder, source)
}
