import { resolveCluster } from '../config/cluster.ts'
import type { NodeFlags } from '../config/node-flags.ts'
import { SETTING_NAMES, type ClusterValues } from '../config/sources.ts'
import { checkLocalIps } from '../system/local-ips.ts'
import { WRITTEN_BY_US } from './service.ts'

/** The variables of worker.env that a command changes. An empty value removes the variable. */
export type SettingChanges = Readonly<Record<string, string>>

export interface WorkerServiceFlags extends Omit<NodeFlags, 'allowScripts'> {
  /** False for `--no-allow-scripts`. */
  allowScripts?: string | boolean
  healthPort?: string
}

export const HEALTH_PORT = 'STAMPEDE_HEALTH_PORT'

const STORED = [
  'nodeName',
  'priority',
  'allowHosts',
  'allowScripts',
  'maxRate',
  'maxDuration',
  'nodeMaxInFlight',
  'stopAtErrors',
  'rebalance',
  'strategy',
  'localIps',
] as const

const HEAD = `${WRITTEN_BY_US}
# Environment variables of the worker. After a change: systemctl restart stampede-worker
`
const ASSIGNMENT = /^\s*(\w+)\s*=\s*(.*?)\s*$/

/** Checks the flags as the worker will, and throws the same errors. */
export async function settingChangesOf({
  allowHost,
  allowScripts,
  ...flags
}: WorkerServiceFlags): Promise<SettingChanges> {
  const all: ClusterValues = {
    ...flags,
    ...(allowHost && { allowHosts: allowHost.filter((host) => host !== '') }),
    ...(allowScripts !== undefined && { allowScripts: allowScripts === false ? '' : 'true' }),
  }
  const given = STORED.flatMap((key) => (all[key] === undefined ? [] : [[key, all[key]] as const]))
  await checkLocalIps(resolveCluster({ flags: Object.fromEntries(given), env: {}, file: {} }).node.localIps)
  const changes = Object.fromEntries(given.map(([key, value]) => [SETTING_NAMES[key].env, String(value).trim()]))
  return flags.healthPort === undefined ? changes : { ...changes, [HEALTH_PORT]: flags.healthPort }
}

/** The new text of worker.env. Lines about other variables stay as they are. */
export function withSettings(former: string | null, changes: SettingChanges): string {
  const present = settingsIn(former)
  const changed = Object.entries(changes).filter(([name, value]) => (present.get(name) ?? '') !== value)
  if (changed.length === 0) return former ?? HEAD
  const kept = (former ?? HEAD)
    .trimEnd()
    .split('\n')
    .filter((line) => !changed.some(([name]) => name === ASSIGNMENT.exec(line)?.[1]))
  const added = changed.filter(([, value]) => value !== '').map(([name, value]) => `${name}=${quotedValue(value)}`)
  return [...kept, ...added, ''].join('\n')
}

/** Reads an `EnvironmentFile=` of systemd whose values have one line each. */
export function settingsIn(text: string | null): Map<string, string> {
  const assignments = (text ?? '').split('\n').map((line) => ASSIGNMENT.exec(line) ?? [])
  return new Map(
    assignments.flatMap(([, name, value = '']) =>
      name === undefined ? [] : [[name, /^'(.*)'$/.exec(value)?.[1] ?? unquotedValue(value)] as const],
    ),
  )
}

function quotedValue(value: string): string {
  return /^[\w.,:/*%-]+$/.test(value) ? value : `"${value.replace(/["\\$`]/g, '\\$&')}"`
}

function unquotedValue(value: string): string {
  return value.replace(/^"(.*)"$/, '$1').replace(/\\(.)/g, '$1')
}

/** What these settings let others do with the machine, as a sentence. */
export function permissionsText(settings: ReadonlyMap<string, string>): string {
  const hosts = settings.get(SETTING_NAMES.allowHosts.env) ?? ''
  const targets =
    hosts === ''
      ? 'private networks only (--allow-host adds public hosts)'
      : hosts.split(',').includes('*')
        ? 'any host'
        : `private networks and ${hosts.replace(/,\s*/g, ', ')}`
  const scripts =
    settings.get(SETTING_NAMES.allowScripts.env) === 'true'
      ? 'It executes the scripts of everybody who has the join code.'
      : 'It executes no scripts (--allow-scripts).'
  return `The worker sends load to ${targets}. ${scripts}`
}
