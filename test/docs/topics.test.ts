import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { wholeIndex } from '../../src/main/cli/input/manual-index.ts'
import { termsOfManual } from '../../src/main/cli/input/manual-search.ts'
import { findSections, readSections } from '../../src/main/cli/input/manual-topic.ts'
import { hasDesktop } from '../../src/main/cli/output/browser.ts'
import { IMPORT_FORMATS } from '../../src/shared/task/import-record.ts'
import { linkOfImport } from '../../src/shared/contract/import-pages.ts'
import { OUTCOME_LINKS, topicOf } from '../../src/shared/results/manual-links.ts'

const sections = readSections(fileURLToPath(new URL('../../docs', import.meta.url)))
const index = wholeIndex(termsOfManual(sections))
const find = (topic: string) => findSections(sections, topic, () => index)

test.each([
  ['steps', 'steps'],
  ['Task fields', 'task-fields'],
  ['docs/reference/steps.md#log-out', 'steps/log-out'],
  ['redis/access-to-redis', 'redis/access-to-redis'],
  ['csrf', 'logins-and-data/a-csrf-token'],
  ['follow a link', 'variables/follow-a-link'],
  ['retry', 'steps/retry'],
  ['retry after 503', 'steps/retry'],
  ['gzip', 'code/gzip-a-request-body'],
  ['gzip request body', 'code/gzip-a-request-body'],
  ['ulimit', 'troubleshooting/too-many-open-files'],
  ['ports-exhausted', 'troubleshooting/ports-exhausted'],
  ['rate-not-reached', 'warnings/rate-not-reached'],
  ['How many users do I need?', 'load/how-many-users-do-i-need'],
  ['soak test', 'load/smoke-stress-spike-and-soak-tests'],
  ['self signed', 'troubleshooting/a-self-signed-certificate'],
  ['exit codes', 'endings/exit-codes'],
  ['ECONNREFUSED', 'troubleshooting/requests-fail'],
  ['environment', 'environments'],
  ['--rate', 'commands/common-options'],
  ['Postman', 'postman'],
  ['newman', 'postman'],
  ['k6', 'scripts'],
  ['.http', 'http-files'],
  ['jmeter-code', 'jmeter/groovy-and-beanshell-scripts'],
  ['prompt length in tokens', 'variables/prompts-of-a-given-length'],
  ['MCP', 'examples/mcp'],
  ['load test an LLM', 'test-a-language-model'],
  ['kubernets', 'kubernetes'],
  ['登录', 'first-test.zh-CN/2-登录'],
])('"%s" leads to %s', (words, topic) => {
  const [best] = find(words)
  expect([topicOf(best), best.isFar ?? false]).toEqual([topic, false])
})

test.each(['SCP', 'test an SMTP server', 'video streaming with HLS bitrate'])('nothing fits "%s"', (words) =>
  expect(find(words)[0]?.isFar ?? true).toBe(true),
)

test.each([
  ['imports/postman-scripts', 'reference/postman'],
  ['imports/openapi-documents', 'reference/openapi'],
  ['docs/reference/imports.md#bruno-collections', 'reference/bruno'],
  ['imports/processors', 'reference/artillery'],
  ['fleet/kubernetes', 'reference/kubernetes'],
  ['jmeter-code/what-is-translated', 'reference/jmeter'],
  ['steps/nope', 'reference/steps'],
])('the section "%s", which has moved or gone, leads to the page %s', (topic, page) =>
  expect(find(topic)[0]?.page).toBe(page),
)

test('each section has a topic of its own, including those that endings link to', () => {
  const topics = sections.filter(({ page }) => !page.startsWith('internals/')).map(topicOf)
  expect(topics.filter((topic, i) => topics.indexOf(topic) !== i)).toEqual([])
  expect(topics).toEqual(expect.arrayContaining(Object.values(OUTCOME_LINKS).map(topicOf)))
})

test.each(IMPORT_FORMATS)('an import of %s links to a page that begins with its command', (format) => {
  const [page] = find(topicOf(linkOfImport(format)))
  expect(page).toMatchObject(linkOfImport(format))
  expect(page!.text).toMatch(/^# .*\n\n```sh\n(?:#.*\n)?stampede run /)
})

test.each([
  ['linux', { DISPLAY: ':0' }, true],
  ['linux', {}, false],
  ['darwin', {}, true],
  ['darwin', { SSH_CONNECTION: '10.0.0.1 5 10.0.0.2 22' }, false],
] as const)('on %s with %j, a browser is opened: %s', (platform, env, expected) =>
  expect(hasDesktop({ platform, env })).toBe(expected),
)
