/**
 * Splits a sentence after its first clause, which is shown in bold. A Latin punctuation mark only counts before a
 * space, so that figures such as 99.7 stay whole; a full-width mark needs none.
 */
export function verdictParts(sentence: string): { lead: string; rest: string } {
  const match = /^(.*?(?:[:.;,](?=\s)|[：。；，]))(.*)$/s.exec(sentence)
  const [, lead = sentence, rest = ''] = match ?? []
  return rest.trim() === '' ? { lead: sentence, rest: '' } : { lead, rest }
}

/**
 * Splits a formatted value into number and unit, so that the unit can be shown smaller. For example, `≈ 6.1 ms` becomes
 * `≈ 6.1` and `ms`.
 */
export function figureParts(text: string): { number: string; unit: string } {
  const match = /^([<>]?(?:[≈≤] )?[\d.,–−+]+)\s*(.*)$/.exec(text)
  return match === null ? { number: text, unit: '' } : { number: match[1] ?? text, unit: match[2] ?? '' }
}
