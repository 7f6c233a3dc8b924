import { isRecord } from '../../../../shared/records.ts'
import { IN_QUOTES } from '../../../../shared/task/expressions/quotes.ts'
import { parseTemplate } from '../../../../shared/task/expressions/template-text.ts'
import { EXPRESSIONS } from '../../../../shared/task/masking.ts'

/** Finds the uses of a name in the texts and scripts of a form. */

export type Group = 'vars' | 'env' | 'draw' | 'step' | 'data'

/** A text of the form, and what it is with another name. */
export interface Use {
  holder: object
  key: string
  renamed: (to: string) => string
}

type Change = (text: string, key: string, to: string) => string

const SCRIPTS = new Set(['before', 'after', 'shared', 'code', 'modules'])
/** These have no templates. A script from a file is left alone, because other tasks may use it. */
const WITHOUT_USES = new Set(['text', 'content', 'base64', 'bodyBase64', 'descriptor', 'postman', 'children', 'usedAs'])
/** The fields that begin with a name without braces. */
const SUBJECTS = new Set(['subject', 'near'])
const SCOPES = {
  vars: 'collectionVariables',
  env: 'environment',
  step: 'environment',
  draw: 'iterationData',
  data: 'iterationData',
}
/** Their arguments are names of values. */
const TAKES_NAMES = /^\s*(?:raw|json|base64(?:url)?|(?:hmac-)?(?:md5|sha\d+)(?:-\w+)?)\s/

const QUOTE = String.raw`['"\x60]`
const IN_CALL = String.raw`${IN_QUOTES}|\x60(?:[^\x60\\]|\\[^])*\x60|[^()'"\x60]`
/** The arguments of a call, which may have further calls. */
const ARGUMENTS = String.raw`(?:${IN_CALL}|\((?:${IN_CALL}|\((?:${IN_CALL})*\))*\))*`

/** The texts in some parts of a form that a change would change. */
export function usesIn(
  parts: readonly object[],
  change: (text: string, key: string, isScript: boolean, to: string) => string,
): Use[] {
  const uses: Use[] = []
  function visit(holder: object, outer: string): void {
    for (const [field, value] of Object.entries(holder) as [string, unknown][]) {
      const isList = field === 'value' && /^(?:forEach|append)$/.test(String(Reflect.get(holder, 'kind')))
      const isModule = outer === 'modules' && typeof value === 'string'
      const key = isList ? 'subject' : Array.isArray(holder) || isModule ? outer : field
      if (WITHOUT_USES.has(key)) continue
      if (isRecord(value) || Array.isArray(value)) visit(value, key)
      if (typeof value !== 'string') continue
      const renamed = (to: string): string => change(value, key, SCRIPTS.has(key), to)
      if (renamed('\0') !== value) uses.push({ holder, key: field, renamed })
    }
  }
  for (const part of parts) visit(part, '')
  return uses
}

/** @param isOnlyOne nothing else has this name, so code that asks all scopes for it means this value. */
export function valueUses(parts: readonly object[], group: Group, name: string, isOnlyOne: boolean): Use[] {
  const [inText, inScript] = [textChange(group, name, isOnlyOne), scriptChange(group, name, isOnlyOne)]
  return usesIn(parts, (text, key, isScript, to) => (isScript ? inScript : inText)(text, key, to))
}

/** The name by which code knows a value, as a pattern whose match is the name itself. */
function nameInCode(group: Group, name: string, before: string, after: string): RegExp {
  const [start, end] = [group === 'draw' ? String.raw`draw\.` : '', group === 'data' ? String.raw`\.` : after]
  return new RegExp(`(?<=${before}${start})${RegExp.escape(name)}(?=${end})`, 'g')
}

function scriptChange(group: Group, name: string, isOnlyOne: boolean): Change {
  const dot = String.raw`\s*\??\.\s*`
  const scope = String.raw`\bpm${dot}(?:${SCOPES[group]}${isOnlyOne ? '|variables' : ''})${dot}`
  const older = SCOPES[group] === 'environment' ? String.raw`|\bpostman${dot}(?:get|set|clear)EnvironmentVariable` : ''
  const call = String.raw`(?:${scope}(?:get|has|hasOwn|set|unset)${older})\(\s*${QUOTE}`
  const all = String.raw`${scope}toObject\(\)`
  const asText = [
    nameInCode(group, name, call, String.raw`${QUOTE}\s*[,)]`),
    nameInCode(group, name, String.raw`${all}\[${QUOTE}`, String.raw`${QUOTE}\]`),
  ]
  // `toObject` has neither `users.id` nor `draw.NAME`.
  const hasProperty = SCOPES[group] !== 'iterationData' && !name.includes('-')
  const property = new RegExp(String.raw`(${all})\.${RegExp.escape(name)}(?![\p{L}\p{N}_$])`, 'gu')
  const filled = new RegExp(String.raw`(${scope}replaceIn\()(${ARGUMENTS})`, 'g')
  const inBraces = nameInCode(group, name, String.raw`\{\{(?:\s*(?:_|step)\.)?`, String.raw`\s*\}\}`)
  return (text, _, to) => {
    if (!text.includes(name)) return text
    const changed = asText
      .reduce((code, pattern) => code.replace(pattern, () => to), text)
      .replace(filled, (__, start: string, given: string) => start + given.replace(inBraces, () => to))
    const access = to.includes('-') ? `['${to}']` : `.${to}`
    return hasProperty ? changed.replace(property, (__, start: string) => start + access) : changed
  }
}

/** Whether a name means something else without `step.` before it. */
function isBuiltIn(name: string): boolean {
  const [first = ''] = name.split('.')
  return (
    /^(?:vars|env|draw|step|raw|json|body|path)$/.test(first) || (first === name && parseTemplate(`{{${name}}}`).ok)
  )
}

function textChange(group: Group, name: string, isOnlyOne: boolean): Change {
  // The field of a list has the number of an item in between: `items.0.id`.
  const path = name
    .split('.')
    .map((one) => RegExp.escape(one))
    .join(String.raw`(\.\d+)?\.`)
  const word = (start: string, end: string): RegExp =>
    new RegExp(String.raw`'[^']*'|"[^"]*"|(?<![^\s(])(${start})${path}(?=${end})`, 'g')
  const END = String.raw`[\s.)]|$`
  const whole = group === 'data' ? word('', String.raw`\.`) : word(String.raw`${group}\.`, END)
  // `{{token}}` is short for `{{step.token}}`, and `{{json users}}` is a whole row.
  const short = word('', group === 'data' ? String.raw`\s*$` : END)
  const ofPostman = nameInCode(group, name, String.raw`^\s*pm\s+['"]?`, String.raw`['"]?\s*$`)
  const replaced = (text: string, pattern: RegExp, to: string): string =>
    text.replace(pattern, (match, start: string | undefined, item: unknown) =>
      start === undefined ? match : start + (typeof item === 'string' ? to.replace('.', `${item}.`) : to),
    )

  function inBraces(inner: string, to: string): string {
    if (/^\s*pm\s/.test(inner)) return isOnlyOne ? inner.replace(ofPostman, () => to) : inner
    if (!TAKES_NAMES.test(inner) && /\s/.test(inner.trim())) return inner
    const hasShort = group === 'step' ? !isBuiltIn(name) : group === 'data' && /^\s*json\s/.test(inner)
    const changed = replaced(inner, whole, to)
    return hasShort && changed === inner
      ? replaced(inner, short, group === 'step' && isBuiltIn(to) ? `step.${to}` : to)
      : changed
  }

  return (text, key, to) => {
    if (group === 'draw' && key === 'asText' && text === `draw.${name}`) return `draw.${to}`
    if (
      text === name &&
      (group === 'data' ? key === 'nextRow' || key === 'rowOf' : group === 'step' && key === 'asText')
    )
      return to
    if (SUBJECTS.has(key) && !text.includes('{{')) return replaced(text, whole, to)
    return text.includes('{{') ? text.replace(EXPRESSIONS, (_, inner: string) => `{{${inBraces(inner, to)}}}`) : text
  }
}
