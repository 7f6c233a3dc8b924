import { describe, expect, it } from 'vitest'
import { isForeignPlan } from '../../../src/shared/imports/foreign-plan.ts'

describe('a plan of another tool is recognized', () => {
  it.each([
    ['JMeter', '<?xml version="1.0"?>\n<jmeterTestPlan version="1.2">'],
    ['Insomnia 4', '{"_type":"export","__export_format":4,"resources":[]}'],
    ['Insomnia 4 as YAML', '_type: export\n__export_format: 4\nresources: []\n'],
    ['Insomnia 5', 'type: collection.insomnia.rest/5.0\nname: Shop\ncollection: []\n'],
    ['Taurus', '---\n# a comment\nexecution:\n- concurrency: 10\n  scenario: shop\n'],
    ['Taurus as JSON', '{"scenarios":{},"execution":{"scenario":"shop"}}'],
    ['Artillery', 'config:\n  target: http://shop.test\nscenarios:\n  - flow: []\n'],
    ['Artillery without its config', 'scenarios:\r\n  # one\r\n  - name: a\r\n    flow: []\r\n'],
    ['Postman', '{"info":{"name":"Shop"},"item":[]}'],
    ['a Postman environment', '{"name":"e","values":[],"_postman_variable_scope":"environment"}'],
    ['HAR', '{"log":{"entries":[]}}'],
    ['OpenAPI', 'openapi: 3.0.0\npaths: {}\n'],
    ['k6 options', '{"vus":10,"duration":"30s"}'],
    ['a cURL command', '$ curl http://shop.test'],
    ['vegeta targets', '# shop\n\nGET http://shop.test/\n'],
    ['Locust', 'import time\nfrom locust import HttpUser\n'],
    ['Gatling', 'package shop\nimport io.gatling.core.Predef._\n'],
  ])('%s', (_, text) => expect(isForeignPlan(text)).toBe(true))

  it.each([
    ['a task file', 'schema: stampede.task/1\nscenarios: {}\nrequest:\n  body: |\n    execution: now\n'],
    ['a task without schema', 'load: { rate: 5 }\nrequest: { url: http://shop.test }\n'],
    ['a task as JSON', '{"schema":"stampede.task/1","execution":1}'],
    ['broken JSON', '{"execution":'],
    ['a URL', 'http://shop.test/execution:'],
  ])('but not %s', (_, text) => expect(isForeignPlan(text)).toBe(false))
})

it('a task after millions of comments is no plan', () => {
  expect(isForeignPlan(`${'#\n'.repeat(3_000_000)}request: { url: 'http://h/' }\n`)).toBe(false)
})
