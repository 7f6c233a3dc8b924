import { existsSync } from 'node:fs'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { importText } from '../../../src/main/imports/import-text.ts'
import { importInThread } from '../../../src/main/imports/in-thread.ts'
import { AppError } from '../../../src/shared/errors.ts'
import { imports } from '../../../src/shared/messages/en/imports.ts'
import { MASK } from '../../../src/shared/task/masking.ts'
import { parseTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { entries } from '../../support/entries.ts'
import { corpus, imported } from './imported.ts'
import type { Imported, ImportInput } from '../../../src/shared/contract/contract.ts'

const FILES = [
  'chrome.har',
  'firefox.har',
  'charles.har',
  'petstore-3.0.yaml',
  'events-3.1.json',
  'shop-2.1.postman.json',
  'old-2.0.postman.json',
  'inspect.k6.json',
  'targets.vegeta.txt',
  'targets.vegeta.jsonl',
]

/** Imports the text. The result must be a valid task with known messages, or an error with a hint. */
async function importOrRefuse(input: ImportInput): Promise<Imported | null> {
  try {
    const result = await importText(input)
    expect(parseTaskSpec(result.spec)).toMatchObject({ ok: true, value: result.spec })
    for (const { key } of [...result.taken, ...result.skipped.map(({ sentence }) => sentence)])
      expect(imports).toHaveProperty([key])
    return result
  } catch (error) {
    if (!(error instanceof AppError)) throw error
    expect(error).toMatchObject({ code: 'bad-input', hint: expect.stringMatching(/./) })
    return null
  }
}

describe('format detection', () => {
  it.each([
    ['curl', "curl 'http://x/' -H 'a: b'"],
    ['curl', '$ curl.exe http://x/'],
    ['curl', '```sh\ncurl http://x/\n```\n'],
    ['k6', '\n```json\n{"vus":3}\n```'],
    ['k6', 'vus: 3\rduration: 10s\r'],
    ['har', corpus('charles.har')],
    ['openapi', corpus('petstore-3.0.yaml')],
    ['openapi', corpus('events-3.1.json')],
    ['postman', corpus('shop-2.1.postman.json')],
    ['postman', corpus('old-2.0.postman.json')],
    ['k6', corpus('inspect.k6.json')],
    ['vegeta', corpus('targets.vegeta.txt')],
    ['vegeta', corpus('targets.vegeta.jsonl')],
    ['artillery', 'config:\n  target: https://a.test\nscenarios:\n  - flow:\n      - get: { url: /orders }\n'],
    ['k6', 'vus: 3\nduration: 10s\n'],
    [
      'taurus',
      'execution:\n- concurrency: 10\n  hold-for: 1m\n  scenario: quick\nscenarios:\n  quick:\n    requests: [https://a.test/]\n',
    ],
    ['taurus', 'execution: { scenario: quick }\nscenarios: { quick: { requests: [https://a.test/] } }'],
    ['insomnia', '{"_type":"export","resources":[{"_type":"request","_id":"r","url":"https://a.test/"}]}'],
    ['insomnia', 'type: collection.insomnia.rest/5.0\ncollection:\n- url: https://a.test/\n  method: GET\n'],
  ])('recognises %s', async (format, text) => {
    expect((await imported(text)).format).toBe(format)
  })

  it.each<[string, string, string]>([
    [
      'an invalid task file',
      'schema: stampede.task/1\nload: { rate: fast }\nrequest: { url: http://x }',
      'not a valid rate',
    ],
    [
      'a fetch call with program code',
      'fetch("https://x/", { body: JSON.stringify(order) });',
      'was not copied from a browser',
    ],
    ['JMeter', '<?xml version="1.0"?><jmeterTestPlan/>', 'JMeter'],
    ['other XML', '<?xml version="1.0"?><plan/>', 'XML'],
    ['a web page', '<!DOCTYPE html><html></html>', 'web page'],
    ['Artillery without scenarios', 'config:\n  target: https://a.test\n  phases:\n    - duration: 60\n', 'Artillery'],
    ['an Insomnia file without requests', 'type: collection.insomnia.rest/5.0\nname: Shop\ncollection: []', 'Insomnia'],
    ['an Insomnia export without requests', '{"_type":"export","resources":[]}', 'Insomnia'],
    ['an empty text', '  \n', 'is empty'],
    ['plain text', 'Dear all,\nplease find attached', 'This format cannot be imported'],
    ['other JSON', '{"a":1}', 'This format cannot be imported'],
    ['incomplete JSON', '{"log":{"entries":[{"req', 'JSON is not valid'],
    ['invalid YAML', 'openapi: 3.0.0\n  paths: [', 'neither JSON nor YAML'],
  ])('refuses %s with a hint', async (_, text, words) => {
    await expect(imported(text)).rejects.toMatchObject({
      code: 'bad-input',
      message: expect.stringContaining(words),
      hint: expect.stringMatching(/./),
    })
  })
})

it.each(['k6', 'har'] as const)('a Postman environment is refused even if the format %s is given', async (format) => {
  await expect(imported('{"values":[{"key":"host","value":"a.test"}]}', { format })).rejects.toMatchObject({
    message: expect.stringContaining('Postman'),
  })
})

it('a task file opens on a screen without its secrets, but the command line refuses it', async () => {
  const url = 'http://127.0.0.1:9/?key={{env.KEY}}&user={{env.NAME}}'
  const text = JSON.stringify({ schema: 'stampede.task/1', load: { rate: 1, duration: '1s' }, request: { url } })
  const ownEnvironments = [{ name: 'staging', variables: { NAME: 'ada' } }]
  expect((await importText({ format: 'auto', text, ownEnvironments })).spec.env).toEqual({ KEY: MASK })
  await expect(importText({ format: 'auto', text })).rejects.toMatchObject({ code: 'bad-input' })
})

it('a task file is imported unchanged', async () => {
  const { format, spec, skipped } = await imported(
    'schema: stampede.task/1\nload: { rate: 1, duration: 1s }\nrequest: { url: http://x/ }',
  )
  expect({ format, skipped, url: spec.request.url }).toEqual({ format: undefined, skipped: [], url: 'http://x/' })
})

describe('a malicious file', () => {
  const deep = (open: string, close: string): string => open.repeat(100_000) + close.repeat(100_000)
  const bomb = `a: &a [x,x,x,x,x,x,x,x,x]\n${'bcdefghij'
    .split('')
    .map((name, i) => `${name}: &${name} [${Array(9).fill(`*${'abcdefghi'[i]}`).join(',')}]`)
    .join('\n')}\n`
  it.each<[string, string]>([
    ['deeply nested lists', `{"log":{"entries":${deep('[', ']')}}}`],
    ['deeply nested objects', `{"openapi":"3.0.0","paths":${deep('{"a":', '}').replace('}', '1}')}}`],
    ['deeply nested YAML', `openapi: 3.0.0\npaths: ${'['.repeat(20_000)}`],
    ['exponentially growing aliases', `openapi: 3.0.0\n${bomb}`],
    ['an alias that contains itself', 'openapi: 3.0.0\npaths: &p { /a: *p }'],
    [
      'deeply nested folders',
      `{"info":{"schema":"getpostman.com"},"item":${'[{"item":'.repeat(1000)}[]${'}]'.repeat(1000)}}`,
    ],
    ['more than 32 MiB', `{"a":"${'x'.repeat(33_554_432)}"}`],
    ['millions of values', `{"log":{"entries":[${'[],'.repeat(5_000_001)}1]}}`],
  ])('with %s is refused', async (_, text) => {
    expect(await importOrRefuse({ format: 'auto', text })).toBeNull()
  })

  it('cannot change the prototype of objects', async () => {
    const text = `{"openapi":"3.0.0","info":{"title":"x"},"servers":[{"url":"http://x"}],"__proto__":{"polluted":1},"paths":{"/a":{"post":{"requestBody":{"content":{"application/json":{"example":{"__proto__":{"polluted":1},"constructor":{"prototype":{"polluted":1}}}}}}}}},"components":{"schemas":{"__proto__":{"polluted":1}}}}`
    expect(await importOrRefuse({ format: 'openapi', text })).not.toBeNull()
    expect(
      await importOrRefuse({
        format: 'auto',
        text: 'openapi: 3.0.0\n__proto__: { polluted: 1 }\npaths: { /a: { get: { __proto__: { polluted: 1 } } } }',
      }),
    ).not.toBeNull()
    expect(({} as Record<string, unknown>)['polluted']).toBeUndefined()
  })

  it('with random values in random places is imported as a valid task or refused with a hint', async () => {
    const documents = FILES.filter((name) => /har|json$|yaml/.test(name)).map((name) =>
      corpus(name).replace(/^\ufeff/, ''),
    )
    const { parse } = await import('yaml')
    const trees = documents.map((text) => (text.startsWith('{') ? JSON.parse(text) : parse(text)) as unknown)
    const junk = fc.oneof(
      fc.anything({ maxDepth: 2 }),
      fc.constantFrom<unknown>(
        null,
        '',
        0,
        -1,
        1e308,
        true,
        [],
        {},
        '{{',
        '{{x}}',
        'http://',
        '://',
        'a\r\nb',
        '\ud800',
        { $ref: '#/components/schemas/NewAnimal' },
        { $ref: '#/' },
        { $ref: '#/paths' },
        [[[]]],
        'x'.repeat(70_000),
      ),
    )
    await fc.assert(
      fc.property(
        fc.constantFrom(...trees),
        fc.array(fc.tuple(fc.nat(), junk), { minLength: 1, maxLength: 4 }),
        async (tree, changes) => {
          const copy = structuredClone(tree)
          // Cloned, so that no value can contain itself.
          for (const [place, value] of changes) replaceAt(copy, place, structuredClone(value))
          const text = JSON.stringify(copy)
          if (text !== undefined) await importOrRefuse({ format: 'auto', text })
        },
      ),
      { numRuns: 200 },
    )
  })

  it('that is truncated or changed at random is imported as a valid task or refused with a hint', async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom(...FILES),
        fc.nat(),
        fc.string({ unit: 'binary', maxLength: 3 }),
        fc.boolean(),
        async (name, place, change, isCut) => {
          const text = corpus(name)
          const at = place % text.length
          await importOrRefuse({ format: 'auto', text: text.slice(0, at) + change + (isCut ? '' : text.slice(at + 1)) })
        },
      ),
      { numRuns: 150 },
    )
  })
})

describe('importInThread', () => {
  it('returns the same result as importText', async () => {
    const input: ImportInput = { format: 'auto', text: corpus('shop-2.1.postman.json'), select: ['Create'] }
    expect(await importInThread(entries.importer, input)).toEqual(await importText(input))
  })

  it('returns the error with its message and problems', async () => {
    await expect(importInThread(entries.importer, { format: 'har', text: '{}' })).rejects.toMatchObject({
      code: 'bad-input',
      message: expect.stringContaining('log.entries'),
      problems: [{ path: 'text' }],
      // The message key lets the screens translate the error.
      messages: { message: { key: 'har.invalid' } },
    })
  })

  it('stops an import that takes too long', async () => {
    await expect(
      importInThread(
        entries.importer,
        {
          format: 'auto',
          text: `openapi: 3.0.0\npaths:\n${'  /a: { get: { summary: "x" } }\n'.replace('/a', '/').repeat(1)}${Array.from({ length: 200_000 }, (_, i) => `  /p${i}: { get: {} }\n`).join('')}`,
        },
        50,
      ),
    ).rejects.toMatchObject({ code: 'bad-input', message: expect.stringContaining('longer than') })
  })

  it('does not read files that the text refers to', async () => {
    expect(existsSync('package.json')).toBe(true)
    const result = await importInThread(entries.importer, {
      format: 'vegeta',
      text: 'POST http://x.test/\n@package.json\n\nGET http://x.test/',
    })
    expect(result.skipped).toMatchObject([{ what: '@package.json', sentence: { key: 'imports.skipped.body-file' } }])
  })
})

/** Sets the value at the n-th place of the tree. */
function replaceAt(tree: unknown, place: number, value: unknown): void {
  const places: [Record<string, unknown>, string][] = []
  const visit = (node: unknown): void => {
    if (typeof node !== 'object' || node === null) return
    for (const key of Object.keys(node)) {
      places.push([node as Record<string, unknown>, key])
      visit((node as Record<string, unknown>)[key])
    }
  }
  visit(tree)
  const found = places[place % Math.max(1, places.length)]
  if (found !== undefined) found[0][found[1]] = value
}

it('a JSON document in one line is not mistaken for a list of requests', async () => {
  const collection = {
    info: { name: 'shop', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' },
    item: [{ name: 'a', request: { method: 'GET', url: 'http://127.0.0.1:9/a' } }],
  }
  expect((await importText({ format: 'auto', text: JSON.stringify(collection) })).format).toBe('postman')
  expect((await importText({ format: 'auto', text: '{"method":"GET","url":"http://127.0.0.1:9/a"}' })).format).toBe(
    'vegeta',
  )
})

it('a name with a variable that a task has too does not refuse the import', async () => {
  const item = ['Order {{seq}}', 'Login {{env.user}} {{user.id}}'].map((name) => ({
    name,
    request: 'http://api.test/',
  }))
  const { spec } = await imported({ info: { name: 'Shop {{seq}}' }, item }, { format: 'postman' })
  expect([spec.name, ...spec.steps!.map(({ name }) => name)]).toEqual([
    'Shop {seq}',
    'Order {seq}',
    'Login {env.user} {{user.id}}',
  ])
})
