import { isRecord } from '../../records.ts'
import { mapCodeVariables, mapScripts, mapScriptTexts, scriptsIn, textOfCode, variableTextsIn } from '../code-parts.ts'
import { MASK, maskNamed, type IsVisible } from '../masking.ts'
import { isSecretValue, MASKED_LITERAL, secretLiterals, type SecretLiteral } from './code-secrets.ts'

/** Masks and restores the secrets in the code of steps. These functions take a whole task, also as a file writes it. */

/**
 * Masks the secret literals of scripts, and the secret entries of `code.variables`. All lines keep their numbers. If one
 * name has several values, each mask gets the start of a checksum, as in `•••#a`. So it keeps its value when it is moved.
 */
export function maskCode<T extends object>(task: T): T {
  const byName = valuesByName(task)
  const masked = mapLiterals(task, (one) => {
    if (isMasked(one)) return one.value
    const others = [...byName.get(one.name)!].filter(([value]) => value !== one.value).map(([, sum]) => sum)
    const own = checksum(one.value)
    let digits = 0
    while (digits < own.length && others.some((sum) => sum.startsWith(own.slice(0, digits)))) digits++
    return `${MASK}${digits === 0 ? '' : '#'}${own.slice(0, digits)}${'\n'.repeat(one.value.split('\n').length - 1)}`
  })
  return mapCodeVariables(masked, (value, { name }) => (isSecretValue(name, value) ? MASK : value))
}

/** For a masked task that others get: without checksums, and without the variables that are only likely to be secret. */
export function maskCodeForOthers<T extends object>(task: T, spares: IsVisible): T {
  return mapCodeVariables(
    mapLiterals(task, ({ value }) => value.replace(/#\w+/, '')),
    (value, { name }) => (typeof value === 'string' && value !== '' ? maskNamed(name, value, spares) : value),
  )
}

/** For a report. Like that of a k6 script, the text is long, and may contain secrets without a name. */
export function withoutScriptTexts<T extends object>(task: T): T {
  return mapScripts(task, (code) => (isRecord(code) ? { file: code['file'] } : MASK))
}

/** The paths of the scripts and variables that have a mask. */
export function masksOfCode(task: object): string[] {
  const hasMask = (text = ''): boolean =>
    text.includes(MASK) && (/(['"`])•••(?:#\w+)?\1/.test(text) || secretLiterals(text).some(isMasked))
  return [
    ...scriptsIn(task).filter(({ code }) => hasMask(textOfCode(code))),
    ...variableTextsIn(task).filter(({ text }) => text === MASK),
  ].map(({ path }) => path)
}

/** Replaces each mask by the stored value. A mask stays if it is not clear which value it stands for. */
export function unmaskedCode<T extends object>(given: T, stored: object): T {
  if (masksOfCode(given).length === 0) return given
  const [known, typed] = [valuesByName(stored), valuesByName(given)]
  const withLiterals = mapLiterals(given, ({ name, value: mask }) => {
    const match = MASKED_LITERAL.exec(mask)
    if (match === null) return mask
    const fitting = [...(known.get(name) ?? [])].flatMap(([value, sum]) =>
      sum.startsWith(match[1] ?? '') ? value : [],
    )
    // An editor still has the mask from before its user has added another value.
    return onlyOne(fitting) ?? onlyOne(fitting.filter((value) => typed.get(name)?.has(value) !== true)) ?? mask
  })
  const variables: { path: string; name: string; value: unknown }[] = []
  mapCodeVariables(stored, (value, at) => variables.push({ ...at, value }))
  return mapCodeVariables(withLiterals, (value, { path, name }) => {
    if (value !== MASK) return value
    const here = variables.filter((one) => one.path === path)
    const fitting = here.length > 0 ? here : variables.filter((one) => one.name === name)
    return onlyOne(fitting.map((one) => one.value)) ?? value
  })
}

function isMasked({ value }: SecretLiteral): boolean {
  return MASKED_LITERAL.test(value)
}

function mapLiterals<T extends object>(task: T, change: (literal: SecretLiteral) => string): T {
  return mapScriptTexts(task, (text) =>
    secretLiterals(text).reduceRight(
      (rest, one) => rest.slice(0, one.start) + change(one) + rest.slice(one.start + one.value.length),
      text,
    ),
  )
}

/** The values that are not masked, each with its checksum. */
function valuesByName(task: object): Map<string, Map<string, string>> {
  const literals = scriptsIn(task).flatMap(({ code }) => secretLiterals(textOfCode(code) ?? ''))
  const byName = new Map<string, Map<string, string>>()
  for (const { name, value } of literals.filter((one) => !isMasked(one)))
    byName.set(name, (byName.get(name) ?? new Map<string, string>()).set(value, checksum(value)))
  return byName
}

/** FNV-1a. */
function checksum(text: string): string {
  const sum = [...text].reduce((hash, one) => Math.imul(hash ^ one.codePointAt(0)!, 0x01000193), 0x811c9dc5)
  return (Math.imul(sum ^ (sum >>> 15), 0x85ebca6b) >>> 0).toString(16).padStart(8, '0')
}

function onlyOne<T>(values: readonly T[]): T | undefined {
  return new Set(values).size === 1 ? values[0] : undefined
}
