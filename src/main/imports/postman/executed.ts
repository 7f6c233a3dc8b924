import { noteClients } from '../common/auth.ts'
import type { CodeSpec, PostmanOrigin, StepCode } from '../../../shared/task/code.ts'
import { defined } from '../../../shared/records.ts'
import type { AuthSpec, StepSpec } from '../../../shared/task/task.ts'
import { peek } from '../common/accounting.ts'
import type { FoundRequest } from '../common/assemble.ts'
import { record, text } from '../common/foreign.ts'
import { bodyKindOf } from './body.ts'
import type { DeclaredVariables } from './declared.ts'
import { free } from '../common/names.ts'
import { ExecutedVariables } from './executed-variables.ts'
import type { Leaf, Scripts } from './leaves.ts'
import { noteMissingApi } from './missing-api.ts'
import { postmanStep, type Conversion, type Converted, type PostmanStep } from './request.ts'
import { resolvedAddress } from './url.ts'

/** The executed form of a collection: its scripts become the code of a task, unchanged, so that their lines stay the same. */
export function executedSteps(leaves: readonly Leaf[], conversion: Conversion): Converted {
  const { declared, notes, adapter } = conversion
  const levels = [...new Set(leaves.flatMap(({ scripts }) => scripts))]
  const scripts = [...new Set(levels.flatMap(({ before, after }) => [...before, ...after]))]
  const joined = scripts.join('\n')
  for (const level of levels) noteMissingApi(level, joined, stepsWith(level, leaves), notes)
  const texts = [...scripts, ...Object.values(adapter?.modules ?? {})]
  const variables = new ExecutedVariables(declared, texts, notes, adapter)
  variables.server = firstServer(leaves, texts, conversion)
  const steps = leaves.map((leaf) => {
    const step = postmanStep(leaf, variables, conversion)
    variables.server = step.address.origin ?? variables.server
    const unknown = step.address.origin === null ? variables.failingHost(step.address.front.text) : undefined
    if (unknown !== undefined) notes.skip(leaf.name, 'host-fails', { name: unknown })
    return { ...step, origin: originOf(step, variables, conversion.options.server) }
  })
  const auths = authsOf(steps, leaves, variables, conversion)
  const groups = new Groups()
  const mentions = (pattern: RegExp): boolean => scripts.some((one) => pattern.test(one))
  const [ofCollection] = leaves[0]?.scripts ?? []
  const requests = steps.map(({ auth: _, address: __, origin, added, ...step }, i): FoundRequest => {
    const { item, folders, scripts: all } = leaves[i]!
    const parts = all.flatMap((level) => partsOf(level).map((code) => ({ place: level.place, code, level })))
    const own = parts.at(-1)?.level === all.at(-1) ? parts.pop()!.code : {}
    const names = parts
      .slice(parts[0]?.level === ofCollection ? 1 : 0)
      .map(({ place, code }) => groups.add(place, code))
    const postman = defined<PostmanOrigin>({
      name: text(item['name']),
      id: text(item['id']),
      ...origin,
      added,
      body: bodyKindOf(record(item['request'])['body'], step.request),
      folders: mentions(/\blocation\b/) ? [...folders] : undefined,
    })
    return { ...step, ...auths.ofSteps[i], ...own, ...(names.length > 0 && { groups: names }), postman }
  })
  const initial = variables.initial()
  const { vars, env, empty, defaults } = variables.values
  const n = adapter?.scripts ?? scripts.length
  if (n > 0) notes.take(n === 1 ? 'executed-one' : 'executed', { n })
  const code = defined<CodeSpec>({
    shared:
      [conversion.shared, mentions(/\benvironment\.name\b/) && nameLine(declared)].filter(Boolean).join('\n') ||
      undefined,
    ...(ofCollection && partsOf(ofCollection)[0]),
    modules: Object.keys(adapter?.modules ?? {}).length === 0 ? undefined : adapter!.modules,
    groups: groups.record(),
    variables: Object.keys(initial).length === 0 ? undefined : initial,
    servers: movedServers(steps, conversion.options.server),
  })
  return { requests, around: { vars, env, code, ...auths.ofTask }, empty, defaults }
}

function stepsWith(level: Scripts, leaves: readonly Leaf[]): () => string[] {
  return () => leaves.flatMap(({ name, scripts }) => (scripts.includes(level) ? name : []))
}

function nameLine({ environmentName }: DeclaredVariables): string | undefined {
  return environmentName && `pm.environment.name = ${JSON.stringify(environmentName)}`
}

/** Scripts see the host of a request as it is written, and may change it unless the user has given a server. */
function originOf(
  { request, address: { front, origin } }: PostmanStep,
  variables: ExecutedVariables,
  server: string | undefined,
): Pick<PostmanOrigin, 'base' | 'server'> {
  if (!front.text.includes('{{') || !request.url.startsWith(front.url)) return {}
  if (origin === null && !variables.isKnownLater(front.text) && variables.failingHost(front.text) === undefined) {
    // Scripts often build their own requests from this variable.
    const [, name] = /^\{\{([^{}]+)\}\}$/.exec(variables.resolved(front.text)) ?? []
    if (name === undefined) return {}
    variables.define(name, front.url)
  }
  // This reports its variables that have no value.
  variables.translated(front.text)
  return { base: { url: front.url, text: front.text }, ...(server !== undefined && { server }) }
}

/** The requests of scripts follow `--server`, if they go to a server of the collection. */
function movedServers(steps: readonly PostmanStep[], server: string | undefined): CodeSpec['servers'] {
  const origins = steps.flatMap(({ address: { origin } }) => origin ?? [])
  const moved = origins.filter((origin) => server !== undefined && URL.parse(server)?.origin !== origin)
  return moved.length === 0 ? undefined : Object.fromEntries(moved.map((origin) => [origin, server!]))
}

/** A place in a task holds one script for each side. Further scripts of a folder or a request become groups. */
function partsOf({ before, after }: Scripts): StepCode[] {
  const length = Math.max(before.length, after.length)
  const at = (scripts: readonly string[], i: number): string | undefined => scripts[i - (length - scripts.length)]
  return Array.from({ length }, (_, i) => defined<StepCode>({ before: at(before, i), after: at(after, i) }))
}

/** Folders with the same name get their own groups if their scripts differ. */
class Groups {
  readonly #groups = new Map<string, StepCode>()

  add(place: string, code: StepCode): string {
    const name = free(place.slice(0, 200), (one) => {
      const other = this.#groups.get(one)
      return one in {} || (other !== undefined && (other.before !== code.before || other.after !== code.after))
    })
    this.#groups.set(name, code)
    return name
  }

  record(): CodeSpec['groups'] {
    return this.#groups.size === 0 ? undefined : Object.fromEntries(this.#groups)
  }
}

/** A task names a server for each step, even if only a script knows the real one. This is the best guess for the first. */
function firstServer(leaves: readonly Leaf[], scripts: readonly string[], { declared }: Conversion): string | null {
  const values = Object.values(declared.scopes).flatMap((scope) => [...scope.values()].map((one) => one.text))
  const urls = peek(() => leaves.map(({ item }) => JSON.stringify(item['request'])))
  const addresses = [...values, ...scripts, ...urls].flatMap(
    (one) => /(?:^|["'`])(https?:\/\/[\w.:-]+)/.exec(one)?.[1] ?? [],
  )
  return addresses.find((one) => URL.canParse(one)) ?? null
}

/** Each step has its own authentication, which is applied after its scripts. Only a task can have an OAuth 2.0 client. */
function authsOf(
  steps: readonly { auth: AuthSpec | null }[],
  leaves: readonly Leaf[],
  variables: ExecutedVariables,
  { declared, notes }: Conversion,
): { ofTask: { auth?: AuthSpec }; ofSteps: Pick<StepSpec, 'auth'>[] } {
  const auths = steps.flatMap(({ auth }) => auth ?? [])
  const clients = auths.filter((auth) => auth.type === 'oauth2')
  noteClients(clients, notes)
  if (auths.length > 0) notes.take('auth-kind', { kind: [...new Set(auths.map(({ type }) => type))].join(', ') })
  const converted = (auth: AuthSpec): AuthSpec => {
    const entries = Object.entries(auth).map(([key, value]: [string, string]) => {
      if (key === 'name') return [key, variables.resolved(value)]
      if (key === 'tokenUrl') return [key, resolvedAddress(value, variables, { declared, notes })]
      return [key, auth.type === 'oauth2' ? variables.initialText(value) : variables.translated(value)]
    })
    return Object.fromEntries(entries) as AuthSpec
  }
  return {
    ofTask: clients[0] === undefined ? {} : { auth: converted(clients[0]) },
    ofSteps: steps.map(({ auth }, i) => {
      // Scripts of the collection often leave out the requests that say so.
      const saysNone = record(record(leaves[i]!.item['request'])['auth'])['type'] === 'noauth'
      if (auth === null) return clients.length > 0 || saysNone ? { auth: 'none' } : {}
      return auth.type === 'oauth2' ? {} : { auth: converted(auth) }
    }),
  }
}
