import { shallowRef } from 'vue'
import { knownNames } from '../../../../shared/task/values/template-problems.ts'
import type { TaskSpec } from '../../../../shared/task/task.ts'
import { DRAWN } from '../../../../shared/task/expressions/template-text.ts'
import type { Environment } from '../../../../shared/environments/environment.ts'

/** An unfinished variable, such as `{{na`, before the caret. */
export interface OpenBraces {
  /** Offset of the braces in the text. */
  from: number
  typed: string
}

export interface Offer {
  /** The text between the braces. */
  name: string
  /** Where the value comes from. `made`: generated for each iteration. */
  source: 'data' | 'vars' | 'env' | 'step' | 'code' | 'made'
}

/** The variables of code. An imported Postman request writes them as `{{pm NAME}}`, other steps as `{{step.NAME}}`. */
export interface CodeNames {
  names: readonly string[]
  isPostman: boolean
}

/** Finds the variables that the selected step can use. The variable menu sets it, and code editors read it. */
export const currentOffers = shallowRef<(typed: string) => Offer[]>(() => [])

/** So many suggestions fit into a menu without scrolling. */
export const MAX_OFFERS = 8

const GENERATED = [
  'seq',
  'uuid',
  'int 1 100',
  'now',
  'now iso',
  'pick red green',
  'string 8',
  'digits 6',
  'date +1d yyyy-MM-dd',
  'words 500',
  'words 500 shared',
]

const POSTMAN_GENERATED = ['$guid', '$timestamp', '$isoTimestamp', '$randomInt']

/** Returns the unfinished variable at the caret, or null. */
export function openBraces(text: string, caret: number): OpenBraces | null {
  const match = /\{\{\s*(pm [\w$.-]*|[\w.-]*)$/.exec(text.slice(0, caret))
  return match === null ? null : { from: match.index, typed: match[1] ?? '' }
}

/** Adds the variables of the environments as `vars`, and their secrets as `env`. */
export function withEnvironmentNames<T extends Pick<TaskSpec, 'vars' | 'env'>>(
  task: T,
  environments: readonly Environment[],
): T {
  const vars = environments.flatMap(({ variables = {} }) => Object.entries(variables))
  const env = environments.flatMap(({ secrets = [] }) => secrets.map((name) => [name, ''] as const))
  return {
    ...task,
    vars: { ...task.vars, ...Object.fromEntries(vars) },
    env: { ...task.env, ...Object.fromEntries(env) },
  }
}

/** Returns all variables that contain the typed text, those that start with it first. */
export function offersOf(
  task: Pick<TaskSpec, 'vars' | 'env' | 'draw' | 'data'>,
  extracted: readonly string[],
  typed: string,
  ofCode: CodeNames = { names: [], isPostman: false },
): Offer[] {
  const { vars, env, data } = knownNames(task)
  const all: Offer[] = [
    ...extracted.map((name) => ({ name: `step.${name}`, source: 'step' as const })),
    ...codeOffers(ofCode, extracted),
    ...Object.entries(data).flatMap(([name, columns]) =>
      (columns ?? []).map((column) => ({
        name: `${name}.${column}`,
        source: name === DRAWN ? ('made' as const) : ('data' as const),
      })),
    ),
    ...vars.map((name) => ({ name: `vars.${name}`, source: 'vars' as const })),
    ...(env ?? []).map((name) => ({ name: `env.${name}`, source: 'env' as const })),
    ...GENERATED.map((name) => ({ name, source: 'made' as const })),
  ]
  const wanted = typed.toLowerCase()
  const found = all.filter(({ name }) => name.toLowerCase().includes(wanted))
  return found.sort(
    (a, b) => Number(b.name.toLowerCase().startsWith(wanted)) - Number(a.name.toLowerCase().startsWith(wanted)),
  )
}

function codeOffers({ names, isPostman }: CodeNames, extracted: readonly string[]): Offer[] {
  const written = isPostman
    ? [...new Set([...names, ...extracted]), ...POSTMAN_GENERATED].map(
        (name) => `pm ${/^[\w$.-]+$/.test(name) ? name : `"${name}"`}`,
      )
    : names.filter((name) => /^[A-Za-z_][\w-]*$/.test(name) && !extracted.includes(name)).map((name) => `step.${name}`)
  return written.map((name) => ({ name, source: 'code' }))
}

/** Inserts the variable and returns the new position of the caret. Existing closing braces are not doubled. */
export function withVariable(
  text: string,
  caret: number,
  { from }: OpenBraces,
  name: string,
): { text: string; caret: number } {
  const before = `${text.slice(0, from)}{{${name}}}`
  const after = text.slice(caret).replace(/^\s*\}\}/, '')
  return { text: before + after, caret: before.length }
}

/** Returns where a character of a text field is in the window, in px: its left edge and the bottom of its line. */
export function caretPoint(
  field: HTMLInputElement | HTMLTextAreaElement,
  index: number,
): { left: number; top: number } {
  const box = field.getBoundingClientRect()
  const style = getComputedStyle(field)
  const before = field.value.slice(0, index).split('\n')
  const x = widthOf(before.at(-1) ?? '', style) + parseFloat(style.paddingLeft) - field.scrollLeft
  const left = Math.max(box.left, Math.min(box.left + x, box.right - 40))
  if (field instanceof HTMLInputElement) return { left, top: box.bottom + 4 }
  const y = parseFloat(style.paddingTop) + before.length * parseFloat(style.lineHeight) - field.scrollTop
  return { left, top: Math.min(box.top + y + 2, box.bottom) }
}

let canvas: CanvasRenderingContext2D | null = null

/** Returns the width of a text in the font of a field, px. */
function widthOf(text: string, { font }: CSSStyleDeclaration): number {
  canvas ??= document.createElement('canvas').getContext('2d')
  if (canvas === null) return 0
  canvas.font = font
  return canvas.measureText(text).width
}
