import { findHeader } from '../../../../shared/task/request/header-name.ts'
import type { EmbeddedSpec, StepSpec } from '../../../../shared/task/task.ts'
import type { PlanNotes } from '../document/plan-notes.ts'
import type { Sampler } from './sampler.ts'
import type { PlanElement, Properties } from '../document/plan.ts'
import type { PlanValues } from '../variables/values.ts'
import { setting } from '../requests/request-source.ts'

/** How many files JMeter loads in parallel by default. */
const POOL = 6
/** These have no effect on a request that loads no files. */
const OF_FILES = ['concurrentDwn', 'concurrentPool', 'embedded_url_re', 'embedded_url_exclude_re'].map(
  (name) => `HTTPSampler.${name}`,
)
/** The regular expressions of a task have neither look-around nor back references. */
const UNUSABLE = /\(\?<?[=!]|\\[1-9]/
/** The usual ways to write "does not contain". */
const WITHOUT = [/^\^?\(\(\?!(.+)\)\.\)[*+]\$?$/s, /^\^?\(\?!\.\*(.+?)(?:\.\*)?\)(?:\.\*)?\$?$/s]

/**
 * The step's `embedded` setting, which says which files to load with a page. Empty if the request loads none.
 * @param settings the settings of the request and of its defaults, nearest first.
 */
export function embeddedIn(
  settings: readonly Properties[],
  { element, scope }: Pick<Sampler, 'element' | 'scope'>,
  step: Pick<StepSpec, 'request' | 'extract' | 'checks'>,
  values: PlanValues,
  notes: PlanNotes,
): Pick<StepSpec, 'embedded'> {
  const isOn = (name: string): boolean => setting(settings, `HTTPSampler.${name}`).trim().toLowerCase() === 'true'
  const cache = cacheOf(scope)
  for (const one of settings) one.ignore(...OF_FILES)
  if (!isOn('image_parser') || !mayBePage(step)) return {}
  const parallel = isOn('concurrentDwn')
    ? Math.min(100, values.number(setting(settings, 'HTTPSampler.concurrentPool'), POOL))
    : 1
  const [match, exclude] = ['embedded_url_re', 'embedded_url_exclude_re'].map((name) => {
    const written = setting(settings, `HTTPSampler.${name}`)
    return written === '' ? undefined : (values.fixed(written) ?? written)
  })
  const embedded: EmbeddedSpec = {
    ...filterOf(match, exclude, element.place, notes),
    ...(parallel === POOL ? {} : { parallel: Math.max(1, Math.round(parallel)) }),
    ...(values.fixed('${__P(httpsampler.ignore_failed_embedded_resources,false)}') === 'true'
      ? { onFailure: 'ignore' as const }
      : {}),
    ...cache,
  }
  return { embedded: Object.keys(embedded).length === 0 ? true : embedded }
}

/** Without `useExpires`, JMeter revalidates each cached file, whatever its cache headers say. */
function cacheOf(scope: readonly PlanElement[]): Pick<EmbeddedSpec, 'cache' | 'revalidate'> {
  const manager = scope.find(({ type }) => type === 'CacheManager')
  if (manager === undefined) return {}
  // The thread group decides whether the cache is cleared, see `group.ts`.
  manager.properties.ignore('clearEachIteration', 'CacheManager.controlledByThread')
  return { cache: 'user', ...(manager.properties.flag('useExpires') ? {} : { revalidate: true as const }) }
}

const OTHER_PATH = /\.(?:js|css|json|png|jpe?g|gif|svg|ico|woff2?|pdf|xml)(?:\?|$)|\/(?:api|graphql)(?:[/?]|$)/i

/**
 * Only pages have embedded files. The response is not a page if the request accepts or sends another type, or if the
 * plan reads it as JSON.
 */
function mayBePage({
  request: { url, headers },
  extract = {},
  checks = [],
}: Pick<StepSpec, 'request' | 'extract' | 'checks'>): boolean {
  if ([...Object.values(extract), ...checks].some((one) => one.startsWith('$'))) return false
  const header = (name: string): string => String(findHeader(Object.entries(headers), name) ?? '')
  const accepted = header('accept')
  const isOther = accepted !== '' && !/html|\*\/\*/i.test(accepted)
  return !isOther && !/json/i.test(header('content-type')) && !OTHER_PATH.test(url)
}

function filterOf(
  match: string | undefined,
  exclude: string | undefined,
  place: string,
  notes: PlanNotes,
): Pick<EmbeddedSpec, 'match' | 'exclude'> {
  const without = WITHOUT.map((pattern) => pattern.exec(match ?? '')?.[1]).find((text) => text !== undefined)
  const unwanted = [without === undefined ? undefined : `.*(?:${without}).*`, exclude].filter(
    (one) => one !== undefined,
  )
  const usable = (pattern: string | undefined): pattern is string => {
    if (pattern === undefined || pattern === '') return false
    if (!UNUSABLE.test(pattern)) return isExpression(pattern)
    notes.skip(`${place}: ${pattern}`, 'file-filter')
    return false
  }
  const excluded = unwanted.filter(usable)
  return {
    ...(without === undefined && usable(match) && !/^\^?\.\*\$?$/.test(match) ? { match } : {}),
    ...(excluded.length === 0 ? {} : { exclude: excluded.join('|') }),
  }
}

/** JMeter ignores an invalid expression. */
function isExpression(pattern: string): boolean {
  try {
    return new RegExp(pattern.replace(/^\(\?[ims]+\)/, '')) instanceof RegExp
  } catch {
    return false
  }
}
