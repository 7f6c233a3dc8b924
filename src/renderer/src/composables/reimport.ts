import type { ListedTask } from '../../../shared/task/lists/listed-task.ts'
import type { Imported } from '../../../shared/contract/contract.ts'
import { fileNamed, type FileBeside } from '../../../shared/imports/data-files.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'

/** The formats of a single copied request. */
export const COPIED = [undefined, 'curl', 'fetch', 'powershell']

/** The task that an import may be a new version of: the newest with its name, or else with its script file. */
export function taskOfImport({ spec, format, whole }: Imported, tasks: readonly ListedTask[]): ListedTask | undefined {
  // Copied requests are named after their URL, which many tasks share.
  if (whole !== true && COPIED.includes(format)) return undefined
  const newest = tasks.toSorted((a, b) => b.updatedAt - a.updatedAt)
  return (
    newest.find((task) => task.spec.name === spec.name) ??
    newest.find((task) => spec.script !== undefined && task.spec.script?.file === spec.script.file)
  )
}

/**
 * Adds to an imported task what its file cannot bring: the folder, entered values and attached files.
 * @param beside the data files that came with the import. They replace the stored ones, even if they are not read yet.
 */
export function withStoredParts(imported: TaskSpec, stored: TaskSpec, beside: readonly FileBeside[] = []): TaskSpec {
  const { folder } = stored.tags
  const { script, data } = imported
  const spec = { ...imported, name: stored.name, tags: { ...(folder && { folder }), ...imported.tags } }
  if (stored.env !== undefined) {
    const given = Object.entries(imported.env ?? {}).filter(([, value]) => value !== '')
    spec.env = { ...imported.env, ...stored.env, ...Object.fromEntries(given) }
  }
  if (script !== undefined && stored.script !== undefined) {
    const { modules, files, env } = stored.script
    spec.script = {
      ...script,
      modules: { ...modules, ...script.modules },
      files: { ...files, ...script.files },
      env: { ...env, ...script.env },
    }
  }
  for (const [name, file] of Object.entries(data ?? {})) {
    const known = fileNamed(sourceOf(file), beside) === undefined ? stored.data?.[name] : undefined
    if (file.content === undefined && known?.content !== undefined && sourceOf(known) === sourceOf(file))
      spec.data = { ...spec.data, [name]: { ...file, content: known.content } }
  }
  return spec
}

/** A browser knows only the name of an attached file, not its folder. */
function sourceOf(file: NonNullable<TaskSpec['data']>[string]): string {
  return (file.csv ?? file.jsonl ?? '').replace(/^.*[/\\]/, '')
}
