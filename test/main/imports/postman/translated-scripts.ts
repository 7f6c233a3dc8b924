/** Scripts that are translated to plain steps. */

/** Each sets `x`, with this extraction. */
export const EXTRACTING = [
  ["pm.environment.set('x', pm.response.json().access_token)", '$.access_token as string'],
  [
    "const json = pm.response.json(); pm.collectionVariables.set('x', json.data.items[0].id)",
    '$.data.items[0].id as string',
  ],
  [
    "var data = JSON.parse(responseBody); postman.setEnvironmentVariable('x', data['odd key'])",
    '$["odd key"] as string',
  ],
  ["const { user: { id } } = pm.response.json(); pm.globals.set('x', id)", '$.user.id as string'],
  ["pm.variables.set('x', pm.response.json()?.token?.value)", '$.token.value as string'],
  ["const list = pm.response.json(); pm.environment.set('x', list[list.length - 1].id)", '$[-1].id as string'],
  [
    "const read = () => pm.response.json()\nconst body = read()\npm.environment.set('x', String(body.id))",
    '$.id as string',
  ],
  ["pm.environment.set('x', JSON.parse(responseBody))", '$ as string'],
  [
    "const item = pm.response.json().items.find((one) => one.name === 'a' && one.n > 1)\npm.environment.set('x', item.id)",
    '$.items[?(@.name == "a" && @.n > 1)].id as string',
  ],
  [
    "pm.environment.set('x', pm.response.json().find((one) => one.on).id)",
    '$[?(@.on && @.on != null && @.on != false && @.on != 0 && @.on != "")].id as string',
  ],
  ["pm.environment.set('x', pm.response.headers.get('X-Token'))", 'header x-token'],
  ["postman.setGlobalVariable('x', postman.getResponseHeader('ETag'))", 'header etag'],
  ["pm.environment.set('x', pm.response.headers.get('Location').split('/').pop())", 'header location "([^/]*)$"'],
  [
    "pm.environment.set('x', responseHeaders['Location'].match(/orders\\/(\\d+)/)[1])",
    'header location "orders/(\\\\d+)"',
  ],
  ["pm.environment.set('x', pm.cookies.get('sid'))", 'cookie sid'],
  ["pm.environment.set('x', pm.response.json().role ?? 'guest')", '$.role joined or "guest"'],
  ["pm.environment.set('x', pm.response.headers.get('X-Page') ?? 1)", 'header x-page or "1"'],
  ["pm.environment.set('x', JSON.stringify(pm.response.json().ids))", '$.ids as json'],
  ["const j = pm.response.json(); if (j.ids) pm.environment.set('x', j.ids)", '$.ids joined'],
  ["pm.environment.set('x', pm.response.code)", 'status'],
]

/** Each sets `x` to `id` if the response is as usual. */
export const EXTRACTING_IF = [
  "if (pm.response.code === 200) { pm.environment.set('x', pm.response.json().id) }",
  "const j = pm.response.json()\nif (j && j.id) pm.environment.set('x', j.id)\nelse console.log('no id')",
  "const j = pm.response.json()\nif (!j.id) {\n  console.log('no id')\n  return\n}\npm.environment.set('x', j.id)",
  "try { pm.environment.set('x', pm.response.json().id) } catch (error) { console.log(error) }",
  "pm.test('ok', () => {\n  pm.environment.set('x', pm.response.json().id)\n})",
  "const j = pm.response.json(); j.id && pm.environment.set('x', j.id)",
  "let j\npm.test('t', () => pm.expect(() => { j = pm.response.json() }).to.not.throw())\nif (j) pm.environment.set('x', j.id)",
]

/** With their checks. */
export const TESTING = [
  ["pm.test('t', () => pm.response.to.have.status(201))", ['status == 201']],
  ["pm.test('t', function () { pm.response.to.have.status('Created') })", ['status == 201']],
  [
    "pm.test('t', () => { pm.response.to.be.ok; pm.response.to.not.be.error })",
    ['status == 200', 'status in 100-199,200-299,300-399'],
  ],
  ["pm.test('t', () => pm.expect(pm.response.code).to.be.oneOf([200, 201]))", ['status in 200,201']],
  ["pm.test('t', () => pm.expect(pm.response).to.have.property('status', 'OK'))", ['status == 200']],
  ["tests['t'] = responseCode.code === 200 || responseCode.code === 204", ['status in 200,204']],
  ["tests['t'] = responseTime < 500 && responseBody.has('id')", ['duration < 500ms', 'body contains "id"']],
  ["pm.test('t', () => pm.expect(pm.response.responseTime).to.be.below(200))", ['duration < 200ms']],
  ["pm.test('t', () => pm.response.to.have.responseTime.below(200))", ['duration < 200ms']],
  ["const j = pm.response.json(); pm.test('t', () => pm.expect(j.n).to.eql(5))", ['$.n == 5']],
  ["pm.expect(pm.response.json().user.name).to.equal('Ada')", ['$.user.name == "Ada"']],
  ["pm.expect(pm.response.json()).to.have.property('id')", ['$.id exists']],
  ["pm.expect(pm.response.json()).to.have.nested.property('a.b[0]', true)", ['$.a.b[0] == true']],
  ["pm.expect(pm.response.json()).to.not.have.property('error')", ['$.error not exists', '$ exists']],
  ["pm.expect(pm.response.json()).to.have.all.keys('a', 'b')", ['$.a exists', '$.b exists', '$ length == 2']],
  ['pm.expect(pm.response.json().items.length).to.be.above(0)', ['$.items length > 0', '$.items is not object']],
  ["pm.expect(pm.response.json()).to.be.an('array').that.is.not.empty", ['$ is array', '$ length != 0']],
  ['pm.expect(pm.response.json()).to.have.lengthOf.at.least(2)', ['$ length >= 2', '$ is not object']],
  ['pm.expect(pm.response.json().n).to.be.within(1, 9)', ['$.n >= 1', '$.n <= 9']],
  ["pm.expect(pm.response.text()).to.include('ready')", ['body contains "ready"']],
  [
    'pm.expect(pm.response.json().id).to.match(/^a\\d+$/i)',
    ['$.id matches "(?i)^a\\\\d+$"', '$.id is not object', '$.id is not array'],
  ],
  ["pm.response.to.have.header('Content-Type')", ['header content-type exists']],
  ["pm.expect(pm.response.headers.get('Content-Type')).to.include('json')", ['header content-type contains "json"']],
  ["tests['t'] = postman.getResponseHeader('ETag')", ['header etag matches "."']],
  ["pm.response.to.have.jsonBody('a.b')", ['$.a.b exists']],
  ["pm.response.to.have.body('pong')", ['body == "pong"']],
  [
    'pm.response.to.have.status(200)\nif (pm.response.code === 200) pm.expect(pm.response.json().id).to.exist',
    ['status == 200', '$.id is set'],
  ],
]

/** The text after `pm.expect`, with values of `j.v` for which it passes and fails in newman 6.2. */
export const ASSERTIONS = [
  ['(j.v).to.exist', [0, '', false, []], [null, undefined]],
  ['(j.v).to.not.exist', [null, undefined], [0, '']],
  ['(j.v).to.be.ok', [1, 'a', []], [0, '', false, null]],
  ['(j.v).to.not.be.empty', ['[]', [1], { a: 1 }], ['', [], {}, null, 5, undefined]],
  ['(j.v).to.be.empty', ['', [], {}], ['a', null, 0, undefined]],
  ["(j.v).to.have.keys('a')", [{ a: null }], [{ a: 1, b: 2 }, {}]],
  ["(j.v).to.include.keys('a')", [{ a: 1, b: 2 }], [{}]],
  ["(j.v).to.not.have.any.keys('a', 'b')", [{}], [{ b: 1 }, null]],
  ["(j.v).to.be.a('string')", ['', '1'], [1, null]],
  ["(j.v).to.be.an('array')", [[]], ['[]', {}]],
  ["(j.v).to.be.an('object')", [{}], [[], null]],
  ["(typeof j.v).to.eql('object')", [{}, [], null], ['a', undefined]],
  ['(Array.isArray(j.v)).to.be.true', [[]], ['a', {}]],
  ['(j.v.length).to.be.above(0)', ['a', [1]], ['', [], { a: 1 }, 5]],
  ['(j.v).to.have.lengthOf(2)', ['ab', [1, 2]], [[1], { a: 1, b: 2 }]],
  ["(j.v).to.include('a')", ['ab', ['a']], [['ab'], { a: 1 }]],
  ["(j.v).to.not.include('a')", ['b', ['ab']], ['ab', null, undefined]],
  ['(j.v).to.match(/a/)', ['ab'], [{ a: 1 }]],
  ['(j.v).to.be.oneOf([1, 5])', [1], ['1']],
  ["(j.v).to.have.property('a.b')", [{ 'a.b': 1 }], [{ a: { b: 1 } }]],
  ["(j.v).to.not.have.property('a')", [{}], [null, undefined]],
  ['(j.v.a).to.be.undefined', [{}], [null, undefined]],
  ['(j.v?.a).to.be.undefined', [{}, null, undefined], [{ a: 1 }]],
  ['(j.v != null).to.be.true', [0], [null, undefined]],
  ['(j.other && j.v).to.be.ok', [], [1]],
]
