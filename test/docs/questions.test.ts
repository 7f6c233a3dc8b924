import { fileURLToPath } from 'node:url'
import MiniSearch from 'minisearch'
import { expect, onTestFinished, test, vi } from 'vitest'
import { readIndex, textOfIndex, wholeIndex } from '../../src/main/cli/input/manual-index.ts'
import { PAGES, searchOf, termsOfManual } from '../../src/main/cli/input/manual-search.ts'
import { SYNONYMS } from '../../src/main/cli/input/manual-synonyms.ts'
import { readSections } from '../../src/main/cli/input/manual-topic.ts'
import { termsOf } from '../../src/main/cli/input/manual-words.ts'
import { topicOf } from '../../src/shared/results/manual-links.ts'

const sections = readSections(fileURLToPath(new URL('../../docs', import.meta.url)))
const terms = termsOfManual(sections)
const search = searchOf(sections, wholeIndex(terms))
const firstThree = (question: string): string[] =>
  search(question)
    .slice(0, 3)
    .map(({ section }) => topicOf(section))

test.each([
  ['What replaces the Constant Throughput Timer?', /limit-the-rate/],
  ['Locust: choosing a spawn rate', /ramp-up/],
  ['a feeder in Gatling with one account each', /data-files|csv-file/],
  ['JMeter correlation of an order id', /extract-values/],
  ['sleeping between two calls in k6', /think-time/],
  ['my JWT expires halfway', /log-in-again|refresh-tokens/],
  ['PKIX path building failed on staging', /self-signed/],
  ['lots of "socket hang up" at 300 VUs', /requests-fail/],
  ['BindException after a minute', /ports-exhausted/],
  ['break the build if the SLA is missed', /fail-a-pipeline|thresholds/],
  ['is latency the same as elapsed?', /figures-mean|response-times/],
  ['Where is View Results Tree?', /try-one-iteration/],
  ['a rendezvous before checkout', /same-moment/],
  ['IP spoofing for each thread', /source-addresses/],
  ['posting a PDF as form data', /upload-a-file/],
  ['master and slaves on three boxes', /several-machines|^cluster/],
  ['finding the breaking point of our API', /capacity/],
  ['throughput stays low although I add threads', /rate-is-not-reached/],
  ['quit after exactly 500 requests', /number-of-iterations/],
  ['count a 404 as a success', /^checks/],
  ['can it act like a slow network?', /not-supported/],
  ['every thread needs its own password', /csv-file|row-for-each-user/],
  ['repeat a call until the job is done', /loops-with-a-condition/],
  ['one check that is common to my requests', /^checks/],
  ['five iterations per VU', /number-of-iterations|tasks\/load/],
  ['freeze a test: pause now, resume later', /not-supported/],
  ['who may use the web UI? I need read-only', /console-for-a-team/],
  ['convert an existing JMeter plan', /jmeter|other-tools/],
  ['run a k6 script', /^k6-scripts/],
  ['import a Postman collection', /postman|other-tools/],
])('"%s" is answered by one of the first three sections', (question, topic) =>
  expect(firstThree(question)).toContainEqual(expect.stringMatching(topic)),
)

test.each(['JMeter', 'k6', 'Gatling', 'Artillery'])('naming %s does not lead away from the answer', (tool) =>
  expect(firstThree(`How do I follow redirects in ${tool}?`)[0]).toBe('connections/redirects'),
)

test.each([
  ['extracts', 'extracted', 'extraction'],
  ['retry', 'retries', 'retried'],
  ['stop', 'stopped', 'stopping'],
  ['cookie', 'cookies', 'Cookies'],
  ['validate', 'validation', 'validating'],
  ['warm-up', 'warm up', 'warmup'],
  ['thinkTime', 'think_time', 'the think times'],
])('%s, %s and %s are the same', (first, ...others) =>
  expect(others.map(termsOf)).toEqual([termsOf(first), termsOf(first)]),
)

test.each([
  ['container', 'contains'],
  ['generator', 'general'],
  ['https', 'http'],
  ['iterate', 'iteration'],
])('%s and %s differ', (one, other) => expect(termsOf(one)).not.toEqual(termsOf(other)))

test('the label of a forum title does not count', () =>
  expect(firstThree('Feature request: cookie jar')).toEqual(firstThree('cookie jar')))

test('a match has the row of a table that answers', () => {
  expect(search('connection reset by peer')[0]!.passage).toMatch(/^`reset`.*ECONNRESET/)
})

test('each page with a rank of its own exists', () => {
  const existing = new Set(sections.map(({ page }) => page))
  const named = Object.values(PAGES).flat()
  expect(named.filter((page) => !existing.has(page))).toEqual([])
})

test('each synonym leads to words that the manual has', () => {
  const known = new Set(sections.flatMap(({ ownText }) => termsOf(ownText)))
  const phrases = Object.keys(SYNONYMS).flatMap((ours) => ours.split(', '))
  expect(
    phrases.filter((ours) => termsOf(ours).length === 0 || !termsOf(ours).every((term) => known.has(term))),
  ).toEqual([])
})

test('the stored index gives the same answers, and loads only the terms of a question', () => {
  const stored = searchOf(sections, readIndex(textOfIndex(terms)))
  const [add, load] = [vi.spyOn(MiniSearch.prototype, 'add'), vi.spyOn(MiniSearch, 'loadJS')]
  onTestFinished(() => void vi.restoreAllMocks())
  expect(stored('how do I log in once per user')).toEqual(search('how do I log in once per user'))
  expect(add).not.toHaveBeenCalled()
  expect(load.mock.calls.map(([loaded]) => loaded.index.length < 100)).toEqual([true, true])
  expect(stored('treshold')).toEqual(search('treshold'))
})
