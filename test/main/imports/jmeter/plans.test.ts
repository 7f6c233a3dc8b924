import { describe, expect, it } from 'vitest'
import { requestsOf, skippedOf, takenOf } from '../imported.ts'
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
  rawBody,
  readerOf,
} from './plan-text.ts'

const SHOP = 'http://shop.test:8080'

describe('a JMeter plan', () => {
  it('with one request and users that start over time keeps its users', async () => {
    const result = await importPlan(plan({}, group({ users: 400, ramp: 50 }, http('Message', 'GET /api/message'))))
    expect(result).toMatchObject({ format: 'jmeter', whole: true, skipped: [] })
    expect(result.spec).toMatchObject({
      name: 'Shop',
      load: { connections: 400, iterationsPerUser: 1, ramp: '50s' },
      request: { method: 'GET', url: `${SHOP}/api/message`, headers: {} },
      transport: { follow: true },
    })
    expect(result.spec.steps).toHaveLength(1)
    expect(takenOf(result)).toMatchObject({ 'load.connections': { n: 400 } })
  })

  it('with users and loops becomes virtual users and a number of iterations', async () => {
    const text = plan({}, group({ users: 10, loops: 10, ramp: 2 }, http('Home', 'GET /'), http('Home', 'GET /login')))
    const { spec } = await importPlan(text)
    expect(spec.load).toEqual({ connections: 10, iterationsPerUser: 10, ramp: '2s' })
    expect(spec.steps).toMatchObject([
      { name: 'Home', onFailure: 'fail-at-end' },
      { name: 'Home 2', onFailure: 'fail-at-end' },
    ])
  })

  it('with several thread groups becomes scenarios', async () => {
    const text = plan(
      {},
      group({ name: 'Read', users: 100 }, http('Balance', 'GET /balance')),
      group({ name: 'Pay', users: 10 }, http('Login', 'POST /login'), http('Pay', 'POST /pay')),
      disabled(group({ name: 'Old' }, http('Old', 'GET /old'))),
    )
    const result = await importPlan(text)
    expect(result.spec.scenarios).toMatchObject({
      Read: { load: { connections: 100, iterationsPerUser: 1 }, request: { url: `${SHOP}/balance` } },
      Pay: { load: { connections: 10, iterationsPerUser: 1 }, steps: [{ name: 'Login' }, { name: 'Pay' }] },
    })
    expect(takenOf(result)).toMatchObject({ scenarios: { n: 2 }, requests: { n: 3 } })
    expect(skippedOf(result)).toEqual({})
  })

  it('logs in with rows of a CSV file, and sends the token', async () => {
    const csv = element('CSVDataSet', 'Users', {
      filename: 'C:\\plans\\data\\users.csv',
      delimiter: ';',
      variableNames: 'email,password',
      ignoreFirstLine: true,
    })
    const login = http(
      'Login',
      'POST /login',
      rawBody('{"email":"${email}","password":"${password}"}'),
      element('JSONPostProcessor', 'Token', {
        'JSONPostProcessor.referenceNames': 'token',
        'JSONPostProcessor.jsonPathExprs': '$.access_token',
      }),
    )
    const auth = headers({ Authorization: 'Bearer ${token}' })
    const text = plan(
      { id: '${__P(id,A7)}' },
      group(
        { users: 100, ramp: 30 },
        headers({ 'Content-Type': 'application/json' }),
        csv,
        login,
        auth,
        http('Orders', 'GET /orders/${id}?page=1'),
      ),
    )
    const result = await importPlan(text, {}, readerOf({ 'users.csv': 'mail;pass\na@b.c;x\n' }))
    expect(requestsOf(result)).toEqual({
      Login: {
        method: 'POST',
        url: `${SHOP}/login`,
        headers: { 'Content-Type': 'application/json', Authorization: 'Bearer {{step.token}}' },
        body: '{"email":"{{users.email}}","password":"{{users.password}}"}',
      },
      Orders: {
        method: 'GET',
        url: `${SHOP}/orders/{{vars.id}}?page=1`,
        headers: { 'Content-Type': 'application/json', Authorization: 'Bearer {{step.token}}' },
      },
    })
    expect(result.spec).toMatchObject({
      load: { connections: 100, iterationsPerUser: 1, ramp: '30s' },
      vars: { id: 'A7' },
      data: { users: { csv: 'users.csv', delimiter: ';', columns: ['email', 'password'], header: true } },
      steps: [{ extract: { token: '$.access_token or ""' } }, {}],
    })
    expect(skippedOf(result)).toEqual({})
  })

  it('follows the redirects of some requests only', async () => {
    const { spec } = await importGroup(
      http('Go', 'GET /'),
      http('Stay', 'GET /', { 'HTTPSampler.follow_redirects': false }),
    )
    expect(spec.transport.follow).toBe(true)
    expect(spec.steps!.map(({ follow }) => follow)).toEqual([undefined, false])
  })

  it('loads the files of its pages as the plan says', async () => {
    const loading = (settings: Record<string, string | boolean> = {}) => ({
      'HTTPSampler.image_parser': true,
      ...Object.fromEntries(Object.entries(settings).map(([name, value]) => [`HTTPSampler.${name}`, value])),
    })
    const result = await importGroup(
      http('One by one', 'GET /', loading()),
      http('Pool', 'GET /', loading({ concurrentDwn: true, concurrentPool: '6' })),
      http('Own', 'GET /', loading({ concurrentDwn: true, concurrentPool: '4', embedded_url_re: 'https?://shop.*' })),
      http('Without', 'GET /', loading({ concurrentDwn: true, embedded_url_re: '^((?!google|cdn).)*$' })),
      http(
        'Both',
        'GET /',
        loading({ concurrentDwn: true, embedded_url_exclude_re: '.*\\.woff', embedded_url_re: '.*' }),
      ),
      http('Any case', 'GET /', loading({ concurrentDwn: true, embedded_url_re: '(?i).*\\.PNG' })),
      http('Odd', 'GET /', loading({ concurrentDwn: true, embedded_url_re: '(.)\\1' })),
      http('Style', 'GET /main.css', loading()),
      http('Plain', 'GET /'),
    )
    expect(Object.fromEntries(result.spec.steps!.map(({ name, embedded }) => [name, embedded]))).toEqual({
      'One by one': { parallel: 1 },
      Pool: true,
      Own: { match: 'https?://shop.*', parallel: 4 },
      Without: { exclude: '.*(?:google|cdn).*' },
      Both: { exclude: '.*\\.woff' },
      'Any case': { match: '(?i).*\\.PNG' },
      Odd: true,
      Style: undefined,
      Plain: undefined,
    })
    expect(skippedOf(result)).toEqual({ 'Users / Odd: (.)\\1': 'file-filter' })
  })

  it.each([
    [{ users: 2, loops: 5 }, { clearEachIteration: false, useExpires: true }, { cache: 'user' }],
    [
      { users: 2, loops: 5 },
      { clearEachIteration: true, useExpires: false },
      { cache: 'iteration', revalidate: true },
    ],
    [{ users: 100, ramp: 50 }, { clearEachIteration: false, useExpires: true }, { cache: 'iteration' }],
  ])('with %o caches the files of pages as %o says', async (users, settings, cache) => {
    const page = http('Home', 'GET /', { 'HTTPSampler.image_parser': true, 'HTTPSampler.concurrentDwn': true })
    const result = await importPlan(plan({}, group(users, element('CacheManager', 'Cache', settings), page)))
    expect(result.spec.steps).toMatchObject([{ embedded: cache }])
  })

  it('reports unknown elements with their location, and imports the rest', async () => {
    const result = await importGroup(
      element('org.example.FooConfig', 'Foo'),
      http(
        'Home',
        'GET /',
        {},
        element('JSR223PreProcessor', 'Sign', { script: 'sign(vars)' }),
        element('com.example.BarPreProcessor', 'Bar'),
      ),
      element('JDBCSampler', 'Query'),
      element('ResultCollector', 'Tree'),
    )
    expect(Object.keys(requestsOf(result))).toEqual(['Home'])
    expect(skippedOf(result)).toEqual({
      'Users / Foo': 'unsupported',
      'Home / Sign': 'side-script',
      'Home / Bar': 'unsupported',
      'Users / Query': 'not-http',
    })
  })

  it('has a gap for an unknown controller around a request that writes', async () => {
    const around = (name: string, line: string) => element('org.example.OddController', name, {}, http(name, line))
    const { skipped } = await importGroup(around('Read', 'GET /a'), around('Write', 'DELETE /a'))
    expect(skipped.map(({ what, gap }) => [what, gap])).toEqual([
      ['Users / Read', undefined],
      ['Users / Write', 'write'],
    ])
  })

  it('leaves out link parsers that have nothing to replace', async () => {
    const parser = element('AnchorModifier', 'Links')
    const result = await importGroup(http('Home', 'GET /home', {}, parser), http('Any', 'GET /.*', {}, parser))
    expect(skippedOf(result)).toEqual({ 'Any / Links': 'unsupported' })
  })

  it('without a host uses the given server', async () => {
    const text = plan(
      { target: '${__P(target,)}' },
      group({}, http('Home', 'GET /a', { 'HTTPSampler.domain': '${target}' })),
    )
    expect(skippedOf(await importPlan(text))).toEqual({ '${__P(target)}': 'host-value' })
    const result = await importPlan(text, { server: 'https://other.test/base' })
    expect(result.spec.request.url).toBe('https://other.test/base/a')
    expect(result.skipped).toEqual([])
  })

  it('uses the given values of its properties and variables', async () => {
    const text = plan(
      { users: '${__P(threads)}', page: 'home' },
      group(
        { users: '${users}', loops: '${__P(loops,3)}' },
        http('Home', 'GET /${page}?key=${__P(key)}', {
          'HTTPSampler.domain': '${__P(host)}',
          'HTTPSampler.port': '${__P(port)}',
        }),
      ),
    )
    expect(skippedOf(await importPlan(text))).toEqual({
      '${__P(threads)}': 'no-number',
      '${__P(host)}': 'host-value',
      '${__P(key)}': 'default-property',
    })
    const given = { threads: '20', loops: '5', host: 'api.test', port: '81', key: 'k1', page: 'start' }
    const values = Object.entries(given).map(([key, value]) => ({ key, value }))
    const { spec, skipped } = await importPlan(text, { environments: [JSON.stringify({ values })] })
    expect(spec).toMatchObject({
      load: { connections: 20, iterationsPerUser: 5 },
      request: { url: 'http://api.test:81/{{vars.page}}?key={{env.key}}' },
      vars: { page: 'start' },
      env: { key: 'k1' },
    })
    expect(skipped).toEqual([])
  })

  it('imports only the selected requests', async () => {
    const text = plan({}, group({}, http('Home', 'GET /'), http('Orders', 'GET /orders'), http('Pay', 'POST /pay')))
    const result = await importPlan(text, { select: ['GET /orders', 'Pay'] })
    expect(Object.keys(requestsOf(result))).toEqual(['Orders', 'Pay'])
    expect(result).toMatchObject({
      requests: ['GET /', 'GET /orders', 'POST /pay'],
      chosen: ['GET /orders', 'POST /pay'],
    })
  })

  it('without a request says why', async () => {
    const off = plan({}, group({}, disabled(http('Home', 'GET /'))))
    await expect(importPlan(off)).rejects.toMatchObject({
      message: 'The file contains no request that a task could send.',
      hint: 'Left out: Users / Home: It is switched off.',
    })
    await expect(importPlan(plan({}))).rejects.toMatchObject({ hint: 'Choose another file.' })
  })

  it('in which all thread groups are switched off is imported with all of them', async () => {
    const off = (name: string): string => disabled(group({ name }, http(name, 'GET /')))
    const result = await importPlan(plan({}, off('A'), off('B')))
    expect(Object.keys(result.spec.scenarios!)).toEqual(['A', 'B'])
    expect(skippedOf(result)).toEqual({ Shop: 'all-disabled' })
    expect(result.skipped[0].gap).toBe('write')
  })

  it('can be a thread group that was saved by itself', async () => {
    const text = `<jmeterTestPlan><hashTree>${group({}, http('Home', 'GET /', { 'HTTPSampler.domain': 'a.test' }))}</hashTree></jmeterTestPlan>`
    const { spec } = await importPlan(text)
    expect(spec.request.url).toBe('http://a.test/')
    expect(spec.scenarios).toBeUndefined()
  })

  it('can be requests that were saved by themselves', async () => {
    const home = http('Home', 'GET /', { 'HTTPSampler.domain': 'a.test' })
    const text = `<jmeterTestPlan><hashTree>${home}${element('FTPSampler', 'Files')}</hashTree></jmeterTestPlan>`
    const result = await importPlan(text)
    expect(result.spec.request.url).toBe('http://a.test/')
    expect(skippedOf(result)).toEqual({ Files: 'not-http' })
  })

  it.each([
    ['the internal format', '<?xml version="1.0"?>\n<org.apache.jmeter.save.ScriptWrapper/>', 'internal JMeter format'],
    ['an incomplete file', plan({}, group({}, http('Home', 'GET /'))).slice(0, -40), 'its XML is not valid'],
    ['no elements', '<jmeterTestPlan><hashTree/></jmeterTestPlan>', 'contains no test plan'],
    ['no HTTP request', plan({}, group({}, element('FTPSampler', 'Files'))), 'contains no request'],
    ['too many levels', `<jmeterTestPlan>${'<a>'.repeat(300)}`, 'nested more than 200 levels deep'],
  ])('is refused with %s', async (_, text, words) => {
    await expect(importPlan(text)).rejects.toMatchObject({ code: 'bad-input', message: expect.stringContaining(words) })
  })

  it('never expands entities that the file defines', async () => {
    const text = plan({}, group({}, http('Home', 'GET /'))).replace(
      '<jmeterTestPlan',
      '<!DOCTYPE x [<!ENTITY e SYSTEM "file:///etc/hostname">]><jmeterTestPlan',
    )
    const { spec } = await importPlan(text.replace('>/<', '>/&e;<'), { format: 'jmeter' })
    expect(spec.request.url).toBe(`${SHOP}/&e;`)
  })
})

describe('an HTTP sampler', () => {
  it('sends parameters in the URL or as a form, by its method', async () => {
    const parameters = { 'HTTPsampler.Arguments': argumentsOf({ q: 'red & blue', id: '${__Random(1,5)}' }) }
    const result = await importGroup(http('Search', 'GET /s?a=1', parameters), http('Save', 'POST /s', parameters))
    expect(requestsOf(result)).toMatchObject({
      Search: { url: `${SHOP}/s?a=1&q=red+%26+blue&id={{int 1 5}}` },
      Save: { url: `${SHOP}/s`, body: 'q=red+%26+blue&id={{int 1 5}}' },
    })
  })

  it('uploads files that are beside the plan, and keeps the part of a missing one', async () => {
    const file = (path: string): object => ({
      'HTTPFileArgs.files': [{ 'File.path': path, 'File.paramname': 'photo', 'File.mimetype': 'image/png' }],
    })
    const upload = (path: string): string => http(path, 'POST /upload', { 'HTTPsampler.Files': file(path) as never })
    const text = plan({}, group({}, upload('/home/ada/cat.png'), upload('dog.png')))
    const result = await importPlan(text, {}, readerOf({ 'cat.png': 'miau' }))
    expect(result.spec.steps).toMatchObject([
      {
        request: { multipart: [{ name: 'photo', filename: 'cat.png', contentType: 'image/png', base64: 'bWlhdQ==' }] },
      },
      { request: { multipart: [{ name: 'photo', filename: 'dog.png', base64: '' }] } },
    ])
    expect(skippedOf(result)).toEqual({ 'dog.png: dog.png': 'unreadable' })
  })

  it('sends the headers and defaults in its scope; the nearest takes precedence', async () => {
    const result = await importGroup(
      headers({ Accept: 'text/html', 'X-All': '1' }),
      element(
        'GenericController',
        'Api',
        {},
        headers({ accept: 'application/json' }),
        element('ConfigTestElement', 'Other server', {
          'HTTPSampler.domain': 'api.test',
          'HTTPSampler.protocol': 'https',
        }),
        http('Inside', 'GET /in', {}, headers({ 'X-One': '2' })),
      ),
      http('Outside', 'GET /out'),
    )
    expect(requestsOf(result)).toMatchObject({
      Inside: { url: 'https://api.test:8080/in', headers: { 'X-One': '2', accept: 'application/json', 'X-All': '1' } },
      Outside: { url: `${SHOP}/out`, headers: { Accept: 'text/html', 'X-All': '1' } },
    })
    expect(requestsOf(result)['Outside']!.headers).not.toHaveProperty('X-One')
  })

  it('sends the cookies that the plan defines for its host', async () => {
    const cookie = (name: string, domain: string): string =>
      `<elementProp name="${name}" elementType="Cookie"><stringProp name="Cookie.value">1</stringProp><stringProp name="Cookie.domain">${domain}</stringProp></elementProp>`
    const cookies = element('CookieManager', 'Cookies', { 'CookieManager.cookies': ['?'] }).replace(
      /<stringProp name="0">.*?<\/stringProp>/,
      cookie('a', 'shop.test') + cookie('b', 'other.test') + cookie('c', ''),
    )
    const { spec } = await importGroup(cookies, http('Home', 'GET /'))
    expect(spec.request.headers).toEqual({ Cookie: 'a=1' })
  })

  it('with a whole URL as its path ignores the parameters', async () => {
    const parameters = { 'HTTPsampler.Arguments': argumentsOf({ q: '1' }) }
    const { spec } = await importGroup(http('Search', 'GET https://other.test/s', parameters))
    expect(spec.request.url).toBe('https://other.test/s')
  })

  it.each([
    [true, 'user'],
    [false, 'iteration'],
  ])('leaves a cache to its thread group: with the same user %s, it lasts for the %s', async (isSame, cache) => {
    const settings = { clearEachIteration: isSame, 'CacheManager.controlledByThread': true }
    const page = http('Home', 'GET /', { 'HTTPSampler.image_parser': true })
    const users = group({ loops: 2 }, element('CacheManager', 'Cache', settings), page).replace(
      '</ThreadGroup>',
      `<boolProp name="ThreadGroup.same_user_on_next_iteration">${isSame}</boolProp>$&`,
    )
    const result = await importPlan(plan({}, users))
    expect(result.spec.steps).toMatchObject([{ embedded: { cache } }])
    expect(skippedOf(result)).toEqual({})
  })

  it.each(['rfc2109', 'rfc2965'])('reports the cookie policy %s, which sends other cookies', async (policy) => {
    const cookies = element('CookieManager', 'Cookies', { 'CookieManager.policy': policy })
    expect(Object.values(skippedOf(await importGroup(cookies, http('Page', 'GET /'))))).toEqual(['unread-setting'])
  })

  it('reports a Cache Manager that would prevent requests', async () => {
    const cache = (isCleared: boolean, useExpires = true): string =>
      element('CacheManager', 'Cache', { clearEachIteration: isCleared, useExpires })
    const page = http('Page', 'GET /')
    const skippedWith = async (users: object, ...inside: string[]): Promise<object> =>
      skippedOf(await importPlan(plan({}, group(users, ...inside))))
    expect(await skippedWith({ loops: 2 }, cache(true), page, http('Save', 'POST /'))).toEqual({})
    expect(await skippedWith({ users: 2 }, cache(false), page)).toEqual({})
    expect(await skippedWith({ loops: 2 }, cache(false), page)).toEqual({ 'Users / Cache': 'cache' })
    expect(await skippedWith({}, cache(true), page, page)).toEqual({ 'Users / Cache': 'cache' })
    // Without useExpires, the cache only sends conditional requests, which matters only for static files.
    expect(await skippedWith({ loops: 2 }, cache(false, false), page)).toEqual({})
    expect(await skippedWith({ loops: 2 }, cache(false, false), http('Logo', 'GET /logo.png'))).toEqual({
      'Users / Cache': 'cache',
    })
  })

  it('connects to the addresses that the plan gives for host names', async () => {
    const dns = element('DNSCacheManager', 'DNS', {
      'DNSCacheManager.hosts': [{ 'StaticHost.Name': 'shop.test', 'StaticHost.Address': '127.0.0.1' }],
    })
    const { spec, skipped } = await importGroup(dns, http('Home', 'GET /'))
    expect(spec.transport.resolve).toEqual(['shop.test:8080:127.0.0.1'])
    expect(skipped).toEqual([])
  })

  it('inserts a path from the data as it is', async () => {
    const csv = element('CSVDataSet', 'Traffic', { filename: 'traffic.csv', variableNames: 'host,path' })
    const result = await importPlan(
      plan({}, group({}, csv, headers({ Host: '${host}' }), http('Any', 'GET ${path}'))),
      {},
      readerOf({ 'traffic.csv': '' }),
    )
    expect(result.spec.request).toMatchObject({
      url: `${SHOP}/{{raw traffic.path}}`,
      headers: { Host: '{{traffic.host}}' },
    })
  })

  it('is delayed by the timers in its scope', async () => {
    const timer = (type: string, settings: object): string => element(type, type, settings as never)
    const { spec } = await importGroup(
      timer('ConstantTimer', { 'ConstantTimer.delay': '1000' }),
      http('First', 'GET /1'),
      http(
        'Second',
        'GET /2',
        {},
        timer('UniformRandomTimer', { 'ConstantTimer.delay': '500', 'RandomTimer.range': '200.0' }),
      ),
      element('TestAction', 'Wait', { 'ActionProcessor.action': 1, 'ActionProcessor.duration': '3000' }),
      http('Third', 'GET /3'),
    )
    expect(spec.steps!.map(({ thinkTime }) => thinkTime)).toEqual(['1.5s-1.7s', '5s', undefined])
  })
})

it.each(['http://other.test/a/${__UUID()}', '${base}/a/${__UUID()}'])(
  'the path %s replaces the default server',
  async (path) => {
    const { spec } = await importPlan(plan({ base: 'http://other.test' }, group({}, http('a', `GET ${path}`))))
    expect(spec.request.url).toBe('http://other.test/a/{{uuid}}')
  },
)
