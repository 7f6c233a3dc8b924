/**
 * Splits a formatted value into number and unit, so that the unit can be shown smaller. For example, `≈ 6.1 ms` becomes
 * `≈ 6.1` and `ms`.
 */
export function figureParts(text: string): { number: string; unit: string } {
  const match = /^([<>]?(?:[≈≤] )?[\d.,–−+]+)\s*(.*)$/.exec(text)
  return match === null ? { number: text, unit: '' } : { number: match[1] ?? text, unit: match[2] ?? '' }
}
