import { prepareForForeignCode } from '../../system/foreign-code.ts'

/** Prepares this thread to execute a k6 script. Throws AppError `cannot-start` if it has too many rights. */
export function prepareThread(readable: readonly string[] = []): void {
  prepareForForeignCode(readable)
  useLocaleOfK6()
}

/**
 * k6 has no locales: `toLocaleDateString()` always gives `02/03/2024`, and scripts send such texts to servers. This makes
 * the thread write the same, whatever the language of the machine. Calls that name a locale get that locale.
 */
function useLocaleOfK6(): void {
  const two = (value: number): string => String(value).padStart(2, '0')
  const day = (date: Date): string => `${two(date.getMonth() + 1)}/${two(date.getDate())}/${date.getFullYear()}`
  const time = (date: Date): string => [date.getHours(), date.getMinutes(), date.getSeconds()].map(two).join(':')
  replaceDefault(Date.prototype, 'toLocaleDateString', day)
  replaceDefault(Date.prototype, 'toLocaleTimeString', time)
  replaceDefault(Date.prototype, 'toLocaleString', (date: Date) => `${day(date)}, ${time(date)}`)
  replaceDefault(Number.prototype, 'toLocaleString', String)
}

/** Changes what a method returns for a valid value if it is called without arguments. */
function replaceDefault<T>(prototype: object, name: string, write: (value: T) => string): void {
  const original = Reflect.get(prototype, name) as (this: T, ...args: unknown[]) => string
  Reflect.set(prototype, name, function (this: T, ...args: unknown[]) {
    const isDefault = args.every((one) => one === undefined) && !Number.isNaN(Number(this))
    return isDefault ? write(this) : original.apply(this, args)
  })
}
