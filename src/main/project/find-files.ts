import { readdir } from 'node:fs/promises'
import { join, posix, relative } from 'node:path'
import { isForeignPlan } from '../../shared/imports/foreign-plan.ts'
import { isScriptName } from '../../shared/imports/k6-script.ts'
import { isReallyWithin } from '../system/real-paths.ts'
import { isForeignFolder } from './file-ids.ts'
import { readInside, statOf } from './folder-files.ts'
import { topOfJson } from '../../shared/json-text.ts'

/** The files whose names allow a task. Links are not followed. */
export async function candidatesIn(root: string, folder = ''): Promise<string[]> {
  const found: string[][] = []
  for (const entry of await readdir(join(root, folder), { withFileTypes: true }).catch(() => [])) {
    if (isForeignFolder(entry.name)) continue
    const path = folder === '' ? entry.name : `${folder}/${entry.name}`
    if (entry.isDirectory()) found.push(await candidatesIn(root, path))
    else if (entry.isFile() && (/\.(?:ya?ml|json)$/i.test(path) || isScriptName(path))) found.push([path])
  }
  return found.flat()
}

/** Decides without parsing YAML, so that a task with a syntax error is recognized too. */
export function looksLikeTask(path: string, text: string): boolean {
  if (isScriptName(path)) return looksLikeTest(text)
  const fields = topFields(text)
  const has = (...names: string[]): boolean => names.some((name) => fields.includes(name))
  if (has('schema')) return /schema['"]?\s*:\s*['"]?stampede\.(\w+)/.exec(text)?.[1] === 'task'
  const isTask =
    (has('load') && has('request', 'steps', 'script')) ||
    (has('scenarios') && /\bload['"]?\s*:/.test(text)) ||
    (has('script') && /\bscript['"]?\s*:\s*['"]?\S+\.[cm]?[jt]s\b/.test(text))
  return isTask && !isForeignPlan(text)
}

function topFields(text: string): string[] {
  if (!/^\s*\{/.test(text)) return text.match(/^\w+(?=[ \t]*:)/gm) ?? []
  const fields = topOfJson(text)
  return fields === null ? (text.match(/\b\w+(?="?\s*:)/g) ?? []) : Object.keys(fields)
}

/** A k6 script that can be run, unlike its helper modules and the other code of a repository. */
function looksLikeTest(text: string): boolean {
  const usesK6 = /(?:from|import|require\()\s*['"]k6(?:\/[^'"]*)?['"]/.test(text)
  const hasDefault = /\bexport\s+default\b|\bas\s+default\b|\bexports\.default\b|\bexport\s*\{\s*default\b/.test(text)
  const hasOptions = /\bexport\s+(?:const|let|var)\s+options\b|\bexports\.options\b/.test(text)
  const hasScenarios = /\bscenarios\b/.test(text) && /\bexport\s+(?:async\b|function\b|\{|\*)/.test(text)
  return hasDefault ? usesK6 || hasOptions : hasOptions && (usesK6 || hasScenarios)
}

const NAMED_FILE = /\b(?:from|import|require\(|open\()\s*['"`]([^'"`\n:]+\.\w+)['"`]/g

/**
 * The files of the folder that modules import or open by a literal path, also through other modules. Executes nothing.
 * @param modules source texts by path.
 * @param outer a folder around the root, whose files count too.
 */
export function filesNamedBy(root: string, modules: Record<string, string>, outer: string = root): string[] {
  const texts = new Map(Object.entries(modules))
  for (const [module, text] of texts)
    for (const [, name] of text.matchAll(NAMED_FILE)) {
      const path = posix.join(posix.dirname(module), name!)
      if (texts.has(path) || !isReallyWithin(join(root, path), outer) || !statOf(join(root, path))?.isFile()) continue
      texts.set(path, isScriptName(path) ? String(readInside(outer, relative(outer, join(root, path)))) : '')
    }
  return [...texts.keys()].filter((path) => !Object.hasOwn(modules, path))
}
