import { asText, fixedText, notPlain, stringOf, textOf, wholeOf, type Value } from './value.ts'

/** The calls and operators whose results a task has without code. */

type Rule = (target: Value, ...args: [Value, Value]) => Value

const LETTERS = 'abcdefghijklmnopqrstuvwxyz'
const DATE = 'Date|LocalDate|LocalDateTime|ZonedDateTime'
const RANDOM = 'Random|SecureRandom|ThreadLocalRandom|RandomUtils'

const same = (target: Value): Value => target
const argument = (text: string): string => text.replace(/[\\,]/g, '\\$&')
const called = (name: string, ...args: (string | number)[]): Value => ({
  type: 'String',
  text: `\${__${name}(${args.join()})}`,
})
const file = (text: string): Value => ({ type: 'File', text })
const moved = ({ type, days = 0 }: Value, by: number): Value => ({ type, days: days + by })

function formatted({ days = 0 }: Value, pattern: string): Value {
  const shift = `${days < 0 ? '-' : ''}P${Math.abs(days)}D`
  return days === 0 ? called('time', argument(pattern)) : called('timeShift', argument(pattern), '', shift, '', '')
}

function random(from: number, end: number): Value {
  return from < end ? { ...called('Random', from, end - 1), type: 'random', range: [from, end] } : notPlain()
}

function scaled({ type, range }: Value, factor: number, offset: number): Value {
  const [from, end] = [range![0] * factor + offset, range![1] * factor + offset]
  return type === 'random' ? random(from, end) : { type, range: [from, end] }
}

const truncated = ({ range }: Value): Value => (range![0] < 0 ? notPlain() : random(...range!))

/**
 * By `types names arguments`, with `|` between alternatives. `new` is a constructor, `(int)` a conversion, and `.name` a
 * field. A `fraction` comes from `Math.random()`; `floored`, it is still a double in Java.
 */
const RULES: Record<string, Rule> = {
  'props get|getProperty String': (_, name) => called('P', argument(stringOf(name))),
  'JMeterUtils getProperty String': (_, name) => called('P', argument(stringOf(name))),
  'System getenv String': (_, name) => called('env', argument(stringOf(name))),
  'UUID randomUUID': () => ({ ...called('UUID'), type: 'UUID' }),
  'String valueOf *': (_, value) => asText(value),
  'Integer|Long toString number|random|millis|seconds|pasted': (_, value) => asText(value),
  '* toString|(String)': asText,

  'System currentTimeMillis': () => ({ ...called('time'), type: 'millis' }),
  'Date|Instant getTime|toEpochMilli': ({ days }) => (days ? notPlain() : { ...called('time'), type: 'millis' }),
  'Instant getEpochSecond': () => ({ ...called('time', '/1000', ''), type: 'seconds' }),
  'millis intdiv number': (_, by) =>
    wholeOf(by) === 1000 ? { ...called('time', '/1000', ''), type: 'seconds' } : notPlain(),
  'millis / number': (_, by) => (wholeOf(by) === 1000 ? { type: 'exactSeconds' } : notPlain()),
  'exactSeconds|seconds (int)|(long)': () => ({ ...called('time', '/1000', ''), type: 'seconds' }),
  'millis (long)': same,
  'LocalDateTime|ZonedDateTime now': same,
  'LocalDate now': (now) => ({ ...formatted(now, 'yyyy-MM-dd'), ...now }),
  'Instant now': (now) => ({ ...formatted(now, "yyyy-MM-dd'T'HH:mm:ss.SSS'Z'"), ...now }),
  'Date|LocalDate +|plus number': (date, days) => moved(date, wholeOf(days)),
  'Date|LocalDate -|minus number': (date, days) => moved(date, -wholeOf(days)),
  [`${DATE} plusDays number`]: (date, days) => moved(date, wholeOf(days)),
  [`${DATE} minusDays number`]: (date, days) => moved(date, -wholeOf(days)),
  [`${DATE} format String`]: (date, pattern) => formatted(date, stringOf(pattern)),
  [`${DATE} format DateTimeFormatter`]: (date, { items }) => formatted(date, items?.[0] ?? notPlain()),
  'SimpleDateFormat format Date': ({ items }, date) => formatted(date, items?.[0] ?? notPlain()),
  'SimpleDateFormat|DateTimeFormatter new|ofPattern String': ({ type }, pattern) => ({
    type,
    items: [stringOf(pattern)],
  }),

  'Date|Random|SecureRandom|JsonSlurper|JsonSlurperClassic new': same,
  'ThreadLocalRandom current': same,
  [`${RANDOM} nextInt|nextLong number`]: (_, end) => random(0, wholeOf(end)),
  [`${RANDOM} nextInt|nextLong number,number`]: (_, from, end) => random(wholeOf(from), wholeOf(end)),
  'Math random': () => ({ type: 'fraction', range: [0, 1] }),
  'Math floor fraction': (_, { range }) => ({ type: 'floored', range: range! }),
  'fraction * number': (drawn, factor) => scaled(drawn, wholeOf(factor), 0),
  'number * fraction': (factor, drawn) => scaled(drawn, wholeOf(factor), 0),
  'random|fraction|floored + number': (drawn, offset) => scaled(drawn, 1, wholeOf(offset)),
  'random|fraction|floored - number': (drawn, offset) => scaled(drawn, 1, -wholeOf(offset)),
  'number + random|fraction|floored': (offset, drawn) => scaled(drawn, 1, wholeOf(offset)),
  'random|floored (int)|(long)': ({ range }) => random(...range!),
  'fraction (int)|(long)': truncated,
  'pasted (int)|(long)': same,
  'json (int)|(long)': same,
  'RandomStringUtils randomNumeric number': (_, length) => called('RandomString', wholeOf(length), '0123456789'),
  'RandomStringUtils randomAlphabetic number': (_, length) =>
    called('RandomString', wholeOf(length), LETTERS + LETTERS.toUpperCase()),
  'RandomStringUtils randomAlphanumeric number': (_, length) => called('RandomString', wholeOf(length)),

  'list (String[])|(List)|(ArrayList)': same,
  'list size|.size|.length': ({ items }) => ({ type: 'number', known: items!.length, text: String(items!.length) }),
  'list get|[] number': ({ items }, index) => fixedText(items![wholeOf(index)] ?? notPlain()),
  'list get|[] random': ({ items }, { range }) =>
    range![0] < 0 || range![1] > items!.length || items!.some((one) => one !== one.trim())
      ? notPlain()
      : called('chooseRandom', ...items!.slice(...range!).map(argument), ''),

  'ctx getPreviousResult': () => ({ type: 'prev' }),
  'prev|SampleResult getResponseDataAsString': () => ({ type: 'body' }),
  'prev|SampleResult getResponseCode': () => ({ type: 'status' }),
  'JsonSlurper|JsonSlurperClassic parseText body': () => ({ type: 'json', path: '$' }),
  'JSON parse body': () => ({ type: 'json', path: '$' }),
  'json [] number': ({ path }, index) =>
    wholeOf(index) < 0 ? notPlain() : { type: 'json', path: `${path}[${wholeOf(index)}]` },
  'json [] String': ({ path }, key) => ({
    type: 'json',
    path: /^\w+$/.test(stringOf(key)) ? `${path}.${stringOf(key)}` : `${path}[${JSON.stringify(key.known)}]`,
  }),

  // The paths of a task are relative to the folder of the plan. They are no constants: a part of one would be wrong.
  'FileServer getFileServer': same,
  'FileServer getBaseDir': () => ({ type: 'String', text: '.' }),
  'File .separator|.separatorChar': () => fixedText('/'),
  'System getProperty String': (_, { known }) => (known === 'file.separator' ? fixedText('/') : notPlain()),
  'File new String': (_, path) => file(textOf(path)),
  'File new String,String|File,String': (_, folder, name) => file(`${textOf(folder)}/${textOf(name)}`),
  'FileServer getResolvedFile String': (_, name) => file(`./${textOf(name)}`),
  'File getPath|getAbsolutePath|getCanonicalPath': asText,
  'File getParent': ({ text }) => (text === '.' ? { type: 'String', text: '..' } : notPlain()),
  'String replace String,String': (path, from, to) =>
    path.text === '.' && from.known === '\\' && to.known === '/' ? path : notPlain(),
}

const BY_SIGNATURE = new Map(
  Object.entries(RULES).flatMap(([key, rule]) => {
    const [types = [], names = [], lists = ['']] = key.split(' ').map((one) => one.split('|'))
    return types.flatMap((type) =>
      names.flatMap((name) => lists.map((list) => [`${type} ${name} ${list}`, rule] as const)),
    )
  }),
)

/** Undefined if no rule fits. */
export function byRule(target: Value, name: string, args: Value[] = []): Value | undefined {
  const list = args.map(({ type }) => type).join()
  const rule =
    BY_SIGNATURE.get(`${target.type} ${name} ${list}`) ??
    BY_SIGNATURE.get(args.length === 1 ? `${target.type} ${name} *` : `* ${name} ${list}`)
  return rule?.(target, ...(args as [Value, Value]))
}
