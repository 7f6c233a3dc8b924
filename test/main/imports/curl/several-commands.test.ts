import { describe, expect, it } from 'vitest'
import { parseCurl } from '../../../../src/main/imports/curl/curl.ts'
import { imported, skippedOf } from '../imported.ts'

const stepsOf = (text: string): [string, unknown][] =>
  (parseCurl(text).spec.steps ?? []).map(({ request }) => [
    `${request.method} ${request.url}`,
    request.body ?? request.form ?? request.headers,
  ])

describe('several curl commands', () => {
  it.each<[string, string]>([
    [
      'copied from a browser for bash',
      "curl 'http://a.test/1' \\\n  -H 'x: 1' ;\ncurl 'http://a.test/2' \\\n  --data-raw '{\"n\":1}' -H 'content-type: application/json'",
    ],
    [
      'copied from a browser for cmd',
      'curl ^"http://a.test/1^" ^\r\n  -H ^"x: 1^" &\r\ncurl ^"http://a.test/2^" ^\r\n  --data-raw ^"^{^\\^"n^\\^":1^}^" -H ^"content-type: application/json^"',
    ],
    [
      'in a shell script',
      "#!/bin/sh\n# first\ncurl 'http://a.test/1' -H 'x: 1' > /dev/null\n\n# curl 'http://a.test/old'\ncurl 'http://a.test/2' -d '{\"n\":1}' -H 'content-type: application/json' | jq .\n",
    ],
    [
      'in a batch file',
      '@echo off\r\nrem both\r\ncurl "http://a.test/1" -H "x: 1"\r\ncurl "http://a.test/2" -d "{""n"":1}" -H "content-type: application/json"\r\n',
    ],
    [
      'copied from a terminal',
      "ada@host:~/shop$ curl http://a.test/1 -H 'x: 1'\nada@host:~/shop$ curl http://a.test/2 -d '{\"n\":1}' -H 'content-type: application/json'\n",
    ],
    [
      'in one line',
      "curl http://a.test/1 -H 'x: 1' && curl http://a.test/2 -d '{\"n\":1}' -H 'content-type: application/json'",
    ],
    [
      'joined with --next',
      "curl http://a.test/1 -H 'x: 1' --next http://a.test/2 -d '{\"n\":1}' -H 'content-type: application/json'",
    ],
  ])('%s become steps', (_, text) => {
    expect(stepsOf(text)).toEqual([
      ['GET http://a.test/1', { x: '1' }],
      ['POST http://a.test/2', '{"n":1}'],
    ])
  })

  it.each([
    'curl A\ncurl B\n# curl -X DELETE C',
    'curl A\n#curl -X DELETE C\n\necho next\ncurl B',
    'curl A | cat # curl C && curl C\ncurl B',
    'curl A || curl C\ncurl B',
    'curl A || { echo x; curl C; }\ncurl B',
    'curl A || \\\n  curl C\ncurl B',
    'curl A\nsleep 1\necho "# done"; curl B\nexit 0',
  ])('are only those that bash executes: %j', (text) => {
    const steps = stepsOf(text.replace(/\b[ABC]\b/g, 'http://a.test/$&'))
    expect(steps.map(([line]) => line)).toEqual(['GET http://a.test/A', 'GET http://a.test/B'])
  })

  it('list a command that is left out without its arguments', async () => {
    expect(skippedOf(await imported('curl http://a.test/ || curl -u a:secret http://b.test/'))).toEqual({
      '|| curl …': 'tail',
    })
  })

  it('send bodies that only look like forms unchanged', () => {
    const bodies = ['weather temp=82 1465839830', 'SELECT * FROM t WHERE id = 1']
    const steps = stepsOf(bodies.map((body) => `curl http://a.test/ -d '${body}'`).join('\n'))
    expect(steps.map(([, body]) => body)).toEqual(bodies)
  })

  it('move their own Origin and Referer to another server, but not those of another site', async () => {
    const text = ['a', 'b'].map(
      (from) => `curl http://a.test/${from} -H 'Origin: http://${from}.test' -H 'Referer: http://${from}.test/x'`,
    )
    const { spec } = await imported(text.join('\n'), { server: 'https://new.test/shop' })
    expect(spec.steps!.map(({ request }) => request.headers)).toEqual([
      { Origin: 'https://new.test', Referer: 'https://new.test/shop/x' },
      { Origin: 'http://b.test', Referer: 'http://b.test/x' },
    ])
  })

  it('follow redirects only if they have -L, and may begin with options of the shell', async () => {
    const { spec } = await imported('#!/bin/bash\nset -euo pipefail\n\ncurl -L http://a.test/1\ncurl http://a.test/2\n')
    expect([spec.transport.follow, spec.steps?.map(({ follow }) => follow)]).toEqual([true, [undefined, false]])
  })

  it.each([
    ['curl A\ncurl B', false],
    ['curl -f A\ncurl B', false],
    ['curl A && curl B', false],
    ['curl -f A && curl B', true],
    ['curl -f A 2>&1 >/dev/null && \\\n curl B', true],
    ['set -e\ncurl A\ncurl B', false],
    ['set -e # stop early\ncurl -sf A\ncurl B', true],
    ['set -o errexit; curl --fail-with-body A; curl B', true],
    ['#!/bin/sh -e\ncurl -f A\ncurl B', true],
    ['set -e\nset +e\ncurl -f A\ncurl B', false],
    ['curl -f A\nset -e\ncurl B', false],
    ['set -e\ncurl -f A || true\ncurl B', false],
    ['curl -f A || exit 1\ncurl B', true],
    ['set -e\ncurl -f A | cat\ncurl B', false],
    ['set -euo pipefail\ncurl -f A | cat\ncurl B', true],
    ['set -e\ncurl -f A --next B', false],
    ['curl --fail-early -f A --next B', true],
  ])('end at an error status as in bash: %j %s', async (text, stops) => {
    const { spec } = await imported(text.replace(/\b[AB]\b/g, 'http://a.test/$&'))
    expect(spec.steps?.[0]?.onFailure).toBe(stops ? undefined : 'fail-at-end')
  })

  it('can be selected and sent to another server, and each keeps its own authorization and cookies', async () => {
    const text = 'curl http://a.test/1 -u me:x ;\ncurl http://a.test/2 -b a=1 ;\ncurl http://b.test/3 -k'
    const all = await imported(text)
    expect(all).toMatchObject({
      format: 'curl',
      requests: ['GET /1', 'GET /2', 'GET /3'],
      spec: { cookies: false, transport: { insecure: true } },
    })
    expect(all.spec.steps?.map(({ request }) => request.headers)).toEqual([
      { Authorization: 'Basic bWU6eA==' },
      { Cookie: 'a=1' },
      {},
    ])
    const some = await imported(text, { select: ['/2', '/3'], server: 'http://127.0.0.1:9' })
    expect(some.spec.steps?.map(({ request }) => request.url)).toEqual(['http://127.0.0.1:9/2', 'http://127.0.0.1:9/3'])
    expect(skippedOf(some)).toEqual({ 'GET /1': 'not-selected' })
  })
})

it('doubled quotes in a single line are read as cmd syntax', () => {
  expect(
    parseCurl('curl "http://x/" -H "content-type: application/json" --data-binary "{""user"":""ada"",""n"":1}"').spec
      .request.body,
  ).toBe('{"user":"ada","n":1}')
  expect(parseCurl(`curl http://x/ -d "a""b" -H 'content-type: text/plain'`).spec.request.body).toBe('ab')
})

it('--compressed adds the Accept-Encoding header of curl, unless the command has one', () => {
  expect(parseCurl('curl http://x/ --compressed').spec.request.headers).toEqual({
    'Accept-Encoding': 'deflate, gzip, br, zstd',
  })
  expect(parseCurl("curl http://x/ -H 'accept-encoding: br' --compressed").spec.request.headers).toEqual({
    'accept-encoding': 'br',
  })
})
