/**
 * k6's `group_duration` is the time of a group from start to end, with its pauses. Like a script, a task measures it only
 * for the thresholds that name it. Its groups are its transactions.
 */

export const GROUP_DURATION = 'group_duration'

const NAME = /^group_duration\{group:([^,]+)\}$/

/** @param path the names of a transaction and of those around it, the outermost first. */
export function groupDurationOf(path: readonly string[]): string {
  return `${GROUP_DURATION}{group:::${path.join('::')}}`
}

/** The path in a name such as `group_duration{group:::shop::checkout}`. Empty for any other name. */
export function groupPathIn(name = ''): string[] {
  return (NAME.exec(name)?.[1] ?? '').split('::').filter((part) => part !== '')
}

/** The step, transaction or scenario that is meant by the name in front of a threshold. */
export function partNamedBy(name: string | undefined): string | undefined {
  return groupPathIn(name).at(-1) ?? name
}
