import { zipSync } from 'fflate'
import { fileNameOf } from '../../../shared/file-name.ts'
import { isScriptName } from '../../../shared/imports/k6-script.ts'
import type { ScriptSpec } from '../../../shared/task/script.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { withWrittenLoads } from '../../../shared/task/load/written-load.ts'

export type TaskFormat = 'script' | 'yaml' | 'json'

export interface ExportedTask {
  name: string
  mediaType: string
  content: string | Blob
  /** For a script: the path of the file to run. */
  entry?: string
}

export function formatsOf({ script }: { script?: object }): TaskFormat[] {
  return script === undefined ? ['yaml', 'json'] : ['script', 'yaml', 'json']
}

export async function exportedTask(spec: TaskSpec, format: TaskFormat): Promise<ExportedTask> {
  const name = fileNameOf(spec.name)
  if (format === 'script' && spec.script !== undefined) return exportedScript(spec.script)
  if (format === 'json')
    return {
      name: `${name}.json`,
      mediaType: 'application/json',
      content: `${JSON.stringify(withWrittenLoads(spec), null, 2)}\n`,
    }
  const { taskYaml } = await import('../../../shared/task-text/task-yaml.ts')
  return { name: `${name}.yaml`, mediaType: 'application/yaml', content: taskYaml(spec) }
}

/** The script alone, or a zip archive with the modules and files that it reads. */
function exportedScript({ file, modules, files = {} }: ScriptSpec): ExportedTask {
  const last = file.split('/').at(-1)!
  const name = isScriptName(last) ? last : 'script.js'
  const others = [
    ...Object.entries(modules).map(([path, text]) => [path, new TextEncoder().encode(text)] as const),
    ...Object.entries(files).map(([path, base64]) => [path, Uint8Array.fromBase64(base64)] as const),
  ].filter(([path]) => path !== file && isRelative(path))
  const source = modules[file] ?? ''
  if (others.length === 0) return { name, entry: name, mediaType: 'text/javascript', content: source }
  const entry = isRelative(file) ? file.slice(0, -last.length) + name : name
  const all = [[entry, new TextEncoder().encode(source)] as const, ...others]
  // An archive cannot hold `../lib.js`, so everything moves down by as many folders as needed.
  const depth = Math.max(...all.map(([path]) => levelsUp(path)))
  const placed = (path: string): string => 'script/'.repeat(depth - levelsUp(path)) + path.slice(3 * levelsUp(path))
  return {
    name: name.replace(/\.\w+$/, '.zip'),
    entry: placed(entry),
    mediaType: 'application/zip',
    content: zipOf(all.map(([path, content]) => [placed(path), content])),
  }
}

/** Without compression, which would hold up the screen for large files. */
export function zipOf(files: [path: string, content: Uint8Array][]): Blob {
  return new Blob([zipSync(Object.fromEntries(files), { level: 0 })])
}

/** What a script names by a URL or an absolute path is read from there, wherever the script is. */
function isRelative(path: string): boolean {
  return !/^(?:\/|[a-z]+:)/i.test(path)
}

function levelsUp(path: string): number {
  return /^(?:\.\.\/)*/.exec(path)![0].length / 3
}
