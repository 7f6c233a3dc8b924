import { describe, expect, it } from 'vitest'
import { seededRandom } from '../../../../../src/main/engine/request/random-values.ts'
import { importWarnings } from '../../../../../src/main/task-files/sources/left-out.ts'
import { skippedOf } from '../../imported.ts'
import {
  argumentsOf,
  disabled,
  element,
  group,
  headers,
  http,
  importGroup,
  importPlan,
  plan,
  readerOf,
} from '../plan-text.ts'

const prefixed = (prefix: string, settings: Record<string, string | number | boolean>): typeof settings =>
  Object.fromEntries(Object.entries(settings).map(([name, value]) => [`${prefix}.${name}`, value]))

/** With the settings that JMeter's window saves if nobody changes them. */
const SAMPLER = prefixed('HTTPSampler', {
  domain: '',
  auto_redirects: false,
  DO_MULTIPART_POST: false,
  concurrentPool: 6,
  md5: false,
  ipSourceType: 0,
  implementation: 'HttpClient4',
})
const PLAN = plan(
  { shop: 'main' },
  element('CookieManager', 'Cookies', prefixed('CookieManager', { clearEachIteration: true, policy: 'standard' })),
  element('CacheManager', 'Cache', { clearEachIteration: true, useExpires: false, maxSize: 5000 }),
  element('DNSCacheManager', 'DNS', prefixed('DNSCacheManager', { clearEachIteration: true, isCustomResolver: false })),
  element('TestFragmentController', 'Parts', {}, element('GenericController', 'End', {}, http('Out', 'GET /out'))),
  group(
    { users: 2, loops: 2, ramp: 1 },
    headers({ 'X-Shop': '${shop}' }),
    element('CSVDataSet', 'Names', {
      filename: 'names.csv',
      variableNames: 'name',
      delimiter: ',',
      recycle: true,
      stopThread: false,
      shareMode: 'shareMode.all',
    }),
    element(
      'TransactionController',
      'Begin',
      prefixed('TransactionController', { parent: true, includeTimers: false }),
      http(
        'Login',
        'POST /login',
        { ...SAMPLER, 'HTTPsampler.Arguments': argumentsOf({ name: '${name}' }) },
        element(
          'RegexExtractor',
          'Id',
          prefixed('RegexExtractor', { refname: 'id', regex: '(\\d+)', template: '$1$' }),
        ),
        element('DurationAssertion', 'Fast', { 'DurationAssertion.duration': 500, 'TestPlan.comments': 'agreed' }),
      ),
    ),
    element('TestAction', 'Think', prefixed('ActionProcessor', { action: 1, target: 0, duration: 100 })),
    element(
      'LoopController',
      'Twice',
      prefixed('LoopController', { loops: 2, continue_forever: true }),
      http('Item', 'GET /${id}', SAMPLER, element('ConstantTimer', 'Wait', { 'ConstantTimer.delay': 300 })),
    ),
    element('RandomController', 'Any', { 'InterleaveControl.style': 1 }, http('A', 'GET /a'), http('B', 'GET /b')),
    element('ModuleController', 'Leave', { 'ModuleController.node_path': ['Plan', 'Shop', 'Parts'] }),
  ),
)
const read = (text: string) => importPlan(text, {}, readerOf({ 'names.csv': 'ada\nbob\n' }))

describe('what the import of a JMeter plan has not read', () => {
  it('is nothing if all settings are translated or have their defaults', async () => {
    expect(skippedOf(await read(PLAN))).toEqual({})
  })

  it('is listed wherever it is, without its value', async () => {
    const KINDS = ['OddTimer', 'OddAssertion', 'OddPreProcessor', 'OddSampler', 'OddConfig', 'OddManager']
    const places = [
      ...PLAN.matchAll(/(?<!<jmeterTestPlan[^>]*>)<hashTree>|<(?!TestFragment)\w+ guiclass[^>]*>|<elementProp[^>]*>/g),
    ]
    for (const [seed, place] of places.entries()) {
      const pick = <T>(list: readonly T[], n: number): T => list[Math.floor(seededRandom(seed, n) * list.length)]!
      const chosen = [place, pick(places, 0), pick(places, 1)].sort((one, other) => other.index - one.index)
      const text = chosen.reduce((whole, { 0: tag, index }, i) => {
        const planted =
          tag === '<hashTree>'
            ? element(pick(KINDS, 2 + i), `planted${i}`, pick([{}, { size: 'hunter2' }], 5 + i))
            : `<stringProp name="planted${i}">hunter2</stringProp>`
        return whole.slice(0, index + tag.length) + planted + whole.slice(index + tag.length)
      }, PLAN)
      const warnings = importWarnings((await read(text)).skipped).filter(({ changesResult }) => changesResult)
      for (const i of chosen.keys()) expect(JSON.stringify(warnings), `seed ${seed}`).toContain(`planted${i}`)
      expect(JSON.stringify(warnings)).not.toContain('hunter2')
    }
  })

  it('includes a known element in a place where it is not applied', async () => {
    const debug = element('DebugSampler', 'Debug', {}, element('SizeAssertion', 'Size', { 'SizeAssertion.size': 5 }))
    expect(skippedOf(await importGroup(http('A', 'GET /a', { 'HTTPSampler.ipSource': '10.0.0.2' }), debug))).toEqual({
      'HTTPSampler.ipSource (Users / A)': 'unread-setting',
      'Debug / Size': 'unchecked',
    })
  })

  it('does not include what is disabled, unused or not selected', async () => {
    const odd = http('B', 'GET /b', { odd: 1 }, headers({ a: 'b' }))
    const counter = element('CounterConfig', 'N', prefixed('CounterConfig', { name: 'n', start: 1, incr: 1 }))
    const text = plan(
      {},
      element('TestFragmentController', 'F', {}, odd),
      group({}, counter, http('A', 'GET /a'), disabled(odd), odd),
    )
    expect(Object.values(skippedOf(await importPlan(text, { select: ['A'] })))).toEqual(['not-selected'])
  })
})
