/** One line of `stampede doctor`. */
export interface Check {
  name: string
  ok: boolean
  value: string
  /** Set if the check has passed, but something could be better. */
  warning?: boolean
  /** Set if nothing was tested. `ok` is true then, because nothing has failed. */
  skipped?: boolean
  /** What to do about a failure or a warning. */
  cure?: string
}

export function lineOf({ name, ok, value, warning = false, skipped = false, cure }: Check): string {
  const isWell = ok && !warning && !skipped
  const text = isWell || cure === undefined ? value : `${value}\n${cure}`
  return ` ${isWell ? '✓' : skipped ? '–' : ok ? '▲' : '✕'} ${name.padEnd(16)} ${text.replaceAll('\n', `\n${' '.repeat(20)}`)}`
}
