/** Returns an unused name: `list`, or else `list 2`, `list 3` and so on. */
export function freeName(wanted: string, taken: readonly string[]): string {
  const used = new Set(taken.map((name) => name.toLowerCase()))
  const base = wanted.replace(/ \d+$/, '')
  let name = wanted
  for (let n = 2; used.has(name.toLowerCase()); n++) name = `${base} ${String(n)}`
  return name
}
