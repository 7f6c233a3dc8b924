import { describe, expect, it } from 'vitest'
import { requestsOf, skippedOf } from '../../imported.ts'
import { element, group, headers, http, importGroup, importPlan, plan, rawBody, readerOf } from '../plan-text.ts'

/** Imports a request with this body. @param variables user defined variables of the plan. */
async function bodyOf(text: string, variables: Record<string, string> = {}, ...beside: string[]) {
  const result = await importPlan(
    plan(variables, group({ users: 3, loops: 2 }, ...beside, http('Send', 'POST /', rawBody(text)))),
  )
  return { ...result, body: Object.values(requestsOf(result))[0]!.body }
}

describe('texts of a JMeter plan', () => {
  it.each([
    ['${__UUID()}', '{{uuid}}'],
    ['${__UUID}', '{{uuid}}'],
    ['${__Random(1,10)}', '{{int 1 10}}'],
    ['${__Random(${low},10)}', '{{int 2 10}}'],
    ['${__RandomString(8,abcdefghijklmnopqrstuvwxyz)}', '{{string 8 a-z}}'],
    ['${__RandomString(8,ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789)}', '{{string 8}}'],
    ['${__RandomString(6,ABCDEF0123456789-)}', '{{string 6 ABCDEF0-9-}}'],
    ['${__RandomString(6,äöü)}', '{{string 6 "äöü"}}'],
    ['${__RandomString(6)}', '{{string 6}}'],
    ['${__RandomString(4,0123456789)}', '{{digits 4}}'],
    ['${__chooseRandom(red,dark blue,colour)}', '{{pick red "dark blue"}}'],
    ['${__time()}', '{{now}}'],
    ['${__time(/1000,)}', '{{now s}}'],
    ['${__time(YMD)}', '{{date yyyyMMdd}}'],
    ["${__time(yyyy-MM-dd'T'HH:mm:ssXXX)}", "{{date yyyy-MM-dd'T'HH:mm:ss'Z'}}"],
    ['${__timeShift(dd MM yyyy,,P2D,,)}', '{{date +2d "dd MM yyyy"}}'],
    ['${__timeShift(yyyy-MM-dd,,-PT1H,,)}', '{{date -1h yyyy-MM-dd}}'],
    ['${__timeShift(yyyy-MM-dd,today,P-4D,,)}', '{{date -4d yyyy-MM-dd}}'],
    ['${__timeShift(yyyy-MM-dd,,7D,,)}', '{{date yyyy-MM-dd}}'],
    ['${__timeShift(yyyy-MM-dd,,P${__Random(1,9)}D,,)}', '{{date +1d +9d yyyy-MM-dd}}'],
    ['${__timeShift(dd/MM/yyyy,31/12/2026,P2D,,)}', '02/01/2027'],
    ['${__P(name,Ada)} ${__property(x,,y)}', '{{vars.name}} {{vars.x}}'],
    ['${__counter(FALSE,)}', '{{seq}}'],
    ['${__base64Encode(ada:${low})}', 'YWRhOjI='],
    ['${__base64Encode(ada:${__RandomString(10,abc1,)})}', '{{base64 "ada:" draw.__RandomString_2_0_0}}'],
    ['${__chooseRandom(a\\,b,c,)}', '{{pick "a,b" c}}'],
    ['${__V(low)}', '{{vars.low}}'],
    ['${__threadGroupName}/${__samplerName()}', 'Users/Send'],
    ['{{x}} ${low}', "{{'{{'}}x}} {{vars.low}}"],
    ['a\\,b ${low}', 'a,b {{vars.low}}'],
    ['a\\,b ${', 'a\\,b ${'],
  ])('%s becomes %s', async (text, expected) => {
    const { body, skipped } = await bodyOf(text, { low: '2' })
    expect(body).toBe(expected)
    expect(skipped).toEqual([])
  })

  it('reads columns of CSV files without a data set', async () => {
    const request = http(
      'Send',
      'GET /?name=${__CSVRead(users.csv,1)}&id=${__CSVRead(users.csv,0)}${__CSVRead(users.csv,next)}&x=${__CSVRead(no.csv,0)}',
    )
    const result = await importPlan(plan({}, group({}, request)), {}, readerOf({ 'users.csv': '1,Ada\n2,Bob\n' }))
    expect(result.spec.request.url).toBe(
      'http://shop.test:8080/?name={{users.column2}}&id={{users.column1}}&x=${__CSVRead(no.csv,0)}',
    )
    expect(result.spec.data).toMatchObject({
      users: { csv: 'users.csv', columns: ['column1', 'column2'], header: false },
    })
    expect(skippedOf(result)).toEqual({ '${__CSVRead(no.csv,0)}': 'data-file' })
  })

  it.each([
    ['', '{{int 1 500}}'],
    ['user_000000', 'user_{{int 000001 500}}'],
    ['0', '{{int 1 500}}'],
  ])('writes random numbers as the format %j says', async (outputFormat, expected) => {
    const settings = { variableName: 'n', minimumValue: '1', maximumValue: '500', outputFormat }
    const result = await bodyOf('${n}', {}, element('RandomVariableConfig', 'Number', settings))
    expect(result.spec.draw).toEqual({ n: expected })
    expect(result.skipped).toEqual([])
  })

  it('takes whole lines and URLs from data', async () => {
    const data = (name: string): string =>
      element('CSVDataSet', name, { filename: `${name}.txt`, variableNames: name, delimiter: '\\n' })
    const request = http('Send', 'POST ${url}', { 'HTTPSampler.domain': '', ...rawBody('${json}') })
    const text = plan({}, group({}, data('url'), data('json'), request)).replace('>shop.test<', '><')
    const files = { 'url.txt': 'https://a.test/x?y=1\nhttps://a.test/z\n', 'json.txt': '[1,2]\n[3,4,5]\n' }
    const result = await importPlan(text, {}, readerOf(files))
    expect(result.spec.request).toMatchObject({ url: 'https://a.test/{{raw url.url}}', body: '{{json.json}}' })
    expect(result.spec.data).toMatchObject({ json: { columns: ['json'], delimiter: '\t' } })
    expect(result.skipped).toEqual([])
    const other = await importPlan(text, {}, readerOf({ ...files, 'url.txt': 'http://a.test/\nhttp://b.test/\n' }))
    expect(skippedOf(other)).toEqual({ 'url.url': 'several-servers' })
  })

  it('finds a data file whose absolute path is from another computer', async () => {
    const data = element('CSVDataSet', 'Users', { filename: '/root/shop/data/users.csv', variableNames: 'name' })
    const text = plan({}, group({}, data, http('Send', 'GET /${name}')))
    const result = await importPlan(text, {}, readerOf({ 'data/users.csv': 'Ada\n' }))
    expect(result.spec.data).toMatchObject({ users: { csv: 'data/users.csv' } })
    expect(result.skipped).toEqual([])
  })

  it('unknown functions and undefined variables are sent as written', async () => {
    const result = await bodyOf('${__groovy(foo("a\\,b"))} ${nothing}')
    expect(result.body).toBe('${__groovy(foo("a\\,b"))} ${nothing}')
    expect(skippedOf(result)).toEqual({ '${__groovy(foo("a\\,b"))}': 'untranslated' })
  })

  it('a property without a value comes from the environment', async () => {
    const result = await bodyOf('${__P(api.key)}')
    expect(result).toMatchObject({ body: '{{env.api_key}}', spec: { env: { api_key: '' } } })
    expect(skippedOf(result)).toEqual({ '${__P(api.key)}': 'default-property' })
  })

  it('a random date lies between two days', async () => {
    const inDays = (days: number): string => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10)
    const { body } = await bodyOf(`\${__RandomDate(,${inDays(-3)},${inDays(10)},,)}`)
    expect(body).toMatch(/^\{\{date -[34]d \+(?:9|10)d yyyy-MM-dd\}\}$/)
  })

  it('a text is read in the encoding that the plan gives it, and refused in another than UTF-8', async () => {
    const read = (encoding: string) => {
      const body = rawBody(`\${__FileToString(city.txt,${encoding},)}`)
      return importPlan(plan({}, group({}, http('Send', 'POST /', body))), {}, () => Buffer.from('Köln', 'latin1'))
    }
    expect((await read('ISO-8859-1')).spec.request.body).toBe('Köln')
    await expect(read('')).rejects.toThrow('city.txt is not text in UTF-8')
  })

  it('properties and texts are read from files beside the plan', async () => {
    const body = rawBody('${__P(key,1)} ${__P(other,2)} ${__eval(${__FileToString(data/order.txt,,)})}')
    const files = { 'user.properties': '# for tests\nkey = A7\n', 'data/order.txt': 'id ${__Random(1,9)}' }
    const result = await importPlan(plan({}, group({}, http('Send', 'POST /', body))), {}, readerOf(files))
    expect(result.spec.request.body).toBe('{{vars.key}} {{vars.other}} id {{int 1 9}}')
    expect(result.spec.vars).toEqual({ key: 'A7', other: '2' })
    expect(result.skipped).toEqual([])
  })

  it('the number of a user stays the same in all of its iterations', async () => {
    const result = await bodyOf('user${__threadNum}')
    expect(result.body).toBe('user{{user_of_3.number}}')
    expect(result.spec.data).toMatchObject({ user_of_3: { mode: 'user', rows: 3, content: 'number\n1\n2\n3\n' } })
  })

  it('a random value with a name is the same wherever it is used', async () => {
    const random = element('RandomVariableConfig', 'Pet', { variableName: 'pet', minimumValue: '1', maximumValue: '6' })
    const result = await bodyOf('${pet} ${pet} ${__Random(1,9,id)} ${id}', {}, random)
    expect(result.body).toBe('{{draw.pet}} {{draw.pet}} {{draw.id}} {{draw.id}}')
    expect(result.spec.draw).toEqual({ pet: '{{int 1 6}}', id: '{{int 1 9}}' })
  })

  it('a data file without column names has them in its first row', async () => {
    const csv = element('CSVDataSet', 'Users', {
      filename: 'data/users.csv',
      delimiter: '\\t',
      recycle: false,
      stopThread: true,
    })
    const text = plan({}, group({}, csv, http('Send', 'GET /?q=${name}')))
    const result = await importPlan(text, {}, readerOf({ 'data/users.csv': 'id\tname\n1\tAda\n' }))
    expect(result.spec.request.url).toBe('http://shop.test:8080/?q={{users.name}}')
    expect(result.spec.data).toEqual({ users: { csv: 'data/users.csv', delimiter: '\t', mode: 'unique' } })
    expect(result.skipped).toEqual([])
    // The console cannot read files, but knows those that were opened with the plan.
    const opened = await importPlan(text, { dataFiles: [{ name: 'users.csv', text: 'id\tname\n1\tAda\n' }] })
    expect(opened.spec.request.url).toBe('http://shop.test:8080/?q={{users.name}}')
    expect(opened.spec.data).toEqual(result.spec.data)
  })

  it.each([
    ['id,name,mail', { columns: ['id', 'column_2', 'column_3'] }, '{{users.id}}'],
    ['7', { columns: ['id'] }, '{{users.id}}{{draw.name}}'],
  ])('a data file can have more or fewer columns than names: %s', async (row, columns, expected) => {
    const variableNames = row === '7' ? 'id,name' : 'id'
    const csv = element('CSVDataSet', 'Users', { filename: 'users.csv', variableNames })
    const text = plan({}, group({}, csv, http('Send', 'POST /', rawBody(row === '7' ? '${id}${name}' : '${id}'))))
    const { spec, skipped } = await importPlan(text, {}, readerOf({ 'users.csv': `${row}\n` }))
    expect(spec.data!['users']).toMatchObject(columns)
    expect(spec.request.body).toBe(expected)
    expect(skipped).toEqual([])
  })

  it('a data file can have columns without a name', async () => {
    const text = plan({}, group({}, element('CSVDataSet', 'Users', { filename: 'u.csv' }), http('Send', 'GET /${id}')))
    const { spec } = await importPlan(text, {}, readerOf({ 'u.csv': 'id,,\n1,a,b\n' }))
    expect(spec.data!['u']).toMatchObject({ columns: ['id', 'column_2', 'column_3'], header: true })
  })

  it('a data file can have rows of different lengths', async () => {
    const settings = { filename: 'users.csv', variableNames: 'id,name', ignoreFirstLine: true }
    const text = plan({}, group({}, element('CSVDataSet', 'Users', settings), http('Send', 'GET /${id}/${name}')))
    const { spec } = await importPlan(text, {}, readerOf({ 'users.csv': 'id,name\n1\n2,Ada,x\n' }))
    expect(spec.data).toMatchObject({ users: { columns: ['id', 'name'], loose: { delimiter: ',' } } })
  })

  it.each([
    [{}, 'seq', undefined],
    [{ end: '4' }, 'step.n', { count: 'n', to: 4, shared: true }],
    [{ end: '6' }, 'seq', undefined],
    [{ start: '10', incr: '5', format: '000' }, 'step.n', { count: 'n', from: 10, by: 5, digits: 3, shared: true }],
    [{ per_user: true }, 'step.n', { count: 'n' }],
  ])('a counter with %o becomes a sequence', async (settings, variable, count) => {
    const all = { name: 'n', start: '1', incr: '1', end: '', ...settings }
    const counter = element(
      'CounterConfig',
      'Counter',
      Object.fromEntries(Object.entries(all).map(([name, value]) => [`CounterConfig.${name}`, value])),
    )
    const result = await bodyOf('${n}', {}, counter)
    expect(result.body).toBe(`{{${variable}}}`)
    expect(result.spec.flow?.[0]).toEqual(count)
    expect(result.skipped).toEqual([])
  })

  it('user parameters can contain functions', async () => {
    const parameters = element('UserParameters', 'New user', {
      'UserParameters.names': ['name', 'mail'],
      'UserParameters.thread_values': [['${__RandomString(5,abc)}', '${name}@shop.test']],
    })
    const { body, spec } = await bodyOf('${name} ${mail}', {}, parameters)
    expect(body).toBe('{{draw.name}} {{draw.mail}}')
    expect(spec.draw).toEqual({ name: '{{string 5 abc}}', mail: '{{draw.name}}@shop.test' })
  })

  it('user parameters become rows', async () => {
    const parameters = element('UserParameters', 'Names', {
      'UserParameters.names': ['first', 'last'],
      'UserParameters.thread_values': [
        ['Ada', 'Lovelace'],
        ['Alan', 'Turing'],
      ],
    })
    const result = await bodyOf('${last}, ${first}', {}, parameters)
    expect(result.body).toBe('{{Names.last}}, {{Names.first}}')
    expect(result.spec.data).toMatchObject({ Names: { content: 'first,last\nAda,Lovelace\nAlan,Turing\n' } })
  })
})

describe('extractors of a JMeter plan', () => {
  const regex = (settings: Record<string, string>): string =>
    element('RegexExtractor', 'R', {
      'RegexExtractor.refname': 'v',
      'RegexExtractor.template': '$1$',
      'RegexExtractor.match_number': '1',
      ...settings,
    })
  const json = (path: string, match = '1'): string =>
    element('JSONPostProcessor', 'J', {
      'JSONPostProcessor.referenceNames': 'v',
      'JSONPostProcessor.jsonPathExprs': path,
      'JSONPostProcessor.match_numbers': match,
    })
  it.each([
    ['a JSON path', json('$.items[0].id'), '$.items[0].id'],
    ['a random element', json('data.[*].id', '0'), '$.data[*].id random'],
    ['a member at any depth', json('.token'), '$..token'],
    ['a condition', json("$..links[?(@.rel=='self')].href"), '$..links[?(@.rel == "self")].href'],
    [
      'a default value',
      regex({ 'RegexExtractor.regex': 'id=(\\d+)', 'RegexExtractor.default': 'none' }),
      'body "id=(\\\\d+)" or "none"',
    ],
    [
      'a path in a header',
      regex({ 'RegexExtractor.regex': 'orders/(\\d+)', 'RegexExtractor.useHeaders': 'true' }),
      'header * "orders/(\\\\d+)"',
    ],
    ['a regular expression', regex({ 'RegexExtractor.regex': 'id="(\\d+)"' }), 'body "id=\\"(\\\\d+)\\""'],
    [
      'the second group',
      regex({ 'RegexExtractor.regex': '(a)([(]b)', 'RegexExtractor.template': '$2$' }),
      'body "(?:a)([(]b)"',
    ],
    [
      'a header',
      regex({
        'RegexExtractor.regex': 'Location: (.+)',
        'RegexExtractor.useHeaders': 'true',
        'RegexExtractor.match_number': '2',
      }),
      'header location "(.+)" 2',
    ],
    ['a path of a plugin', element('JSONPathExtractor', 'P', { VAR: 'v', JSONPATH: '$.items[0].id' }), '$.items[0].id'],
    [
      'text between boundaries',
      element('BoundaryExtractor', 'B', {
        'BoundaryExtractor.refname': 'v',
        'BoundaryExtractor.lboundary': 'key=(',
        'BoundaryExtractor.rboundary': ')',
      }),
      'body "(?s)key=\\\\((.*?)\\\\)" random',
    ],
    [
      'a CSS selector',
      element('HtmlExtractor', 'H', {
        'HtmlExtractor.refname': 'v',
        'HtmlExtractor.expr': 'input[name=csrf]',
        'HtmlExtractor.attribute': 'value',
      }),
      'input csrf random',
    ],
    [
      'an XPath',
      element('XPathExtractor', 'X', {
        'XPathExtractor.refname': 'v',
        'XPathExtractor.xpathQuery': "//input[@type='hidden'][@name='csrf']/@value",
      }),
      `xpath "//input[@type='hidden'][@name='csrf']/@value"`,
    ],
  ])('with %s become extractions', async (_, extractor, expected) => {
    const { spec, skipped } = await importGroup(http('A', 'GET /a', {}, extractor), http('B', 'GET /b/${v}'))
    const fallback = expected.includes(' or ') ? '' : /^(?:\$|xpath)/.test(expected) ? ' or ""' : ' or keep'
    expect(spec.steps).toMatchObject([
      { extract: { v: expected + fallback } },
      { request: { url: expect.stringMatching(/\/b\/\{\{step\.v\}\}$/) } },
    ])
    expect(skipped).toEqual([])
  })

  it('can be used in a text in Base64', async () => {
    const { spec, skipped } = await importGroup(
      http('A', 'GET /a', {}, json('$.token')),
      http('B', 'GET /b/${__base64Encode(ada:${v})}'),
    )
    expect(spec.steps).toMatchObject([
      { extract: { v: '$.token or ""' } },
      { request: { url: expect.stringMatching(/\/b\/\{\{base64 "ada:" step\.v\}\}$/) } },
    ])
    expect(skipped).toEqual([])
  })

  it('are left out if unused, and reported if they cannot be converted', async () => {
    const result = await importGroup(
      http(
        'A',
        'GET /a',
        {},
        json('$.items.length()'),
        element('JSONPostProcessor', 'Unused', { 'JSONPostProcessor.referenceNames': 'w' }),
        element('JDBCPostProcessor', 'Query'),
      ),
      http('B', 'GET /b/${v}'),
    )
    expect(result.spec.steps![0]).not.toHaveProperty('extract')
    expect(skippedOf(result)).toEqual({ 'A / J: v': 'extraction', 'A / Query': 'unsupported' })
  })

  it('apply to all requests in their scope, and the nearest wins', async () => {
    const { spec } = await importGroup(
      json('$.token'),
      http('A', 'GET /a'),
      http('B', 'GET /b/${v}', {}, json('$.other')),
    )
    expect(spec.steps!.map(({ extract }) => extract)).toEqual([{ v: '$.token or ""' }, { v: '$.other or ""' }])
  })

  it('can extract links, which are relative to the server of the previous request', async () => {
    const text = plan(
      {},
      group({}, http('A', 'GET /a', { 'HTTPSampler.domain': 'a.test' }, json('$.next')), http('B', 'GET ${v}')),
    ).replace('<stringProp name="HTTPSampler.domain">shop.test</stringProp>', '')
    const { spec, skipped } = await importPlan(text)
    expect(spec.steps![1]!.request.url).toBe('http://a.test:8080/{{raw step.v}}')
    expect(skipped).toEqual([])
  })

  it('provide several matches as numbered variables', async () => {
    const { spec } = await importGroup(http('A', 'GET /a', {}, json('$.ids[*]', '-1')), http('B', 'GET /b/${v_2}'))
    expect(spec.steps![0]!.extract).toEqual({ v_2: '$.ids[*] 2 or keep' })
  })
})

describe('assertions of a JMeter plan', () => {
  const response = (field: string, type: number, ...patterns: string[]): string =>
    element('ResponseAssertion', 'A', {
      'Asserion.test_strings': patterns,
      'Assertion.test_field': `Assertion.${field}`,
      'Assertion.test_type': type,
    })
  it.each([
    ['the status', response('response_code', 8, '201'), ['status == 201']],
    ['several statuses', response('response_code', 33, '200', '3..'), ['status in 200,300-399']],
    ['another status', response('response_code', 12, '500'), ['status != 500']],
    ['a pattern of the status', response('response_code', 1, '[23]\\d\\d'), ['status in 200-399']],
    [
      'a part of the status',
      response('response_code', 2, '20'),
      ['status < 400', 'status in 120,200-209,220,320,420,520'],
    ],
    ['the text of the status', response('response_message', 16, 'Created'), ['status == 201']],
    [
      'texts in the body',
      response('response_data', 16, 'a.b', '${word}'),
      ['body contains "a.b"', 'body contains "ok"'],
    ],
    ['no text in the body', response('response_data', 20, 'error'), ['body not contains "error"']],
    ['a pattern in the body', response('response_data', 2, '"id":\\d+'), ['body matches "\\"id\\":\\\\d+"']],
    ['one of several texts', response('response_data', 48, 'a.', 'b'), ['body matches "(?:a\\\\.)|(?:b)"']],
    [
      'a header',
      response('response_headers', 16, 'Content-Type: text/html'),
      ['header content-type contains "text/html"'],
    ],
    ['the first line of a response', response('response_headers', 16, 'HTTP/1.1 200 OK'), ['status == 200']],
    ['a text in any header', response('response_headers', 16, 'max-age=0'), ['header * contains "max-age=0"']],
    ['its end', response('response_headers', 2, '201 Created'), ['status == 201']],
    ['a status and an empty text', response('response_code', 2, '401', ''), ['status < 400', 'status == 401']],
    ['the duration', element('DurationAssertion', 'D', { 'DurationAssertion.duration': '500' }), ['duration <= 500ms']],
    [
      'the size',
      element('SizeAssertion', 'S', { 'SizeAssertion.size': '100', 'SizeAssertion.operator': 3 }),
      ['size > 100b'],
    ],
    ['a JSON path', element('JSONPathAssertion', 'J', { JSON_PATH: '$.ok' }), ['$.ok exists']],
    [
      'a number at a JSON path',
      element('JSONPathAssertion', 'J', {
        JSON_PATH: '$.n',
        EXPECTED_VALUE: '5',
        JSONVALIDATION: true,
        ISREGEX: false,
      }),
      ['$.n == 5', '$.n matches "^(?:5)$"'],
    ],
    [
      'a pattern at a JSON path',
      element('JSONPathAssertion', 'J', { JSON_PATH: '$.n', EXPECTED_VALUE: '\\d+', JSONVALIDATION: true }),
      ['$.n matches "^(?:\\\\d+)$"'],
    ],
    [
      'a text at a JSON path',
      element('JSONPathAssertion', 'J', { JSON_PATH: '$.n', EXPECTED_VALUE: 'Ada', JSONVALIDATION: true }),
      ['$.n == "Ada"'],
    ],
  ])('of %s become checks', async (_, assertion, checks) => {
    const { spec, skipped } = await importPlan(plan({ word: 'ok' }, group({}, http('Home', 'GET /', {}, assertion))))
    expect(spec.checks).toEqual(checks)
    expect(skipped).toEqual([])
  })

  it('apply to all requests in their scope', async () => {
    const result = await importGroup(
      response('response_code', 8, '200'),
      http('A', 'GET /a'),
      http('B', 'GET /b', {}, element('XMLAssertion', 'Xml')),
    )
    expect(result.spec.steps!.map(({ checks }) => checks)).toEqual([['status == 200'], ['status == 200']])
    expect(skippedOf(result)).toEqual({ 'B / Xml': 'unchecked' })
  })
})

describe('logins of a JMeter plan', () => {
  it('computed in a header become Basic authentication', async () => {
    const csv = element('CSVDataSet', 'Users', { filename: 'users.csv', variableNames: 'name,key' })
    const auth = headers({ Authorization: 'Basic ${__base64Encode(${name}:${key})}' })
    const { spec, skipped } = await importPlan(
      plan({}, group({}, csv, auth, http('A', 'GET /a'))),
      {},
      readerOf({ 'users.csv': '' }),
    )
    expect(spec).toMatchObject({
      auth: { type: 'basic', username: '{{users.name}}', password: '{{users.key}}' },
      request: { headers: {} },
    })
    expect(skipped).toEqual([])
  })

  it('apply only to the requests in their scope', async () => {
    const login = headers({ Authorization: 'Basic ${__base64Encode(${__P(id)}:${__P(secret)})}' })
    const token = element('JSONPostProcessor', 'Token', {
      'JSONPostProcessor.referenceNames': 'token',
      'JSONPostProcessor.jsonPathExprs': '$.access_token',
    })
    const result = await importGroup(
      http('Log in', 'POST /token', {}, login, token),
      http('Orders', 'GET /orders', {}, headers({ Authorization: 'Bearer ${token}' })),
      http('Home', 'GET /'),
    )
    expect(Object.values(requestsOf(result)).map((request) => request.headers)).toEqual([
      { Authorization: 'Basic {{base64 env.id ":" env.secret}}', 'Content-Type': expect.stringContaining('form') },
      { Authorization: 'Bearer {{step.token}}' },
      {},
    ])
    expect(skippedOf(result)).toEqual({ '${__P(id)}': 'default-property', '${__P(secret)}': 'default-property' })
  })

  it.each([
    ['DIGEST', '', 'digest', 'ada', {}],
    ['BASIC', 'CORP', 'basic', 'CORP\\ada', { 'Domain CORP': 'ntlm-domain' }],
    ['BASIC_DIGEST', 'shop.test', 'basic', 'SHOP.TEST\\ada', {}],
  ])('become a login by the mechanism %s and the domain "%s"', async (mechanism, domain, type, username, skipped) => {
    const entry = Object.entries({ username: 'ada', password: 'x', mechanism, domain })
    const list = [Object.fromEntries(entry.map(([name, value]) => [`Authorization.${name}`, value]))]
    const result = await importGroup(
      element('AuthManager', 'Logins', { 'AuthManager.auth_list': list }),
      http('A', 'GET /'),
    )
    expect([result.spec.auth, skippedOf(result)]).toEqual([{ type, username, password: 'x' }, skipped])
  })

  it('become Basic authentication where their URL matches', async () => {
    const manager = element('AuthManager', 'Logins', {
      'AuthManager.auth_list': [
        {
          'Authorization.url': 'http://shop.test:8080/admin',
          'Authorization.username': 'ada',
          'Authorization.password': 'x',
        },
      ],
    })
    const { spec } = await importGroup(manager, http('A', 'GET /admin'), http('B', 'GET /', {}, headers({ A: '1' })))
    expect(spec.steps!.map(({ request }) => request.headers)).toEqual([{ Authorization: 'Basic YWRhOng=' }, { A: '1' }])
  })
})
