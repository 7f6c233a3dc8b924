import { msg } from '../../../shared/messages/en/imports.ts'
import type { Imported } from '../../../shared/contract/contract.ts'
import { mapStrings } from '../../../shared/records.ts'
import { literally, parseTemplate } from '../../../shared/task/expressions/template-text.ts'
import { EXPRESSIONS } from '../../../shared/task/masking.ts'
import { defaultTaskSpec, requireTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { AuthSpec, RequestSpec, TransportSpec } from '../../../shared/task/task.ts'
import { taskOfCopied, type Around, type CopiedRequest } from '../common/assemble.ts'
import { NamedFiles } from '../common/bodies.ts'
import { moveRequest, percentEncoded } from '../common/foreign.ts'
import { ImportHeaders } from '../common/headers.ts'
import { gapOfMethod, ImportNotes, refusal, shorten, type Found, type ImportOptions } from '../common/notes.ts'
import { curlAwsAuth } from './aws.ts'
import { curlBody, defaultContentType, sentAs, urlEncoded, type CurlBody } from './body.ts'
import { commandsOf, EXAMPLE, type Command } from './commands.ts'
import { readCurlLine, skipReason, type CurlFlag, type CurlLine } from './flags.ts'
import { chooseRoute, readTransportFlag, withProxyUser } from './transport.ts'
import type { WordList } from './word-list.ts'

/** The encodings that curl requests with --compressed. */
const COMPRESSED = 'deflate, gzip, br, zstd'

/**
 * Converts a pasted curl command to a task that sends what curl would send. Everything that cannot be converted is
 * reported. The command is never executed. Throws AppError `bad-input`, with the position if a quote is not closed.
 */
export function parseCurl(text: string, options: ImportOptions = {}): Pick<Imported, 'spec' | 'taken' | 'skipped'> {
  const { spec, notes } = readCurl(text, options)
  return { spec, taken: notes.taken, skipped: notes.skipped }
}

/** Several commands become steps, as when a browser copies all requests of a page. */
export function readCurl(text: string, options: ImportOptions): Found {
  const notes = new ImportNotes()
  const files = new NamedFiles(options.readFile, notes)
  const requests = commandsOf(text).flatMap((command) => {
    const parts = readCurlLine(command.words)
    return parts.map((one) => ({ ...requestOf(one, command, files, notes), stops: stopsAfter(one, parts, command) }))
  })
  const transport = Object.assign({}, ...requests.map((one) => one.transport)) as Partial<TransportSpec>
  const urls = requests.map(({ request }) => request.url)
  chooseRoute(transport, urls, notes)
  const env = envOf(requests, notes)
  const [first, ...more] = requests
  if (first !== undefined && more.length === 0) {
    const { request, auth, taken } = first
    notes.taken.unshift(...taken)
    return {
      spec: requireTaskSpec({
        load: defaultTaskSpec('').load,
        request: moveRequest(request, options.server),
        transport,
        ...env,
        ...(auth === null ? {} : { auth }),
      }),
      notes,
    }
  }
  return taskOfCopied(
    requests.map((one) =>
      transport.follow === true && one.transport.follow !== true ? { ...one, follow: false } : one,
    ),
    // Each command has its own cookies, because curl does not pass them on to the next one.
    { transport, ...env, cookies: false },
    options,
    notes,
  )
}

/**
 * Whether an error status prevents the next request.
 * @param parts the requests of the command, separated by `--next`.
 */
function stopsAfter(part: CurlLine, parts: readonly CurlLine[], command: Command): boolean {
  const has = ({ flags }: CurlLine, ...names: string[]): boolean => flags.some(({ name }) => names.includes(name))
  // Without these flags, curl succeeds with any status.
  if (!has(part, 'fail', 'fail-with-body')) return false
  return part === parts.at(-1) ? command.stopsOnError : parts.some((one) => has(one, 'fail-early'))
}

interface CurlRequest extends CopiedRequest {
  transport: Partial<TransportSpec>
  taken: Imported['taken']
}

function requestOf(
  { flags: given, urls, incomplete }: CurlLine,
  line: WordList,
  files: NamedFiles,
  notes: ImportNotes,
): CurlRequest {
  const flags = given.map((flag) => withVariables(flag, line))
  if (incomplete !== null) throw refusal(msg('curl.valueMissing', { flag: incomplete.written }), msg('curl.copyAgain'))
  const headers = new ImportHeaders(notes)
  const transport: Partial<TransportSpec> = {}
  for (const flag of flags)
    if (
      !readTransportFlag(flag, transport, notes) &&
      !readHeaderFlag(flag, headers, files, notes) &&
      !isRequestFlag(flag)
    )
      // Such a flag is another one, whose value has the variables of curl.
      notes.skip(
        { what: flag.written, gap: flag.written.startsWith('--expand-') ? 'write' : undefined },
        skipReason(flag),
      )
  for (const { value } of flags.filter(({ name }) => name === 'proxy-user')) withProxyUser(transport, value)
  const written = urlOf([...urls.map((word) => word.text), ...valuesOf(flags, 'url')])
  const { url: target, auth } = authorized(written, flags, headers, notes)
  const body = curlBody(flags, headers, files)
  const inQuery = body.kind === 'data' && flags.some(({ name }) => name === 'get')
  if (body.kind === 'data' && !inQuery) headers.addDefault('Content-Type', defaultContentType(flags))
  const query = [
    ...flags.filter(({ name }) => name === 'url-query').map((flag) => urlEncoded(flag, files)),
    ...(inQuery && body.content !== null ? [body.content.toString()] : []),
  ]
  const sent = inQuery ? null : body.content
  const type = headers.get('content-type')
  const content = sentAs(sent, body, headers)
  const request = {
    method: methodOf(flags, body, sent, notes),
    url: withQuery(withFileName(target, flags), query),
    headers: headers.toRecord(),
    ...content,
  }
  noteRest(line, flags, { url: target, method: request.method }, notes)
  return {
    ...mapStrings({ request, auth }, withLiteralBraces),
    transport,
    taken: takenOf(request, headers, type, sent),
  }
}

const BRACES = new RegExp(String.raw`${EXPRESSIONS.source}|\{\{`, 'g')

/** Braces that are no variable, such as those of a template for the server, are sent as curl sends them. */
function withLiteralBraces(text: string): string {
  return text.replace(BRACES, (one) =>
    parseTemplate(one, { vars: [], env: null, data: {} }).ok ? one : literally(one),
  )
}

/** A variable of the shell becomes one of `env` in a header, where neither escapes its value. */
function withVariables(flag: CurlFlag, { expansions }: WordList): CurlFlag {
  if (flag.name !== 'header' && flag.name !== 'oauth2-bearer') return flag
  const known = new Set(expansions)
  const start = flag.name === 'header' ? flag.value.indexOf(':') : 0
  if (start === -1) return flag
  const value = flag.value
    .slice(start)
    .replace(/\$([A-Za-z_]\w*)|\$\{([A-Za-z_]\w*)\}/g, (written, name?: string, inBraces?: string) =>
      known.has(written) ? `{{env.${name ?? inBraces}}}` : written,
    )
  return { ...flag, value: flag.value.slice(0, start) + value }
}

/** Declares the variables of `env` that the commands use. A run takes their values from its environment. */
function envOf(requests: readonly CurlRequest[], notes: ImportNotes): Pick<Around, 'env'> {
  const used = JSON.stringify(requests.map(({ request, auth }) => [request, auth])).match(/(?<=\{\{(?:\w+ )?env\.)\w+/g)
  if (used === null) return {}
  for (const name of used) notes.skip(`{{env.${name}}}`, 'no-property', { name })
  return { env: Object.fromEntries(used.map((name) => [name, ''])) }
}

/** Reads a flag that sets a header, and returns whether it did. */
function readHeaderFlag(flag: CurlFlag, headers: ImportHeaders, files: NamedFiles, notes: ImportNotes): boolean {
  switch (flag.name) {
    case 'header':
      for (const one of flag.value.startsWith('@')
        ? linesOf(files.read(flag.value.slice(1), flag.written))
        : [flag.value])
        headers.addLine(one)
      return true
    case 'compressed':
      headers.addDefault('Accept-Encoding', COMPRESSED)
      return true
    case 'user-agent':
      if (flag.value !== '') headers.replace('User-Agent', flag.value)
      return true
    case 'referer':
      if (flag.value.replace(/;auto$/, '') !== '') headers.replace('Referer', flag.value.replace(/;auto$/, ''))
      return true
    case 'range':
      headers.replace('Range', `bytes=${flag.value}`)
      return true
    case 'oauth2-bearer':
      headers.replace('Authorization', `Bearer ${flag.value}`)
      return true
    case 'cookie':
      // An empty value only switches on the cookie engine of curl; a run has it anyway.
      if (flag.value === '') return true
      if (!flag.value.includes('=')) notes.skip(`${flag.written} ${flag.value}`, 'file')
      else headers.add('Cookie', flag.value)
      return true
    default:
      return false
  }
}

/** Flags that are read together elsewhere in this file. */
function isRequestFlag({ name }: CurlFlag): boolean {
  return [
    'request',
    'head',
    'get',
    'url',
    'url-query',
    'user',
    'aws-sigv4',
    'digest',
    'ntlm',
    'proxy-user',
    'data',
    'data-ascii',
    'data-binary',
    'data-raw',
    'data-urlencode',
    'json',
    'form',
    'form-string',
    'upload-file',
  ].includes(name)
}

/** The URL of the command. Without a scheme, curl uses http. */
function urlOf(urls: readonly string[]): string {
  if (urls.length > 1)
    throw refusal(msg('curl.severalUrls', { count: urls.length, urls: shorten(urls.join(' ')) }), msg('curl.oneUrl'))
  const [url] = urls
  if (url === undefined || url.trim() === '') throw refusal(msg('curl.urlMissing'), EXAMPLE)
  return /^[a-z][a-z0-9+.-]*:\/\//i.test(url) ? url : `http://${url}`
}

/** Moves credentials from the URL or from -u to the authentication settings of the task. */
function authorized(
  url: string,
  flags: readonly CurlFlag[],
  headers: ImportHeaders,
  notes: ImportNotes,
): { url: string; auth: AuthSpec | null } {
  const inUrl = /^([a-z][a-z0-9+.-]*:\/\/)([^/?#]*)@/i.exec(url)
  const given = flags.findLast(({ name }) => name === 'user')
  const user = given?.value ?? decoded(inUrl?.[2])
  if (given !== undefined && !given.value.includes(':')) notes.skip(`${given.written} ${given.value}`, 'password')
  const bare = inUrl === null ? url : `${inUrl[1] ?? ''}${url.slice(inUrl[0].length)}`
  const signing = flags.findLast(({ name }) => name === 'aws-sigv4')
  const challenges = flags.filter(({ name }) => name === 'digest' || name === 'ntlm')
  // With `--ntlm -u :`, curl logs in as the user of Windows.
  if (user === undefined || (user === ':' && challenges.length > 0)) {
    for (const { written } of [...challenges, signing ?? []].flat()) notes.skip(written, 'auth-value')
    return { url: bare, auth: null }
  }
  if (headers.has('authorization')) {
    notes.skip(given?.written ?? 'user:password@', 'overridden')
    return { url: bare, auth: null }
  }
  const [, username = '', password = ''] = /^([^:]*):?([^]*)$/.exec(user) ?? []
  if (signing !== undefined)
    return { url: bare, auth: curlAwsAuth(signing, bare, [username, password], headers, notes) }
  const type = challenges.at(-1)?.name as 'digest' | 'ntlm' | undefined
  if (type !== undefined) {
    // With both, curl lets the server choose.
    for (const { name, written } of challenges) if (name !== type) notes.skip(written, 'second-auth')
    notes.take('auth-kind', { kind: type })
    // curl also accepts a slash after the domain.
    const name = type === 'ntlm' && !username.includes('\\') ? username.replace('/', '\\') : username
    return { url: bare, auth: { type, username: name, password } }
  }
  notes.take('auth')
  return { url: bare, auth: { type: 'basic', username, password } }
}

function decoded(text: string | undefined): string | undefined {
  return text?.replace(/(?:%[0-9a-f]{2})+/gi, (bytes) => Buffer.from(bytes.replaceAll('%', ''), 'hex').toString('utf8'))
}

function linesOf(bytes: Buffer | null): string[] {
  return (bytes?.toString('utf8') ?? '').split(/\r?\n/).filter((line) => line.trim() !== '')
}

/** An upload to a URL that ends in a folder gets the name of the file. */
function withFileName(url: string, flags: readonly CurlFlag[]): string {
  const upload = flags.findLast(({ name }) => name === 'upload-file')
  const [, path = '', rest = ''] = /^([^?#]*)([^]*)$/.exec(url) ?? []
  return upload === undefined || !/^[^:]+:\/\/[^/]+$|\/$/.test(path)
    ? url
    : `${path.replace(/\/$/, '')}/${percentEncoded(upload.value.replace(/^.*[\\/]/s, ''))}${rest}`
}

function methodOf(
  flags: readonly CurlFlag[],
  { kind }: CurlBody,
  sent: CurlBody['content'],
  notes: ImportNotes,
): string {
  const asked = valuesOf(flags, 'request')
  for (const method of asked.slice(0, -1)) if (method !== asked.at(-1)) notes.skip(`-X ${method}`, 'overridden')
  return (
    asked.at(-1) ??
    (flags.some(({ name }) => name === 'head') ? 'HEAD' : sent === null ? 'GET' : kind === 'upload' ? 'PUT' : 'POST')
  )
}

function withQuery(url: string, query: readonly string[]): string {
  if (query.length === 0) return url
  const [, base = '', fragment = ''] = /^([^#]*)([^]*)$/.exec(url) ?? []
  return `${base}${base.includes('?') ? '&' : '?'}${query.join('&')}${fragment}`
}

function noteRest(
  line: WordList,
  flags: readonly CurlFlag[],
  { url, method }: Pick<RequestSpec, 'url' | 'method'>,
  notes: ImportNotes,
): void {
  if (/\{[^{}]{0,200},[^{}]{0,200}\}|\[\w+-\w+(?::\d+)?\]/.test(url) && !flags.some(({ name }) => name === 'globoff'))
    notes.skip({ what: url.replace(/\?[^{[]*$/s, ''), gap: gapOfMethod(method) }, 'glob')
  const used = [url, ...flags.map(({ value }) => value)]
  for (const expansion of line.expansions)
    if (used.some((text) => text.includes(expansion))) notes.skip(expansion, 'expansion')
  // Show these commands without their arguments, which may contain passwords.
  const tail = line.tail.trim().replace(/\b(curl(?:\.exe)?|export|set|echo|printf)\s[^]*/i, '$1 …')
  if (/[^\s;&|]/.test(tail)) notes.skip(tail, 'tail')
}

/** @param type the content type that curl would send. */
function takenOf(
  { method, multipart }: Partial<RequestSpec>,
  headers: ImportHeaders,
  type: string,
  content: CurlBody['content'],
): Imported['taken'] {
  const notes = new ImportNotes()
  notes.take('method', { method: method ?? '' })
  if (headers.count > 0) notes.take(headers.count === 1 ? 'header' : 'headers', { n: headers.count })
  if (multipart !== undefined) notes.takeMultipart(multipart.length)
  else if (typeof content === 'object' && content !== null) notes.take('body.bytes')
  else if (content !== null)
    notes.take(/\bjson\b/i.test(type) ? 'body.json' : /x-www-form-urlencoded/i.test(type) ? 'body.form' : 'body.text', {
      n: content.length,
    })
  if (headers.has('cookie')) notes.take('cookies')
  return notes.taken
}

function valuesOf(flags: readonly CurlFlag[], wanted: string): string[] {
  return flags.filter(({ name }) => name === wanted).map(({ value }) => value)
}
