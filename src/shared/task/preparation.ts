import type { ShownUnit } from '../format.ts'
import type { Translatable } from '../messages/message.ts'

/** What is known about a run before it starts. It is shown then, and stored with the run. */
export interface Preparation {
  /** The servers that get requests, such as `https://shop.example` or `https://{{shops.host}}`. A script can reach others. */
  servers: string[]
  /** Further servers that the code of steps names. Only the run shows whether they get requests. */
  codeServers?: string[]
  /** Only if the run finds its servers: the hosts and ports that its environment names. Reaching others gives a warning. */
  environmentHosts?: string[]
  /** The name of the only machine of a cluster that sends the run, because the servers are its own. */
  machine?: string
  warnings: StartWarning[]
}

export interface Preview extends Preparation {
  /** The load in words: a title, and a line for the task or for each scenario. */
  plan: ({ text: string } & Translatable)[]
  search: SearchPreview
}

/** Where a capacity search by users or by rate would start, and its goals. */
export interface SearchPreview extends Record<'users' | 'rate', { level: number; thresholds: string[] }> {
  /** The terms in which the load of the task is written. */
  by: 'users' | 'rate'
  unit: ShownUnit
}

export interface StartWarning extends Translatable {
  /** In English; `messages.text` can be translated. */
  text: string
  /** It makes the headline amber. Without this, it is advice. */
  changesResult?: true
}

/** Without the servers from values, which only the run shows. */
export function fixedServers({ servers }: { servers: readonly string[] }): string[] {
  return servers.filter((server) => !server.includes('{{'))
}

/** Advice that screens show before a run has ended, because it may be a reason to stop it. */
const URGENT_ADVICE = [
  'start.valuesMove',
  'start.valuesStay',
  'start.staysHere',
  'start.keptHere',
  'start.loopbackNamed',
  'start.loopbackMonitor',
  'start.redisHere',
  'start.openFiles',
  'start.ports',
]

/** The warnings that screens show before and during a run. The others appear with its result. */
export function earlyWarnings({ warnings }: Pick<Preparation, 'warnings'>): StartWarning[] {
  return warnings.filter(
    ({ changesResult, messages }) => changesResult ?? URGENT_ADVICE.includes(messages?.['text']?.key ?? ''),
  )
}
