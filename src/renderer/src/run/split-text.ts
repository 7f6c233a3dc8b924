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
 * Splits a formatted value into number and unit, for places that show the unit smaller: `6.12 ms` → `6.12`, `ms`; `≈
 * 6.1 ms` → `≈ 6.1`, `ms`.
 */
export function figureParts(text: string): { number: string; unit: string } {
  const match = /^([<>]?(?:[≈≤] )?[\d.,–−+]+)\s*(.*)$/.exec(text)
  return match === null ? { number: text, unit: '' } : { number: match[1] ?? text, unit: match[2] ?? '' }
}
