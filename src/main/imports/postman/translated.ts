import { isFormType } from '../../../shared/task/collection-headers.ts'
import { contentTypeOf } from '../../../shared/task/request/charset.ts'
import type { AuthSpec, RequestSpec } from '../../../shared/task/task.ts'
import { isSound, type FoundRequest } from '../common/assemble.ts'
import { basicHeader, FoundAuth, hasHeader, isComputed, withoutHeaderOf, withParameter } from '../common/auth.ts'
import { record } from '../common/foreign.ts'
import type { ImportNotes } from '../common/notes.ts'
import { unescaped, withRawBodies } from '../common/raw-bodies.ts'
import { variableNamesIn } from './declared.ts'
import type { Leaf } from './leaves.ts'
import { postmanStep, type Conversion, type Converted } from './request.ts'
import { ScriptEffects, withNeeds } from './script-effects.ts'
import { readPostmanScript } from './script-reader.ts'
import { Untranslatable } from './script-values.ts'
import { resolvedAddress } from './url.ts'
import { PostmanVariables } from './variables.ts'

/** The plain form of a collection: what its scripts do becomes extractions, checks and variables, and no code is left. */

/** Names of variables that a script sets. */
const SET = /\bset(?:\w*Variable)?\(\s*(["'`])(.+?)\1/g

interface Step extends Omit<FoundRequest, 'auth'> {
  /** Authentication whose values do not change during an iteration. */
  auth: AuthSpec | null
  /** The kind of its body in the collection. */
  mode: unknown
  effects: ScriptEffects
  /** The checks that must pass for each of its extractions. */
  conditions: ReadonlyMap<string, readonly string[]>
}

/** Throws {@link Untranslatable} unless every statement of every script is understood. */
export function translatedSteps(leaves: readonly Leaf[], conversion: Conversion): Converted {
  const { declared, notes, data } = conversion
  const variables = new PostmanVariables(declared, notes)
  const scripts = new Set(leaves.flatMap((leaf) => leaf.scripts.flatMap(({ before, after }) => [...before, ...after])))
  const everSet = new Set([...scripts].flatMap((one) => [...one.matchAll(SET)].map(([, , name]) => name!)))
  const steps = leaves.flatMap((leaf): Step[] => {
    const { headers } = effectsOf(leaf, 'before', variables)
    const { auth: written, address: _, added: __, ...step } = postmanStep(leaf, variables, conversion)
    const { mode } = record(record(leaf.item['request'])['body'])
    if (headers.some((one) => /^content-type$/i.test(one.name) && !isFormType(one.value)) && mode === 'urlencoded')
      throw new Untranslatable()
    const { auth, request } = authorized(withHeaders(step.request, headers), written, everSet, variables, notes)
    const { vars, env } = variables
    // Skip the test scripts of a request that is left out, because there is no response to take values from.
    if (!isSound({ name: leaf.name, request }, { vars, env, draw: variables.draw.entries(), ...data }, notes)) return []
    const effects = effectsOf(leaf, 'after', variables)
    return [{ ...step, request, auth, mode, effects, extract: variables.extract, conditions: variables.conditions }]
  })
  variables.finish()
  const auths = new FoundAuth(
    steps.map(({ auth }) => auth),
    notes,
    (one) => variables.translated(one),
    (one) => resolvedAddress(one, variables, conversion),
  )
  const found = steps.map(({ auth: _, mode: __, ...step }, index) => ({
    ...step,
    ...auths.authorized(step.request, index),
  }))
  const { requests, draw } = withUsedValues(found, variables.draw.entries())
  const { vars, env, empty, defaults } = variables
  return {
    requests: requests.map((one, index) => withBodyAsSent(one, steps[index]!.mode, variables)),
    around: { vars, env, draw, ...auths.ofTask },
    empty,
    defaults,
  }
}

/** Reads the scripts on one side of a request, in the order in which Postman executes them. */
function effectsOf({ scripts }: Leaf, side: 'before' | 'after', variables: PostmanVariables): ScriptEffects {
  const effects = new ScriptEffects(variables, side === 'after')
  variables.beginStep()
  for (const level of scripts) {
    effects.isOwn = level === scripts.at(-1)
    for (const script of level[side]) readPostmanScript(script, effects)
  }
  effects.finish()
  return effects
}

/** Postman escapes values only in the fields of a form and in a GraphQL query, whereas a task does so in any body. */
function withBodyAsSent(found: FoundRequest, mode: unknown, variables: PostmanVariables): FoundRequest {
  const { body, headers } = found.request
  if (body === undefined) return found
  if (mode !== 'raw' && mode !== 'graphql') return withRawBodies([found], (name) => variables.valuesOf(name))[0]!
  const asSent = (text: string): string => unescaped(text, contentTypeOf(headers))
  const sent = mode === 'raw' ? asSent(body) : body.replace(/,"variables":[^]*/, asSent)
  return { ...found, request: { ...found.request, body: sent } }
}

function withHeaders(request: RequestSpec, added: ScriptEffects['headers']): RequestSpec {
  return added.reduce((sum, { name, value, replaces }) => {
    if (!replaces && hasHeader(sum, name)) throw new Untranslatable()
    const others = Object.entries(sum.headers).filter(([other]) => other.toLowerCase() !== name.toLowerCase())
    return { ...sum, headers: { ...Object.fromEntries(others), [name]: value } }
  }, request)
}

/**
 * Decides where the authentication of a request goes. If scripts set its values, it becomes part of the request, because
 * a task has only one `auth`. As in Postman, it replaces a header with the same name.
 */
function authorized(
  written: RequestSpec,
  auth: AuthSpec | null,
  everSet: ReadonlySet<string>,
  variables: PostmanVariables,
  notes: ImportNotes,
): { auth: AuthSpec | null; request: RequestSpec } {
  if (auth === null) return { auth, request: written }
  const name = auth.type === 'api-key' ? variables.resolved(auth.name) : 'Authorization'
  const request = withoutHeaderOf(auth.type === 'api-key' ? { ...auth, name } : auth, written, notes)
  const credentials = credentialsOf(auth)
  if (!variableNamesIn(credentials).some((one) => everSet.has(one)) && !variables.isScripted(credentials))
    return { auth, request }
  if (isComputed(auth)) throw new Untranslatable()
  const value = variables.translated(credentials)
  if (auth.type === 'api-key' && auth.in === 'query')
    return { auth: null, request: withParameter(request, name, value) }
  const header = auth.type === 'basic' ? basicHeader(value) : auth.type === 'bearer' ? `Bearer ${value}` : value
  if (header === null || auth.type === 'oauth2') throw new Untranslatable()
  return { auth: null, request: { ...request, headers: { ...request.headers, [name]: header } } }
}

function credentialsOf(auth: AuthSpec): string {
  if (isComputed(auth)) return Object.values(auth).join(' ')
  if (auth.type === 'basic') return `${auth.username}:${auth.password}`
  return auth.type === 'bearer' ? auth.token : auth.type === 'api-key' ? auth.value : ''
}

/** A variable by itself, or after a space as an argument of `raw` or `base64`. */
const USED_VALUE = /(?:\{\{|( ))(step|draw)\.([\w-]+)(?= |\}\})/g

/**
 * Leaves out extracted values that no later request or check uses, so that a step does not fail without them. A drawn value that
 * is used only once is inlined there.
 */
function withUsedValues(
  found: readonly (FoundRequest & Pick<Step, 'effects' | 'conditions'>)[],
  drawn: Readonly<Record<string, string>>,
): { requests: FoundRequest[]; draw: Record<string, string> } {
  const needed = new Set<string>()
  const uses = new Map<string, number>()
  const count = (written: string, isNamed = false): void => {
    for (const [, space, kind, name] of written.matchAll(USED_VALUE))
      if (kind === 'step') needed.add(name!)
      // Uses as an argument or in another drawn value need a name. They count twice, so that the value is not inlined.
      else uses.set(name!, (uses.get(name!) ?? 0) + (isNamed || space !== undefined ? 2 : 1))
  }
  const kept = found
    .toReversed()
    .map(({ extract = {}, effects, conditions, ...one }) => {
      const used = Object.entries(extract).filter(([name]) => needed.has(name))
      for (const [name, expression] of used) if (!expression.endsWith(' or keep')) needed.delete(name)
      const tested = [...effects.checks, ...used.flatMap(([name]) => conditions.get(name) ?? [])]
      const expressions = used.map(([, expression]) => expression)
      const checks = withNeeds(tested, effects.needs, expressions)
      count(JSON.stringify([used, checks]), true)
      count(JSON.stringify(one.request))
      return {
        ...one,
        ...(used.length > 0 && { extract: Object.fromEntries(used) }),
        ...(checks.length > 0 && { checks }),
      }
    })
    .toReversed()
  for (const [name, template] of Object.entries(drawn).reverse()) if (uses.has(name)) count(template, true)
  const inPlace = new Map(Object.entries(drawn).filter(([name]) => uses.get(name) === 1))
  const draw = Object.entries(drawn).filter(([name]) => (uses.get(name) ?? 0) > 1)
  return { requests: kept.map((one) => withDrawn(one, inPlace)), draw: Object.fromEntries(draw) }
}

function withDrawn(found: FoundRequest, templates: ReadonlyMap<string, string>): FoundRequest {
  const written = JSON.stringify(found.request).replace(/\{\{draw\.([\w-]+)\}\}/g, (whole, name: string) => {
    const template = templates.get(name)
    return template === undefined ? whole : JSON.stringify(template).slice(1, -1)
  })
  return { ...found, request: JSON.parse(written) as FoundRequest['request'] }
}
