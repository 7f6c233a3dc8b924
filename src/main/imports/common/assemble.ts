import { translate } from '../../../shared/locales/translate.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { defaultTaskSpec, parseTaskSpec, requireTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import { FLOW_LOAD, MAX_STEPS } from '../../../shared/task/steps/steps.ts'
import type { StepCode } from '../../../shared/task/code.ts'
import type { AuthSpec, RequestSpec, StepSpec, TaskSpec } from '../../../shared/task/task.ts'
import { FoundAuth } from './auth.ts'
import { moveRequest } from './foreign.ts'
import type { DataSets } from './data-sets.ts'
import { withoutVariables } from '../../../shared/task/schema/rules/unreplaced-braces.ts'
import { gapOfMethod, ImportNotes, refusal, type Found, type ImportOptions } from './notes.ts'
import { requestLabels } from './request-labels.ts'
import { labelIn, Selection } from './selection.ts'
import { transactionFlow, type Trigger } from './transactions.ts'

/** Builds one task from the requests found in a file: a single request, or several steps. */

/** Larger than the limit of a task, because some requests may turn out to be invalid. */
const MAX_REQUESTS = 2 * MAX_STEPS
const MAX_NAME = 100

export interface FoundRequest
  extends StepCode, Pick<StepSpec, 'extract' | 'checks' | 'onFailure' | 'follow' | 'auth' | 'groups' | 'postman'> {
  name: string
  request: RequestSpec
  /** Pause before the next request. */
  thinkTime?: string
  /** How often this step is chosen, if the order is weighted. */
  weight?: number
  /** The page whose transaction contains this step. */
  trigger?: Trigger | undefined
  /** Consecutive steps of a transaction with the same number are sent at once. */
  round?: number
}

/** Settings of the task as a whole. */
export type Around = Partial<
  Pick<TaskSpec, 'name' | 'vars' | 'env' | 'draw' | 'stepOrder' | 'cookies' | 'auth' | 'code'>
> & { transport?: Partial<TaskSpec['transport']>; data?: DataSets }

/** Leaves out requests that a task cannot hold, and reports them. Throws AppError `bad-input` if none is left. */
export function assemble(found: readonly FoundRequest[], around: Around, notes: ImportNotes): TaskSpec {
  const settings = withSoundAuth(around, notes)
  const weighted = settings.stepOrder === 'weighted'
  const sound = found.filter((one) => isSound(one, ofRequests(settings), notes, weighted))
  noteTooMany(sound, notes, weighted)
  return taskOf(sound.slice(0, MAX_STEPS), settings, notes)
}

/**
 * Like {@link assemble} for independent requests that take time to build: it builds none that the task has no room for.
 * `held` are the sources of its steps.
 * @param build may add to `around.vars`.
 */
export function assembleWeighted<Source extends { name: string }>(
  sources: readonly Source[],
  build: (source: Source, index: number) => FoundRequest,
  around: Around,
  notes: ImportNotes,
): { spec: TaskSpec; held: Source[] } {
  const settings = withSoundAuth({ ...around, stepOrder: 'weighted' }, notes)
  const sound = new Map<Source, FoundRequest>()
  for (const [index, source] of sources.entries()) {
    const found = sound.size < MAX_STEPS ? build(source, index) : null
    if (found === null) notes.skip(source.name, 'too-many', { most: MAX_STEPS })
    else if (isSound(found, ofRequests(settings), notes, true)) sound.set(source, found)
  }
  return { spec: taskOf([...sound.values()], settings, notes), held: [...sound.keys()] }
}

/** The settings with which a single request is valid or not. */
function ofRequests({ code: _, stepOrder: __, cookies: ___, ...rest }: Around): Around {
  return rest
}

function taskOf(sound: readonly FoundRequest[], settings: Around, notes: ImportNotes): TaskSpec {
  const { code, stepOrder, cookies, ...rest } = settings
  const weighted = stepOrder === 'weighted'
  const [first, ...more] = named(sound)
  if (first === undefined) throw nothingLeft(notes)
  noteTaken(first.request, more.length + 1, notes)
  if (more.length === 0 && code === undefined) {
    const { request, checks = [], auth = rest.auth } = first
    return requireTaskSpec({ load: defaultTaskSpec('').load, ...rest, request, checks, auth })
  }
  const steps = [first, ...more].map(({ weight, trigger: _, round: __, ...step }) =>
    weight === undefined || !weighted ? step : { ...step, weight },
  )
  const triggers = [first, ...more].map(({ trigger }) => trigger)
  const rounds = [first, ...more].map(({ round }) => round)
  const names = steps.map(({ name }) => name)
  return requireTaskSpec({
    load: more.length === 0 ? defaultTaskSpec('').load : FLOW_LOAD,
    ...rest,
    ...(code && { code }),
    steps,
    ...(triggers.some(Boolean) ? { flow: transactionFlow(names, triggers, rounds) } : {}),
    ...(weighted ? { stepOrder } : {}),
    ...(cookies === undefined ? {} : { cookies }),
  })
}

/**
 * Reports the steps that do not fit into a task. The end of a sequence is one gap, whatever its length.
 * @param isIndependent each iteration chooses one request, so a missing one changes only the mix.
 */
export function noteTooMany(steps: readonly { name: string }[], notes: ImportNotes, isIndependent = false): void {
  const names = steps.slice(MAX_STEPS).map(({ name }) => name)
  if (isIndependent) for (const name of names) notes.skip(name, 'too-many', { most: MAX_STEPS })
  else if (names.length > 0) {
    const what = names.length === 1 ? names[0]! : `${names[0]} (+${names.length - 1})`
    notes.skip({ what, gap: 'write' }, 'too-many', { most: MAX_STEPS })
  }
}

/** Reports a request that cannot be sent. It is a gap if it writes, or has something that can fail the run. */
export function noteRefused(
  { name, request, checks = [], after }: Pick<FoundRequest, 'name' | 'request' | 'checks' | 'after'>,
  why: string,
  notes: ImportNotes,
): void {
  const gap = gapOfMethod(request.method) ?? (checks.length > 0 || after !== undefined ? 'verdict' : undefined)
  notes.skip({ what: name, gap }, 'refused', { why })
}

/** Leaves out the requests above the limit of an import, and reports them. */
export function withinLimit<T>(found: readonly T[], nameOf: (one: T) => string, notes: ImportNotes): T[] {
  for (const one of found.slice(MAX_REQUESTS)) notes.skip(nameOf(one), 'too-many', { most: MAX_STEPS })
  return found.slice(0, MAX_REQUESTS)
}

/** Returns the name of a task from a title in a file, or nothing if the title is empty. */
export function nameFrom(title: string | undefined): Pick<Around, 'name'> {
  const name = withoutVariables(title?.slice(0, 1000) ?? '')
    .replace(/[\u0000-\u001f\u007f]+/g, ' ')
    .trim()
    .slice(0, 200)
    .toWellFormed()
  return name ? { name } : {}
}

/** Notes what was imported: the method, headers and body of a single request, or else the number of requests. */
export function noteTaken(request: RequestSpec, count: number, notes: ImportNotes): void {
  const parts = new ImportNotes()
  if (count > 1) parts.take('requests', { n: count })
  else {
    const names = Object.keys(request.headers)
    parts.take('method', { method: request.method })
    if (names.length > 0) parts.take(names.length === 1 ? 'header' : 'headers', { n: names.length })
    if (request.body !== undefined) parts.take('body.text', { n: request.body.length })
    if (request.bodyBase64 !== undefined) parts.take('body.bytes')
    if (request.form !== undefined) parts.take('body.form')
    if (request.multipart !== undefined) parts.takeMultipart(request.multipart.length)
  }
  notes.taken.unshift(...parts.taken)
}

const EXTRACTED = /\{\{(?:(?:raw |json )?step\.[\w-]+|base64[^{}]*)\}\}/g

/** Whether a task can hold this request. An invalid one is left out, so that the others are still imported. */
export function isSound(
  found: Pick<FoundRequest, 'name' | 'request' | 'auth' | 'postman' | 'checks' | 'after'>,
  around: Omit<Around, 'stepOrder' | 'cookies'>,
  notes: ImportNotes,
  isIndependent = false,
): boolean {
  const { name, request, auth, postman } = found
  // The request is validated alone, where extracted values do not exist, so they are replaced by 0.
  const alone = JSON.parse(JSON.stringify(request).replace(EXTRACTED, '0')) as RequestSpec
  const sent = postman ? { steps: [{ request: alone, auth, postman }] } : { auth: auth ?? around.auth, request: alone }
  const parsed = parseTaskSpec({ load: FLOW_LOAD, ...around, ...sent })
  const wrong = parsed.ok ? undefined : parsed.problems.find(({ path }) => /^(?:request|steps)/.test(path))
  // Problems outside the request are reported when the whole task is parsed.
  if (wrong === undefined) return true
  if (isIndependent) notes.skip(name, 'refused', { why: wrong.message })
  else noteRefused(found, wrong.message, notes)
  return false
}

/** Leaves out authentication settings that a task cannot hold, and keeps the requests. */
function withSoundAuth({ auth, ...around }: Around, notes: ImportNotes): Around {
  if (auth === undefined) return around
  const parsed = parseTaskSpec({ load: FLOW_LOAD, ...ofRequests(around), auth, request: { url: 'http://127.0.0.1/' } })
  const wrong = parsed.ok ? undefined : parsed.problems.find(({ path }) => path.startsWith('auth'))
  if (wrong === undefined) return { ...around, auth }
  notes.skip(`auth: ${auth.type}`, 'refused', { why: wrong.message })
  return around
}

/** Step names must be unique, because results refer to steps by name. */
function named(found: readonly FoundRequest[]): FoundRequest[] {
  const seen = new Set<string>()
  return found.map((one) => {
    const base = cleaned(one.name)
    let name = base
    for (let n = 2; seen.has(name); n += 1) name = `${base.slice(0, MAX_NAME - 6)} ${n}`
    seen.add(name)
    return { ...one, name }
  })
}

function cleaned(name: string): string {
  return (
    withoutVariables(name.slice(0, 1000))
      .toWellFormed()
      .replace(/[\u0000-\u001f\u007f\s]+/g, ' ')
      .trim()
      .slice(0, MAX_NAME)
      .toWellFormed()
      .trim() || 'request'
  )
}

/** The error for a file that has no usable request. */
export function nothingLeft({ skipped }: ImportNotes): Error {
  const why = skipped
    .slice(0, 3)
    .map(({ what, sentence }) => `${what}: ${translate('en', sentence)}`)
    .join(' ')
  return refusal(
    msg('import.noRequest'),
    skipped.length === 0
      ? msg('file.chooseAnother')
      : msg('import.leftOut', { items: why, more: skipped.length > 3 ? ' …' : '' }),
  )
}

export interface CopiedRequest extends Pick<StepSpec, 'follow'> {
  request: RequestSpec
  auth: AuthSpec | null
  /** True if a failure of this command stops the later ones. By default they still run. */
  stops?: boolean
}

/**
 * Builds a task from requests that were copied as commands. Several requests become steps. Throws AppError `bad-input`.
 * @param around settings that the requests share.
 */
export function taskOfCopied(
  copied: readonly CopiedRequest[],
  around: Around,
  { select, server }: ImportOptions,
  notes: ImportNotes,
): Found {
  const known = copied.map(({ request, auth, follow, stops }) => {
    const { origin = '', pathname = '/', search = '' } = URL.parse(request.url) ?? {}
    const name = requestLabels([{ method: request.method, url: { pathname, search } }])[0]!
    return {
      request,
      auth,
      follow,
      stops,
      method: request.method,
      url: `${origin}${pathname}`,
      path: pathname,
      origin,
      name,
    }
  })
  const kept = new Selection(select).keep(known, notes, ({ method, path }) => `${method} ${path}`)
  const auths = new FoundAuth(
    kept.map(({ auth }) => auth),
    notes,
  )
  const found = kept.map(({ name, request, follow, stops }, index) => ({
    name,
    ...(stops === true ? {} : { onFailure: 'fail-at-end' as const }),
    ...(follow === undefined ? {} : { follow }),
    ...auths.authorized(moveRequest(request, server), index),
  }))
  return {
    spec: assemble(found, { ...around, ...auths.ofTask }, notes),
    notes,
    requests: known.map(labelIn(known)),
    chosen: kept.map(labelIn(known)),
  }
}
