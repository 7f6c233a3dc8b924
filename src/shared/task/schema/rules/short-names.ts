import { isRecord, ofEach } from '../../../records.ts'
import { hasStepCode, type WithCode } from '../../code.ts'
import { namesSetBy, settableBy } from '../../code/code-mentions.ts'
import { fieldOwner } from '../../expressions/field-names.ts'
import { DRAWN, parseTemplate } from '../../expressions/template-text.ts'
import { EXPRESSIONS } from '../../masking.ts'
import { withSharedFields } from '../parts/scenario-schema.ts'

/**
 * `{{due}}` is short for `{{step.due}}`, if a step extracts that name, or the flow or code can set it. It is written out when
 * the task is read, so all other code knows only one form. The task need not be valid yet.
 */

type Fields = Record<string, unknown>

interface Names {
  /** Those that the task clearly gives a value. */
  given: ReadonlySet<unknown>
  /** Code computes the names that it sets. */
  isOpen: boolean
}

const OF_STEP = ['request', 'checks', 'extract', 'thinkTime', 'auth']
const OF_WORKLOAD = ['headers', 'auth', 'checks', 'flow']
/** Responses can have braces of their own, so here a name is not taken for one that code may set. */
const MAY_BE_TEXT = new Set(['checks', 'extract', 'expect', 'if', 'until', 'while'])
const NO_TEMPLATES = new Set(['code', 'transaction', 'bodyFile', 'file', 'proto'])
/** Their arguments are names of values. */
const TAKES_NAMES = /^(?:raw|json|base64(?:url)?|(?:hmac-)?(?:md5|sha\d+)(?:-\w+)?)(?=\s)/
const WORDS = /'[^']*'|"[^"]*"|\([^()]*\)|[^\s()]+/g
const NAME = /^[A-Za-z_][\w-]*(?:\.[\w-]+)*$/
const BUILT_IN = /^(?:int|pick|string|digits|raw|json|base64|pm|body|path)$/

export function withStepPrefixes(task: unknown): unknown {
  if (!isRecord(task)) return task
  const scenarios = isRecord(task['scenarios']) ? task['scenarios'] : null
  const ofScenario = (one: unknown): Names => namesOf(withSharedFields(task, isRecord(one) ? one : {}))
  const all = scenarios === null ? [namesOf(task)] : Object.values(scenarios).map(ofScenario)
  const names = { given: new Set(all.flatMap(({ given }) => [...given])), isOpen: all.some(({ isOpen }) => isOpen) }
  if (names.given.size === 0 && !names.isOpen) return task
  const groups = ['vars', 'env', 'step', DRAWN, ...Object.keys(isRecord(task['data']) ? task['data'] : {})]
  const changed = (workload: unknown, own: Names): unknown => {
    if (!isRecord(workload)) return workload
    const inFields = (holder: unknown, fields: readonly string[]): unknown =>
      isRecord(holder)
        ? ofEach(holder, (one, key) => (fields.includes(key) ? inValue(one, key, own, groups) : one))
        : holder
    const { steps } = workload
    // The canonical form repeats the first request.
    const fields = inFields(workload, [...OF_WORKLOAD, ...(steps === undefined ? [] : ['request'])]) as Fields
    return Array.isArray(steps) ? { ...fields, steps: steps.map((step) => inFields(step, OF_STEP)) } : fields
  }
  const whole = changed(task, names) as Fields
  return scenarios === null ? whole : { ...whole, scenarios: ofEach(scenarios, (one) => changed(one, ofScenario(one))) }
}

function namesOf(workload: Fields): Names {
  const steps = Array.isArray(workload['steps']) ? workload['steps'].filter(isRecord) : []
  const extracted = steps.flatMap(({ extract }) => (isRecord(extract) ? Object.keys(extract) : []))
  const coded = { code: workload['code'], flow: workload['flow'], steps } as unknown as WithCode
  const hasCode = steps.length > 0 && hasStepCode(coded)
  return {
    given: new Set([...extracted, ...setInFlow(workload['flow']), ...(hasCode ? namesSetBy(coded) : [])]),
    isOpen: hasCode && settableBy(coded)(''),
  }
}

function setInFlow(parts: unknown): unknown[] {
  if (!Array.isArray(parts)) return []
  return parts
    .filter(isRecord)
    .flatMap((part) =>
      [part['as'] ?? part['set'] ?? part['count'] ?? [], ...Object.values(part).flatMap(setInFlow)].flat(),
    )
}

/** @param groups the names before a dot that have their own meaning. */
function inValue(value: unknown, key: string, names: Names, groups: readonly string[], isOfUser = false): unknown {
  if (!isOfUser && NO_TEMPLATES.has(key)) return value
  const own = !isOfUser && MAY_BE_TEXT.has(key) ? { ...names, isOpen: false } : names
  if (Array.isArray(value)) return value.map((one) => inValue(one, '', own, groups))
  // Users choose the names of these fields.
  const hasOwnKeys = key === 'form' || key === 'headers' || key === 'extract'
  if (isRecord(value)) {
    const named = (name: string): unknown => (key === 'form' ? inValue(name, '', own, groups) : name)
    return Object.fromEntries(
      Object.entries(value).map(([name, one]) => [named(name), inValue(one, name, own, groups, hasOwnKeys)]),
    )
  }
  if (typeof value !== 'string' || !value.includes('{{')) return value
  return value.replace(EXPRESSIONS, (written, content: string, at: number) => {
    // A name in the host is more likely one of `vars` or `env`, which the message for it then suggests.
    const isInHost = key === 'url' && !isOfUser && !/[^/:]\/|\?/.test(value.slice(0, at))
    const isShort = (word: string): boolean =>
      NAME.test(word) &&
      !(word.includes('.') ? groups.includes(fieldOwner(word)) : parseTemplate(`{{${word}}}`).ok) &&
      (own.given.has(fieldOwner(word)) || (own.isOpen && !isInHost && !word.includes('.') && !BUILT_IN.test(word)))
    const text = content.trim()
    if (isShort(text)) return `{{step.${text}}}`
    const head = TAKES_NAMES.exec(text)?.[0]
    if (head === undefined) return written
    const isOwnWord = (word: string): boolean =>
      /^(?:hmac|md5|sha)/.test(head) ? word === 'body' || word === 'path' : head === 'json' && groups.includes(word)
    const rest = text
      .slice(head.length)
      .replace(WORDS, (word) => (isShort(word) && !isOwnWord(word) ? `step.${word}` : word))
    return head + rest === text ? written : `{{${head}${rest}}}`
  })
}
