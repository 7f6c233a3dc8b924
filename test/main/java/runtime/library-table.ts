import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { compileFunction } from 'node:vm'
import { JavaError, Unsupported } from '../../../../src/main/java/runtime/errors.ts'
import { RUNTIME } from '../../../../src/main/java/runtime/library.ts'
import { javaText } from '../../../../src/main/java/runtime/text.ts'
import { translate } from '../../../../src/main/java/translate.ts'

export interface Row {
  section: string
  language: 'groovy' | 'beanshell' | 'jexl'
  text: string
  /** The value as text, `throws CLASS` or `unsupported`. */
  expected: string
}

export const oneLine = (text: string): string =>
  text.replace(/[\0-\x1f]/g, (control) => JSON.stringify(control).slice(1, -1))

/** A section begins with `# language: title` and its imports. Each other line is `script ⟹ expected`. */
export const ROWS: Row[] = readFileSync(join(import.meta.dirname, 'library-table.txt'), 'utf8')
  .split(/^# /m)
  .flatMap((part) => {
    const [section = '', ...lines] = part.trim().split(/\r?\n/)
    const imports = lines[0]?.startsWith('import ') ? `${lines.shift()}\n` : ''
    return lines.map((line) => {
      const [script = '', expected = ''] = line.split(' ⟹ ')
      return { section, language: section.split(':')[0] as Row['language'], text: imports + script, expected }
    })
  })

export function evaluate(text: string, language: Row['language'] = 'groovy'): unknown {
  const translated = translate([text], { language, as: 'expression', globals: {} })
  if (!translated.ok) throw new Error(`Not translated: ${translated.unknown}`)
  const { code, imports } = translated
  return compileFunction(`'use strict'; return (${code})`, imports)(...imports.map((name) => RUNTIME[name]))
}

export function outcomeOf({ text, language }: Row): string {
  try {
    return oneLine(javaText(evaluate(text, language)))
  } catch (error) {
    if (error instanceof JavaError) return `throws ${error.javaClass}`
    return error instanceof Unsupported ? 'unsupported' : String(error)
  }
}
