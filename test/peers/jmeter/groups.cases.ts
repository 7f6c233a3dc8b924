// Thread groups, ramps, connections, extractors and failures give the same load and verdict as in JMeter.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { element, group, headers, http, rawBody } from '../../main/imports/jmeter/plan-text.ts'
import { once, timer } from '../../main/imports/jmeter/thread-elements.ts'
import { runIn, STAMPEDE, writeFiles, type Cases } from '../programs.ts'
import { record } from '../recording-server.ts'
import { assertSameLoad } from '../same-load.ts'
import { planFor, warmJMeter } from './real-plans.ts'

const get = (path: string, ...children: string[]): string => http(path, `GET ${path}`, {}, ...children)
const closing = http('closing', 'GET /closing', { 'HTTPSampler.use_keepalive': false })
const cookies = (isCleared: boolean): string =>
  element('CookieManager', 'Cookies', { 'CookieManager.cookies': [], 'CookieManager.clearEachIteration': isCleared })
const onError = (action: string, users: string): string => users.replace('>continue<', `>${action}<`)
const status = (code: string, isIgnored: boolean): string =>
  element('ResponseAssertion', 'Status', {
    'Assertion.test_field': 'Assertion.response_code',
    'Assertion.test_type': 8,
    'Assertion.assume_success': isIgnored,
    'Asserion.test_strings': [code],
  })
const extract = (regex: string): string =>
  element('RegexExtractor', 'Value', {
    'RegexExtractor.refname': 'v',
    'RegexExtractor.regex': regex,
    'RegexExtractor.template': '$1$',
  })
const perMinute = (throughput: string, calcMode: number): string =>
  element('ConstantThroughputTimer', 'Rate', { throughput, calcMode })
const flowControl = (action: number): string => element('TestAction', 'Leave', { 'ActionProcessor.action': action })
const runtime = (...children: string[]): string => element('RunTime', 'Hold', { 'RunTime.seconds': '3' }, ...children)
const [a, login, broken] = [get('/a'), get('/login'), get('/status/500')]

const PLANS: Record<string, string> = {
  'one loop with a ramp-up': group({ users: 4, ramp: 2 }, cookies(false), login, a),
  'a single request with a ramp-up': group({ users: 3, ramp: 1, loops: 2 }, a),
  'a login for each user of a ramp-up': group(
    { users: 3, ramp: 3, loops: 3 },
    cookies(false),
    element('OnceOnlyController', 'Once', {}, login),
    a,
  ),
  'a thread group without users': group({ users: 0, name: 'Nobody' }, broken) + group({ users: 2 }, login, a),
  'a throughput for each user': group({ users: 2, loops: 3, ramp: 1 }, cookies(false), perMinute('60', 0), login),
  'a shared throughput with one loop': group({ users: 3, ramp: 1 }, perMinute('30', 4), a),
  'a shared throughput for one user': group({ loops: 3 }, cookies(false), perMinute('120', 4), login),
  'cookies for one iteration': group({ users: 2, loops: 2 }, cookies(true), a, login, a),
  'no cookie manager': group({ loops: 2 }, login, a),
  'another user in each iteration': group({ users: 2, loops: 3 }, a, login).replace(
    '</ThreadGroup>',
    '<boolProp name="ThreadGroup.same_user_on_next_iteration">false</boolProp>$&',
  ),
  'no keep-alive': group({ loops: 3 }, closing),
  'continuing after errors': group({ users: 2, loops: 2 }, broken, get('/status/503')),
  'the next loop after an error': onError('startnextloop', group({ users: 2, loops: 2 }, a, broken, login)),
  'a failed login is repeated in the next loop': onError('startnextloop', group({ loops: 3 }, once(broken), a)),
  'so is a later Once Only controller': onError('startnextloop', group({ loops: 3 }, a, once(login, broken), a)),
  'but not after an error outside of it': onError('startnextloop', group({ loops: 3 }, a, once(login), broken)),
  'stopping a thread after a failed assertion': onError(
    'stopthread',
    group({ users: 2 }, get('/a', status('201', false)), login),
  ),
  'stopping threads that have further loops': onError('stopthread', group({ users: 2, loops: 3 }, a, broken, login)),
  'stopping threads of a load with a duration': onError(
    'stopthread',
    group({ users: 2, loops: -1, seconds: 60 }, a, broken),
  ),
  'a Flow Control Action that stops its thread': group({ users: 2, loops: 3 }, a, flowControl(0), login),
  'a break outside of a loop': group({ users: 2, loops: 3 }, a, flowControl(5), login),
  'a Runtime controller as the whole load': group({ users: 2 }, runtime(a, timer(700))),
  'a Runtime controller between requests': group({}, login, runtime(a, get('/b'), timer(700)), login),
  'an expected error status': group({}, get('/status/404', status('404', false)), a),
  'an ignored status': group({}, get('/status/404', status('404', true)), a),
  'a missing value in a body': group({}, get('/a', extract('no(ne)')), http('save', 'POST /save', rawBody('${v}'))),
  'a match in a body': group(
    {},
    headers({ 'Content-Type': 'text/xml' }),
    get('/a', extract('("token":"t1")')),
    http('save', 'POST /save', rawBody('<a>${v}</a>')),
  ),
  'a missing value in a URL': group({}, get('/a', extract('no(ne)')), get('/item/${v}'), a),
  'a value that is not found again': group(
    {},
    get('/a', extract('"(t1)"')),
    get('/b', extract('no(ne)')),
    get('/${v}'),
  ),
  'the groups of a match': group({}, get('/a', extract('"(token)":"(\\w+)"')), get('/${v}/${v_g2}')),
}

export const cases: Cases = {}

for (const [name, groups] of Object.entries(PLANS)) {
  cases[name] = async (folder) => {
    const write = (base: string): string => {
      writeFiles(folder, { 'plan.jmx': planFor(base, groups) })
      return join(folder, 'plan.jmx')
    }
    const jmeter = await warmJMeter(folder)
    const theirs = await record((base) => jmeter.run(write(base)))
    const ours = await record((base) => runIn(folder, [...STAMPEDE, write(base), '-l', 'errors<1%']))
    assert.equal(ours.result.code, theirs.result.some(({ isFailed }) => isFailed) ? 99 : 0, ours.result.output)
    return assertSameLoad(ours.requests, theirs.requests)
  }
}
