import { isSecretParameter } from '../../../shared/task/secret-names.ts'
import { escaped } from '../../imports/common/extractions.ts'
import { list, member, record, text } from '../../imports/common/foreign.ts'
import type { TypedValues } from './typed-values.ts'

/** Replaces what the user has entered by `…`. Names and checks are not masked, and must fit every user. */
export type HideEntered = (text: string) => string

/** Shorter texts are part of other words by chance, so they only count as whole words. */
const MIN_WITHIN_WORD = 6

export function enteredHider(document: unknown, { user, password, texts }: TypedValues): HideEntered {
  const secrets = patternsOf([password?.value ?? '', ...typedSecrets(document)], 'gi')
  const others = patternsOf([user?.value ?? '', ...texts.map(({ value }) => value)], 'g')
  return (written) => [...secrets, ...others].reduce((rest, pattern) => rest.replace(pattern, '…'), written)
}

/** Also passwords that were mistyped or changed. Each keystroke is recorded, so unfinished texts are left out. */
function typedSecrets(document: unknown): string[] {
  const inputs = list(member(record(document)['log'], '_typed'))
    .map(record)
    .filter(({ type, name }) => type === 'password' || isSecretParameter(text(name) ?? ''))
  return [...Map.groupBy(inputs, ({ field }) => field).values()].flatMap((ofField) =>
    ofField.map(({ value }) => text(value) ?? '').filter((value, i, all) => all[i + 1]?.startsWith(value) !== true),
  )
}

/** Longer lines fit in no name or check. */
const MAX_LINE = 1000

function patternsOf(values: readonly string[], flags: string): RegExp[] {
  return [...new Set(values.flatMap((value) => value.split('\n')).map((line) => line.trim()))]
    .filter((line) => line !== '' && line.length <= MAX_LINE)
    .toSorted((one, other) => other.length - one.length)
    .map((line) => {
      const pattern = line.split(/\s+/).map(escaped).join('\\s+')
      return new RegExp(line.length < MIN_WITHIN_WORD ? `(?<![A-Za-z\\d])${pattern}(?![A-Za-z\\d])` : pattern, flags)
    })
}
