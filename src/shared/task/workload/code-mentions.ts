import { JMETER_ADAPTER } from '../code-modules.ts'
import { scriptsIn, textOfCode, variableTextsIn } from '../code-parts.ts'
import { hasStepCode, type WithCode } from '../code.ts'

/**
 * Tells from the text of code which variables it may use. The answers err towards "yes": code that computes a name may
 * use any, and so may a script whose text is stored apart.
 */

const QUOTED = /['"`]([^'"`\\\n$]{1,200})(?=['"`])|\{\{\s*(?:pm\s+["']?)?([^{}"']{1,200}?)["']?\s*\}\}/g
/** Postman's older globals, as in `data.user`, and Artillery's `context.vars.user` and `process.env.KEY`. */
const PROPERTY = /\b(?:data|environment|globals|vars|env)\??\.([\w$\xc0-\uffff]+)/g
const LITERAL = String.raw`\s*(?:'[^'\n]*'|"[^"\n]*"|\x60[^\x60$]*\x60)\s*`
const WITH_LITERAL = String.raw`\s*\.\s*(?:(?:set|unset|clear|replaceIn)\b|(?:get|has)\(${LITERAL}\))`
const ANY_COLUMN = new RegExp(
  String.raw`\b(?:iterationData|pm\s*\.\s*variables)\b(?!${WITH_LITERAL})|(?<![\w.])data\[|\.vars\b(?!\.\w)`,
)
const ANY_VARIABLE = new RegExp(
  String.raw`\bpm\s*\.\s*(?:environment|variables)\b(?!${WITH_LITERAL})|(?<![\w.])environment\[|getEnvironmentVariable\((?!${LITERAL}\))`,
)
const SETS_ANY = new RegExp(String.raw`\bset(?:\w*Variable)?\((?!${LITERAL},)`)
const SETS_NAMED = /\bset(?:\w*Variable)?\(\s*['"`]([^'"`$\n]+)['"`]\s*,/g

export interface Mentions {
  /** Names in quotes or braces. */
  names: ReadonlySet<string>
  /** Whether a name in addition to these may be read from a data file, or from the environment. */
  readsAnyColumn: boolean
  readsAnyVariable: boolean
}

/** What the scripts, the imported requests and the variables of a task and its scenarios may read. */
export function mentionsOf(task: WithCode): Mentions {
  if (!hasStepCode(task)) return { names: new Set(), readsAnyColumn: false, readsAnyVariable: false }
  const scripts = scriptTexts(task)
  const imported = [task, ...Object.values(task.scenarios ?? {})]
    .flatMap(({ steps = [] }) => steps.filter(({ postman }) => postman !== undefined))
    .map(({ before: _, after: __, ...step }) => JSON.stringify(step).replaceAll('\\"', "'"))
  // The value of one variable can name another.
  const values = variableTextsIn(task).map(({ text }) => text.replaceAll(`{{'{{'}}`, '{{'))
  const inBraces = [...imported, ...values].flatMap((text) => text.match(/\{\{[^{}]*\}\}/g) ?? [])
  const names = [...scripts, ...inBraces].flatMap((text = '') =>
    [...text.matchAll(QUOTED), ...text.matchAll(/\{\{([^{}]{1,200})\}\}/g), ...text.matchAll(PROPERTY)].map(
      ([, name, other]) => (name ?? other)!,
    ),
  )
  const has = (pattern: RegExp): boolean => scripts.some((text) => text === undefined || pattern.test(text))
  return { names: new Set(names), readsAnyColumn: has(ANY_COLUMN), readsAnyVariable: has(ANY_VARIABLE) }
}

/** Returns a test of whether code may give a value to `{{step.NAME}}`. */
export function settableBy(workload: WithCode): (name: string) => boolean {
  const scripts = scriptTexts(workload)
  if (hasJmeterVariables(workload) || scripts.some((text) => text === undefined || SETS_ANY.test(text)))
    return () => true
  const declared = Object.values(workload.code?.variables ?? {}).flatMap((scope) => Object.keys(scope))
  return (name) =>
    declared.includes(name) || scripts.some((text) => new RegExp(`(?<![\\w-])${name}(?!\\w)`).test(text!))
}

/** JMeter's `vars` can set a value of any name, and holds all values for as long as its user exists. */
export function hasJmeterVariables(workload: WithCode): boolean {
  return scriptTexts(workload).some((text = '') => text.includes(JMETER_ADAPTER))
}

/** The names in calls such as `pm.environment.set('token', …)`. */
export function namesSetBy(workload: WithCode): string[] {
  return scriptTexts(workload).flatMap((text = '') => [...text.matchAll(SETS_NAMED)].map(([, name]) => name!))
}

function scriptTexts(task: WithCode): (string | undefined)[] {
  return scriptsIn(task).map(({ code }) => textOfCode(code))
}
