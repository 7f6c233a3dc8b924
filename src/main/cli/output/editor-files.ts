import { existsSync, lstatSync, mkdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, sep } from 'node:path'
import pmTypes from '../../../../resources/pm.d.ts?raw'
import { taskFileSchema } from '../../../shared/task/schema/task-file-schema.ts'

const SCHEMA = 'task.schema.json'
const TYPES = 'pm.d.ts'
const OF_PACKAGE = join('node_modules', 'stampede', 'resources')
const COPIES = '.stampede-editor'

/**
 * The comments that let editors validate and complete a task and its code. Their paths are relative and stay in the
 * repository, so that they work in every checkout. Empty if the files that they name cannot be written.
 */
export function linesForEditors(file: string, task: string): string {
  if (!existsSync(dirname(file))) return ''
  const own = realpathSync(dirname(file))
  const folder = nearest(own, OF_PACKAGE) ?? writeCopies(nearest(own, COPIES) ?? join(own, COPIES))
  if (folder === null) return ''
  const path = relative(own, folder)
    .replaceAll(sep, '/')
    .replace(/^(?!\.\.\/)/, './')
  const ofCode = `# For the types of pm, begin a file of code with: /// <reference path="${path}/${TYPES}" />\n`
  return `# yaml-language-server: $schema=${path}/${SCHEMA}\n${/\bpm\.\w/.test(task) ? ofCode : ''}`
}

/** The nearest folder of this name with a schema, up to the root of the repository. Outside of one, only that in `start`. */
function nearest(start: string, name: string): string | null {
  let found: string | null = null
  for (let folder = start; folder !== dirname(folder); folder = dirname(folder)) {
    if (existsSync(join(folder, name, SCHEMA))) found ??= join(folder, name)
    if (existsSync(join(folder, '.git'))) return found
  }
  return found === join(start, name) ? found : null
}

/** Returns the folder, or null. Follows no link, because a cloned project can bring links that lead anywhere. */
function writeCopies(folder: string): string | null {
  const files = { [SCHEMA]: `${JSON.stringify(taskFileSchema(), null, 2)}\n`, [TYPES]: pmTypes }
  try {
    if (!existsSync(folder)) mkdirSync(folder)
    if (!lstatSync(folder).isDirectory()) return null
    for (const [name, text] of Object.entries(files)) {
      rmSync(join(folder, name), { force: true })
      writeFileSync(join(folder, name), text, { flag: 'wx' })
    }
    return folder
  } catch {
    return null
  }
}
