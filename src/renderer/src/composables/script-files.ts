import type { ScriptInput } from '../../../shared/contract/contract.ts'

/** A file as text, or in base64. */
export interface ScriptFile {
  name: string
  text?: string
  base64?: string
  /** Only the desktop app knows it. */
  path?: string | undefined
}

/** Combines several files into one script. The entry file is the one that no other file imports. */
export function scriptOf(files: readonly ScriptFile[], isScript: (file: ScriptFile) => boolean): ScriptInput['script'] {
  const scripts = files.filter(isScript)
  const isImported = ({ name }: ScriptFile): boolean =>
    scripts.some((other) => other.name !== name && new RegExp(`[/'"]${escaped(name)}['"]`).test(other.text ?? ''))
  const entry = scripts.find((file) => !isImported(file)) ?? scripts[0]
  return {
    file: entry?.name ?? '',
    modules: Object.fromEntries(files.flatMap(({ name, text }) => (text === undefined ? [] : [[name, text]]))),
    files: Object.fromEntries(files.flatMap(({ name, base64 }) => (base64 === undefined ? [] : [[name, base64]]))),
  }
}

/** Like {@link scriptOf}, with the path of the entry file if that is known. */
export function scriptInputOf(files: readonly ScriptFile[], isScript: (file: ScriptFile) => boolean): ScriptInput {
  const script = scriptOf(files, isScript)
  const path = files.find(({ name }) => name === script.file)?.path
  return path === undefined ? { script } : { script, path }
}

function escaped(name: string): string {
  return name.replace(/[^\w]/g, '\\$&')
}
