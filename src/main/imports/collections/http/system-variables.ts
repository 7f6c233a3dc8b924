/** The variables that begin with `$` and are new each time. */

export interface SystemValue {
  code: string
  /** The same in a task, if it has such a variable. */
  template?: string | undefined
  isTime?: boolean
}

export const MILLISECONDS: SystemValue = { code: 'Date.now()', template: '{{now}}', isTime: true }

const LETTERS: Readonly<Record<string, string>> = {
  alphabetic: 'a-zA-Z',
  alphanumeric: 'a-zA-Z0-9',
  hexadecimal: '0-9A-F',
}

/** Those that Postman has too. The longer names are from the Java Faker of JetBrains. */
const OF_POSTMAN: Readonly<Record<string, string>> = {
  $guid: '$guid',
  $uuid: '$guid',
  '$random.uuid': '$guid',
  $timestamp: '$timestamp',
  $isoTimestamp: '$isoTimestamp',
  '$random.email': '$randomEmail',
  '$random.bool.bool': '$randomBoolean',
  '$random.name.firstName': '$randomFirstName',
  '$random.name.lastName': '$randomLastName',
  '$random.name.fullName': '$randomFullName',
  '$random.name.name': '$randomFullName',
  '$random.name.username': '$randomUserName',
  '$random.address.city': '$randomCity',
  '$random.address.country': '$randomCountry',
  '$random.address.countryCode': '$randomCountryCode',
  '$random.address.streetAddress': '$randomStreetAddress',
  '$random.address.streetName': '$randomStreetName',
  '$random.color.name': '$randomColor',
  '$random.commerce.productName': '$randomProductName',
  '$random.company.name': '$randomCompanyName',
  '$random.internet.emailAddress': '$randomEmail',
  '$random.internet.password': '$randomPassword',
  '$random.internet.url': '$randomUrl',
  '$random.lorem.word': '$randomLoremWord',
  '$random.lorem.sentence': '$randomLoremSentence',
  '$random.lorem.paragraph': '$randomLoremParagraph',
  '$random.phoneNumber.phoneNumber': '$randomPhoneNumber',
}

const TIME =
  /^\$(timestamp|datetime|localDatetime)(?:\s+(rfc1123|iso8601|'.+'|".+"))?(?:\s+([-+]?\d+)\s+(ms|[yQMwdhms]))?$/i

/** The same variable in Postman's syntax, if there is one. */
export function postmanDynamic(written: string): string | undefined {
  const name = written.replace(/\(\)$/, '')
  return Object.hasOwn(OF_POSTMAN, name) ? `{{${OF_POSTMAN[name]}}}` : undefined
}

/** Null if the variable is unknown. */
export function systemValue(written: string): SystemValue | null {
  const same = postmanDynamic(written)
  if (same !== undefined)
    return { code: `pm.variables.replaceIn('${same}')`, template: same === '{{$guid}}' ? '{{uuid}}' : undefined }
  const [, kind, given = ''] = /^\$random(Int|\.\w+)(.*)$/.exec(written) ?? []
  if (kind === undefined) return timeValue(written)
  if (!/^[-\d\s.,()]*$/.test(given)) return null
  const numbers = (given.match(/-?\d+(?:\.\d+)?/g) ?? []).map(Number)
  const name = kind.replace('.', '')
  if (Object.hasOwn(LETTERS, name)) {
    const [length = 0, set] = [numbers[0], LETTERS[name]]
    if (numbers.length !== 1 || length <= 0) return null
    return { code: `dotHttp.letters(${length}, '${set}')`, template: `{{string ${length} ${set}}}` }
  }
  // No tool includes the upper limit.
  const [from = 0, to = 1000] = numbers
  if (numbers.length === 1 || numbers.length > 2 || from >= to) return null
  if (name === 'float') return { code: `Math.random() * ${to - from} + ${from}` }
  if (name !== 'Int' && name !== 'integer') return null
  const isIntegral = numbers.every(Number.isSafeInteger)
  return { code: `_.random(${from}, ${to - 1})`, template: isIntegral ? `{{int ${from} ${to - 1}}}` : undefined }
}

function timeValue(written: string): SystemValue | null {
  const [, name = '', format, amount, unit] = TIME.exec(written) ?? []
  const kind = name.toLowerCase()
  if (kind === '' || (kind === 'timestamp') !== (format === undefined)) return null
  const isLocal = kind === 'localdatetime'
  const now = `require('moment')${isLocal ? '().local()' : '.utc()'}`
  const time = amount === undefined ? now : `${now}.add(${Number(amount)}, '${unit}')`
  const offset = amount === undefined ? '' : `${Number(amount) < 0 ? '' : '+'}${Number(amount)}${unit} `
  const valueOf = (call: string, ofTask: string | null): SystemValue => {
    const isKnown = ofTask !== null && !isLocal && /^[dhms]?$/.test(unit ?? '')
    return { code: `${time}.${call}`, template: isKnown ? `{{date ${offset}${ofTask}}}` : undefined, isTime: true }
  }
  if (format === undefined) return valueOf('unix()', 's')
  if (format === 'iso8601') return valueOf(isLocal ? 'format()' : 'toISOString()', 'iso')
  const rfc1123 = `ddd, DD MMM YYYY HH:mm:ss ${isLocal ? 'ZZ' : '[GMT]'}`
  const pattern = format === 'rfc1123' ? rfc1123 : momentPattern(format.slice(1, -1))
  return valueOf(`format(${JSON.stringify(pattern)})`, taskPattern(pattern))
}

/** The pattern of moment.js for `{{date}}`; null if it has a field that a task lacks. */
function taskPattern(pattern: string): string | null {
  const fields = pattern.match(/\[[A-Z]+\]|(.)\1*/g) ?? []
  if (!fields.every((one) => /^(?:YYYY|YY|M{1,3}|DD?|ddd|HH|mm|ss|SSS|\[[A-Z]+\]|[-/.,: T])$/.test(one))) return null
  const converted = fields.map((one) => (one === 'ddd' ? 'EEE' : /^[YD]/.test(one) ? one.toLowerCase() : one))
  return `"${converted.join('').replace(/[[\]]/g, "'")}"`
}

const OF_DOT_NET: Readonly<Record<string, string>> = {
  yyyy: 'YYYY',
  yy: 'YY',
  dd: 'DD',
  d: 'D',
  fff: 'SSS',
  tt: 'A',
  zzz: 'Z',
  Z: '[Z]',
}

/** Visual Studio has the patterns of .NET, which alone write a year as `yy`. */
function momentPattern(pattern: string): string {
  if (!pattern.includes('yy')) return pattern
  return pattern.replace(/'([^']*)'|([a-zZ])\2*/g, (field, quoted?: string) =>
    quoted === undefined ? (OF_DOT_NET[field] ?? field) : `[${quoted}]`,
  )
}
