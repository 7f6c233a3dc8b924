import { AppError, errorReason } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { translate } from '../../../shared/locales/translate.ts'
import { hasReason } from '../../../shared/imports/reasons.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import { mergedHeaders } from '../../../shared/task/request/header-name.ts'
import { requireTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import { MAX_STEPS } from '../../../shared/task/steps/steps.ts'
import type { RequestSpec } from '../../../shared/task/task.ts'
import { namesLogout } from '../../../shared/task/users/logout.ts'
import { nameFrom } from '../common/assemble.ts'
import { FoundAuth } from '../common/auth.ts'
import { moveUrl, text } from '../common/foreign.ts'
import { ImportNotes, refusal, type Found, type ImportOptions } from '../common/notes.ts'
import { readDocument } from '../common/read-document.ts'
import { openDocument, type OpenApiDocument } from '../openapi/document.ts'
import { asksForToken, chosenOperations, operationsOf, type Operation } from '../openapi/operations.ts'
import { Samples } from '../openapi/samples.ts'
import { OPEN, Security } from '../openapi/security.ts'
import { Servers } from '../openapi/servers.ts'
import { accessOf, type Access } from './access.ts'
import { UNIQUE, UNIQUE_VALUE } from './bodies.ts'
import { environmentNamesIn } from './caller.ts'
import { flowOf } from './flow.ts'
import { Leftovers } from './leftovers.ts'
import { basicLogin, describedLogin, triedLogin, type Login, type LoginParts } from './login.ts'
import { brokenIn, Records } from './records.ts'
import { resourcesOf, type Call, type Resource } from './resources.ts'
import type { StepParts } from './steps.ts'
import { Supplies } from './supplies.ts'
import { placeCalls, type Placed } from './visits.ts'
import { segmentsOf } from './words.ts'

/** Turns an OpenAPI document into users who log in, read, and create, change and delete records of their own. */

const STOPS_SERVER = /^(?:shutdown|restart|reboot|reload|reset|quit|exit|kill|flush|seal|stop)$/i
const MAX_PROBES = 12

/** A document with all that is derived from it. */
interface Description extends LoginParts {
  notes: ImportNotes
  servers: Servers
}

/** Undefined if nothing was asked for that single requests lack, and no operation takes an id from another. Throws AppError `bad-input`. */
export async function parseChains(given: OpenApiDocument, options: ImportOptions): Promise<Found | undefined> {
  const { line, location } = options
  const access = accessOf(options)
  const isTried = line?.beginTrial !== undefined
  let description = describe(given, options)
  let login: Login | undefined
  const isUnknown = location !== undefined && description.operations.length === 0
  if (line !== undefined && (isTried || isUnknown || (access.account !== undefined && location !== undefined))) {
    requireServer(description, options)
    line.beginTrial?.(new URL(description.baseUrl).origin)
    if (access.account !== undefined)
      login = await triedLogin(access.caller, access.account, probesOf(description, location), description)
    if (isUnknown || (login !== undefined && location !== undefined))
      description = await downloadedAgain(description, access, options)
  }
  const { document, notes, operations, servers } = description
  if (operations.length === 0) {
    if (location === undefined) return undefined
    // Such a server describes only what the caller may do.
    throw refusal(msg('import.noRequests'), msg(access.account ? 'chains.checkLogin' : 'chains.giveLogin'), 'account')
  }
  const chosen = chosenOperations(operations, options, notes)
  login ??= untriedLogin(access, description, isTried)
  const ofLogin = operationOf(login, description)
  const rest = chosen.filter((one) => one !== ofLogin)
  const { calls, resources } = resourcesOf(withoutOthers(rest, description), description)
  const hasChains = resources.some(({ creators, lists }) => creators.length + lists.length > 0)
  // The import of single requests does not see a document that was downloaded here.
  const hasOwnWay = access.isGiven || Object.keys(access.headers).length > 0 || isUnknown
  if (!hasChains && !isTried && !hasOwnWay) return undefined

  const { parts, auth, headers } = stepPartsOf(calls, description, access, login, isTried)
  const records = new Records(parts, access.caller, notes, isTried ? line : undefined)
  const placed = await placedCalls(calls, resources, records, parts, notes)
  const { steps, flow, sent, transactions, load } = flowOf(placed.visits, calls, MAX_STEPS - 1, notes)
  noteProblems(placed, sent, notes)
  if (sent.size === 0 && !isTried && !access.isGiven) return undefined
  if (sent.size === 0) throw withLeftRecords(nothingWorks(notes), notes)
  notes.add(document.notes)
  notes.taken.unshift(...document.notes.taken)
  notes.take('chains', { n: sent.size + Number(ofLogin !== undefined), all: operations.length, transactions })
  if (login?.step !== undefined)
    notes.take('login', { name: login.step.request.url.replace(`${new URL(description.baseUrl).origin}/`, '/') })
  if (isTried) notes.take('tried', { origin: new URL(description.baseUrl).origin })
  else notes.take('untried')

  const sending = { auth, headers, steps: [...(login?.step ? [login.step] : []), ...steps], flow }
  const env = { ...description.security.env, ...access.settings.env }
  const spec = requireTaskSpec({
    ...nameFrom(text(document.follow(document.root['info'])['title'])),
    load,
    thresholds: ['errors < 1%'],
    ...access.settings,
    env: Object.fromEntries(environmentNamesIn(sending).map((name) => [name, env[name] ?? ''])),
    ...(JSON.stringify(steps).includes(UNIQUE) && { draw: { unique: UNIQUE_VALUE } }),
    ...(login?.step && { relogin: { status: 401 } }),
    ...(options.chains?.insecure === true && { transport: { insecure: true } }),
    ...sending,
  })
  const names = (all: readonly Operation[]): string[] => all.map(({ name }) => name)
  return { spec, notes, requests: names(operations), chosen: names(chosen), servers: servers.urls, isTried }
}

async function placedCalls(
  calls: readonly Call[],
  resources: readonly Resource[],
  records: Records,
  parts: StepParts,
  notes: ImportNotes,
): Promise<Placed> {
  try {
    const leftovers = new Leftovers(records, resources)
    await leftovers.begin()
    const placed = await placeCalls(calls, resources, new Supplies(records, parts, resources), records)
    await leftovers.end(placed.visits, notes)
    return placed
  } catch (error) {
    throw withLeftRecords(error, notes)
  }
}

/** Its notes are its own, because single requests may take the place of the chains. */
function describe(document: OpenApiDocument, options: ImportOptions): Description {
  const notes = new ImportNotes(100)
  const [servers, operations] = [new Servers(document.root, options, notes), operationsOf(document)]
  const bases = Map.groupBy(operations, ({ operation, item }) => servers.baseUrl(operation, item))
  const [baseUrl = servers.baseUrl()] = [...bases.keys()].toSorted(
    (a, b) => bases.get(b)!.length - bases.get(a)!.length,
  )
  const [samples, security] = [new Samples(document), new Security(document, notes)]
  return { document, notes, servers, operations, baseUrl, samples, security, input: options.chains ?? {} }
}

/** The password and the writes go only where the user expects them. A test system's description often names the live one. */
function requireServer({ baseUrl, notes }: Description, { location, server }: ImportOptions): void {
  const { origin, pathname } = new URL(baseUrl)
  const from = location === undefined ? undefined : new URL(location).origin
  const hint = msg('chains.giveServer', { server: (from ?? 'https://HOST') + pathname.replace(/\/$/, '') })
  if (notes.skipped.some(({ sentence }) => hasReason(sentence, 'no-host')))
    throw refusal(msg('chains.noServer'), hint, 'server')
  if (server === undefined && from !== undefined && from !== origin)
    throw refusal(msg('chains.otherServer', { from, origin }), hint, 'server')
}

function reading(url: string): RequestSpec {
  return { method: 'GET', url: literally(url), headers: {} }
}

/** The address of a description on the server that is tried, which alone gets the login. */
function onServer(location: string, { baseUrl }: Description): string {
  return moveUrl(location, new URL(baseUrl).origin)
}

/** Requests that may show whether a login works. */
function probesOf(description: Description, location: string | undefined): RequestSpec[] {
  const reads = description.operations.filter(
    (one) => one.method === 'GET' && !one.path.includes('{') && !isOfSession(one),
  )
  const isPersonal = ({ path }: Operation): number =>
    Number(/\b(?:me|user|self|whoami|profile|account)\/?$/i.test(path))
  const paths = reads.toSorted((a, b) => isPersonal(b) - isPersonal(a)).map(({ path }) => description.baseUrl + path)
  return [...(location === undefined ? [] : [onServer(location, description)]), ...paths.slice(0, MAX_PROBES)].map(
    reading,
  )
}

/** Many servers describe only what the caller may do. */
async function downloadedAgain(first: Description, { caller }: Access, options: ImportOptions): Promise<Description> {
  const answer = await caller.send({ request: reading(onServer(options.location!, first)) })
  if (!answer.ok || /^\s*</.test(answer.body)) {
    if (first.operations.length > 0) return first
    throw refusal(msg('chains.unreadable', { why: answer.why }), msg('chains.checkLogin'), 'account')
  }
  const second = describe(await openDocument(await readDocument(answer.body, msg('import.openApi')), options), options)
  requireServer(second, options)
  return second
}

function isOfSession(one: Operation): boolean {
  const isStop = !one.path.includes('{') && STOPS_SERVER.test(segmentsOf(one.path).at(-1) ?? '')
  // Such a request may issue a token, even with GET.
  const isOfToken = /token\/?$|\/log-?in\/\{[^/]+$/i.test(one.path)
  return isStop || isOfToken || asksForToken(one) || namesLogout(one.path)
}

/** The operation that a login sends. Only a path that is named like a login may have a parameter, because any URL fits `/{kind}`. */
function operationOf(login: Login | undefined, { operations, baseUrl }: Description): Operation | undefined {
  const sent = login?.step?.request.url.split('/') ?? []
  return operations.find((one) => {
    const parts = (baseUrl + one.path).split('/')
    const fits = (part: string, i: number): boolean => part === sent[i] || (part.includes('{') && isOfSession(one))
    return one.method === 'POST' && parts.length === sent.length && parts.every(fits)
  })
}

function withoutOthers(operations: readonly Operation[], { servers, baseUrl, notes }: Description): Operation[] {
  return operations.filter((one) => {
    const isElsewhere = new URL(servers.baseUrl(one.operation, one.item)).origin !== new URL(baseUrl).origin
    if (isElsewhere || isOfSession(one)) notes.skip(one.name, isElsewhere ? 'other-server' : 'of-session')
    return !isElsewhere && !isOfSession(one)
  })
}

/** Without an account, a described login gets environment variables, which a trial cannot wait for. */
function untriedLogin({ account, isGiven }: Access, description: Description, isTried: boolean): Login | undefined {
  if (account !== undefined) return describedLogin(account, description) ?? basicLogin(account)
  if (isGiven || isTried) return undefined
  const login = describedLogin({ name: 'env.LOGIN_NAME', password: 'env.LOGIN_PASSWORD' }, description)
  if (login !== undefined) for (const name of ['LOGIN_NAME', 'LOGIN_PASSWORD']) description.security.variable(name)
  return login
}

/** Without a login or a secret header, requests authenticate as the description says. A trial does so if it has the values. */
function stepPartsOf(
  calls: readonly Call[],
  description: Description,
  access: Access,
  login: Login | undefined,
  isTried: boolean,
) {
  const { servers, document, security, notes } = description
  const baseUrlOf = ({ operation, item }: Operation): string => servers.baseUrl(operation, item)
  const lacksValues = (): boolean =>
    environmentNamesIn(new Security(document, new ImportNotes()).ofAll(calls, baseUrlOf)).some(
      (name) => !access.variable(name),
    )
  const isDescribed = login === undefined && !access.isGiven && !(isTried && lacksValues())
  const secured = isDescribed ? security.ofAll(calls, baseUrlOf) : calls.map(() => OPEN)
  // Descriptions often forget the scheme of an operation.
  const usual = secured.find(({ auth }) => auth !== null)?.auth ?? null
  const auths = new FoundAuth(
    secured.map(({ auth }) => auth ?? usual),
    notes,
  )
  const auth = login?.credentials.auth ?? auths.ofTask.auth
  const headers = mergedHeaders({ Accept: 'application/json' }, access.headers)
  access.caller.credentials = { headers, ...(auth && { auth }) }
  const index = new Map<Operation, number>(calls.map((call, i) => [call, i]))
  const parts: StepParts = {
    ...description,
    baseUrlOf,
    securedOf: (one) => (isDescribed ? secured[index.get(one)!]! : { auth: auth ?? null, keys: [] }),
    authorized: (request, one) => auths.authorized(request, index.get(one)!),
    commonHeaders: headers,
  }
  return { parts, auth, headers }
}

function noteProblems({ visits, leftOut }: Placed, sent: ReadonlySet<Call>, notes: ImportNotes): void {
  const note = ({ call }: { call: Call }, problem: Problem): void => {
    if (sent.has(call)) return
    if (problem.reason === 'failed' || problem.reason === 'refused')
      notes.skip(call.name, problem.reason, { why: problem.why })
    else if (problem.reason === 'needs-failed') notes.skip(call.name, problem.reason, { name: problem.name })
    else notes.skip(call.name, problem.reason)
  }
  for (const { planned, problem } of visits.flatMap(({ supplies }) => supplies))
    if (problem !== undefined) note(planned, { reason: 'failed', why: problem })
  for (const { planned, problem } of visits.flatMap(({ steps }) => steps)) if (problem) note(planned, problem)
  for (const { supplies, steps } of visits) {
    const name = brokenIn(supplies)?.planned.call.name
    const all = [
      ...supplies.flatMap(({ planned, removals }) => [planned, ...removals]),
      ...steps.map(({ planned }) => planned),
    ]
    if (name !== undefined) for (const planned of all) note(planned, { reason: 'needs-failed', name })
  }
  for (const [call, problem] of leftOut) note({ call }, problem)
}

type Problem =
  | NonNullable<Placed['visits'][number]['steps'][number]['problem']>
  | NonNullable<ReturnType<Placed['leftOut']['get']>>
  | { reason: 'needs-failed'; name: string }

/** A trial that ends early writes no task, so its error names the records that it has left. */
function withLeftRecords(error: unknown, { skipped }: ImportNotes): unknown {
  const names = skipped.flatMap(({ what, sentence }) =>
    hasReason(sentence, 'left-behind', 'list-grown') ? [what] : [],
  )
  if (names.length === 0) return error
  const message = error instanceof AppError ? errorReason(error) : msg('chains.ended')
  return refusal(message, msg('chains.leftBehind', { names: names.join(', ') }), 'server')
}

function nothingWorks({ skipped }: ImportNotes): Error {
  const failed = skipped.find(({ sentence }) => hasReason(sentence, 'failed'))
  const first = failed ?? skipped.find(({ sentence }) => hasReason(sentence, 'not-own', 'no-id')) ?? skipped[0]
  return refusal(
    msg('chains.nothingWorks', { name: first?.what ?? '', why: first ? translate('en', first.sentence) : '' }),
    msg(failed === undefined ? 'chains.selectMore' : 'chains.giveLogin'),
  )
}
