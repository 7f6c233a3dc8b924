/** `checkout` → `checkout 2` → `checkout 3`: the first free name. */
export function nextName(name: string, taken: readonly string[]): string {
  const base = name.replace(/ \d+$/, '')
  let number = 2
  while (taken.includes(`${base} ${number}`)) number++
  return `${base} ${number}`
}
