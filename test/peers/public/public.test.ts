import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { temporaryFolder } from '../../support/folder.ts'
import { writeFiles } from '../programs.ts'
import { firstDifference, lineOf, reasonIn } from './compare.ts'
import { assertIsolated, loopbackAnswer, otherInterfaces, portsIn, type Sent } from './network.ts'
import { filesIn, smallPlan, smallScript } from './tools.ts'

describe('the files', () => {
  test('are found by their content, and a Bruno collection is one', () => {
    const folder = temporaryFolder()
    onTestFinished(() => folder.remove())
    writeFiles(folder.path, {
      'a/plan.jmx': '',
      'a/shop.json': '{"item":[]}',
      'a/staging.json': '{"values":[{"key":"base"}]}',
      'b/bruno.json': '{}',
      'b/inside.http': '',
      'broken.postman_collection.json': '{',
      'load.yml': 'scenarios: [{ flow: [] }]',
      'node_modules/other.http': '',
    })
    expect(filesIn(folder.path)).toEqual([
      { path: join('a', 'plan.jmx'), tool: 'JMeter' },
      { path: join('a', 'shop.json'), tool: 'newman' },
      { path: 'b', tool: 'bru' },
      { path: 'broken.postman_collection.json', tool: 'newman' },
      { path: 'load.yml', tool: 'Artillery' },
    ])
  })

  test('a small plan has one user in each group, and keeps its inner loops', () => {
    const loops = (count: number): string => `<stringProp name="LoopController.loops">${count}</stringProp>`
    const group = (kind: string, inner: string): string => `<${kind} testname="a">${inner}</${kind}>`
    const scheduler = (isOn: boolean): string => `<boolProp name="ThreadGroup.scheduler">${isOn}</boolProp>`
    const many = `<intProp name="ThreadGroup.num_threads">400</intProp>${loops(-1)}${scheduler(true)}`
    const one = `<stringProp name="ThreadGroup.num_threads">1</stringProp>${loops(2)}${scheduler(false)}`
    expect(smallPlan(group('SetupThreadGroup', loops(9)) + group('ThreadGroup', many) + loops(7), 2)).toBe(
      group('SetupThreadGroup', loops(1)) + group('ThreadGroup', one) + loops(7),
    )
  })

  test('a small plan has no schedule of users, and no Backend Listener', () => {
    const tag = 'kg.apc.jmeter.threads.UltimateThreadGroup'
    const small = smallPlan(`<${tag} testname="a">rows</${tag}><BackendListener testname="b" enabled="true">`, 2)
    expect(small).toMatch(/^<ThreadGroup [^>]*testname="a">[^]*num_threads">1<[^]*loops">2</)
    expect(small).toContain('</ThreadGroup><BackendListener enabled="false" testname="b">')
  })

  test('a small Artillery script has one phase and one scenario', () => {
    const script = { config: { target: 'x', phases: [{}, {}] }, scenarios: [{ name: 'a' }, { name: 'b' }] }
    expect(JSON.parse(smallScript(JSON.stringify(script), 3))).toEqual({
      config: { target: 'x', phases: [{ duration: 3, arrivalRate: 1 }] },
      scenarios: [{ name: 'a' }],
    })
  })
})

describe('the network', () => {
  test.runIf(process.platform === 'linux')('is refused outside of the isolation', () => {
    expect(assertIsolated).toThrow('no namespaces of its own')
    expect(otherInterfaces('Inter-| Receive\n face |bytes\n    lo: 1 2\n  sit0: 0 0\n  eth0: 3 4\n')).toEqual(['eth0'])
  })

  test('gives each name the address of loopback, and no other record', () => {
    const query = (type: number): Buffer => Buffer.from([7, 9, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 1, 97, 0, 0, type, 0, 1])
    const [address, none] = [loopbackAnswer(query(1))!, loopbackAnswer(query(28))!]
    expect([...address.subarray(0, 2), address.readUInt16BE(6), ...address.subarray(-4)]).toEqual([
      7, 9, 1, 127, 0, 0, 1,
    ])
    expect([none.readUInt16BE(6), none.length]).toEqual([0, query(28).length])
    expect(loopbackAnswer(query(1).subarray(0, 16))).toBeNull()
  })

  test('listens on the ports of addresses and of variables', () => {
    expect(portsIn(['<port>9966</port> 99999 1.25', 'http://{{host}}:8443/'])).toEqual([80, 443, 8443, 9966])
  })
})

describe('the comparison', () => {
  test('names the first difference, and requests that are missing or extra', () => {
    expect(firstDifference(['GET /a'], ['GET /a'])).toBeNull()
    expect(firstDifference(['GET /a', 'GET /1'], ['GET /a', 'GET /2'])).toBe(
      'request 2 has "GET /1" instead of "GET /2"',
    )
    expect(firstDifference(['GET /a\n'], ['GET /a'])).toBe('request 1 has "GET /a\\n" instead of "GET /a"')
    expect(firstDifference([], ['GET /a'])).toBe('0 requests instead of 1; request 1 is missing: "GET /a"')
    expect(firstDifference(['GET /a'], [])).toBe('1 requests instead of 0; request 1 is extra: "GET /a"')
  })

  test('accepts a value of the same kind where the other tool changes its own', () => {
    const beside = (ours: string): string | null => firstDifference([ours], ['GET /a?n=1&b'], ['GET /a?n=2&b'])
    expect(beside('GET /a?n=3&b')).toBeNull()
    expect(beside('GET /a?n=&b')).not.toBeNull()
    expect(beside('GET /a?n=3&c')).not.toBeNull()
    expect(beside('GET /a?n=undefined&b')).not.toBeNull()
    expect(firstDifference(['t=1700000002'], ['t=1700000000000'], ['t=1700000004000'])).not.toBeNull()
    const [ours, theirs, again] = [1, 2, 3].map(() => [`GET /${crypto.randomUUID()}`])
    expect(firstDifference(ours, theirs, again)).toBeNull()
    expect(firstDifference(ours, theirs, theirs)).not.toBeNull()
  })

  test('sees the scheme and the host, and all headers if asked', () => {
    const headers = { host: 'shop.test', accept: '*/*', 'x-id': '7' }
    const request = { scheme: 'https', method: 'GET', url: '/', headers, body: '' } as unknown as Sent
    expect(lineOf(request, false)).toBe('GET | https://shop.test/ | x-id: 7')
    expect(lineOf(request, true)).toBe('GET | https://shop.test/ | accept: */* | x-id: 7')
  })

  test('leaves out the differences of headers that the manual lists', () => {
    const headers = { host: 'shop.test', 'accept-encoding': 'gzip, compress, br', 'postman-token': '1', 'x-id': '' }
    const request = { scheme: 'http', method: 'GET', url: '/', headers, body: '' } as unknown as Sent
    expect(lineOf(request, true)).toBe('GET | http://shop.test/ | accept-encoding: gzip, br | x-id: ')
  })

  test.each([
    ['error path : /jmeterTestPlan/hashTree/hashTree[2]/kg.Group line number : 5', 'it cannot read kg.Group'],
    ['ERROR Test failed!\nCaused by: no users.csv\n  at FileServer', 'no users.csv'],
    ['list (getaddrinfo ENOTFOUND {{host}})\nsummary', 'list (getaddrinfo ENOTFOUND {{host}})'],
    ['first\nlast\n', 'last'],
    ['', ''],
  ])('finds the reason in %j', (output, reason) => expect(reasonIn(output)).toBe(reason))
})
