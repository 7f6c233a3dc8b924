import { onTestFinished, describe, it, expect } from 'vitest'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { holdRefusingPort } from '../../../support/refusing-port.ts'
import { startShop } from '../../../support/shop.ts'

async function tried(steps: (url: string) => object[], more: object = {}) {
  const shop = await startShop()
  onTestFinished(shop.stop)
  return {
    shop,
    result: await tryOnce(requireTaskSpec({ load: { rate: 1, duration: '1s' }, steps: steps(shop.url), ...more })),
  }
}

describe('tryOnce with several steps', () => {
  it('names the variables whose values a response shows, but no secret', async () => {
    const login = { method: 'POST', body: '{"user":"{{draw.who}} {{env.API_KEY}}"}' }
    const { result } = await tried(
      (url) => [
        { name: 'login', request: { ...login, url: `${url}/login` }, extract: { token: '$.token' } },
        { name: 'list', request: { url: `${url}/orders`, headers: { authorization: 'Bearer {{step.token}}' } } },
      ],
      { draw: { who: 'u{{digits 9}}', other: '{{uuid}}', copy: '{{env.API_KEY}}' }, env: { API_KEY: 'k-123456789' } },
    )
    expect(result.steps[1].values).toEqual({ 'draw.who': expect.stringMatching(/^u\d{9}$/) })
  })

  it('returns the exchange and the extracted values of each step, without think time', async () => {
    const { shop, result } = await tried((url) => [
      {
        name: 'login',
        thinkTime: '10m',
        request: { method: 'POST', url: `${url}/login`, body: '{"user":"ada"}' },
        extract: { token: '$.token' },
      },
      {
        name: 'list',
        request: { url: `${url}/orders`, headers: { authorization: 'Bearer {{step.token}}' } },
        checks: ['$.user == "ada"'],
        extract: { id: '$.orders[0].id' },
      },
    ])
    expect(shop.counts.mixed).toEqual([])
    expect(result).toMatchObject({
      ok: true,
      status: 200,
      lane: { lane: 'http1' },
      checks: [
        { expression: '$.user == "ada"', ok: true, actual: '"ada"' },
        { expression: 'status < 400', ok: true },
      ],
    })
    expect(result.steps).toMatchObject([
      {
        name: 'login',
        ok: true,
        method: 'POST',
        url: `${shop.url}/login`,
        status: 200,
        extracted: { token: 'token of ada.0' },
        error: null,
      },
      { name: 'list', ok: true, method: 'GET', url: `${shop.url}/orders`, extracted: { id: 'ada-1' } },
    ])
    expect(result.steps![0]!.body).toContain('"token"')
    expect(result.steps![0]!.timings.connectMs).not.toBeNull()
    expect(result.steps![1]!.timings.connectMs).toBeNull()
  })

  it('ends with the step that fails, and returns the reason', async () => {
    const { result } = await tried((url) => [
      { name: 'a', request: { url: `${url}/status?of=200` }, extract: { id: '$.id' } },
      { name: 'b', request: { url: `${url}/status?of=200` } },
    ])
    expect(result).toMatchObject({
      ok: false,
      error: { kind: 'check', message: 'nothing found for id ($.id)' },
      steps: [{ name: 'a', ok: false, status: 200 }],
    })
    const silent = await holdRefusingPort()
    const gone = await tried(() => [{ name: 'gone', request: { url: silent.url } }])
    await silent.release()
    expect(gone.result).toMatchObject({ ok: false, status: null, error: { kind: 'refused' } })
  })

  it('tries every step of a weighted task', async () => {
    const { result } = await tried(
      (url) => [500, 200].map((of) => ({ name: `s${of}`, request: { url: `${url}/status?of=${of}` } })),
      { stepOrder: 'weighted' },
    )
    expect(result.steps!.map(({ name, ok }) => [name, ok])).toEqual([
      ['s500', false],
      ['s200', true],
    ])
    expect(result.ok).toBe(false)
  })
})
