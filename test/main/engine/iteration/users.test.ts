import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { runFlow } from '../../../support/flow-run.ts'

/** A shop whose pages need the cookie and the token of a login. Some logins can be refused. */
async function shop(refused = 0) {
  const seen = { logins: 0, pages: 0, strangers: 0, users: new Set<string>() }
  const server = createServer((request, response) => {
    const { url = '', headers } = request
    if (url.startsWith('/login')) {
      const id = String(++seen.logins)
      response.statusCode = seen.logins <= refused ? 503 : 200
      response.setHeader('set-cookie', `sid=${id}`)
      response.end(JSON.stringify({ token: id }))
      return
    }
    seen.pages++
    const id = String(headers['authorization'])
    if (headers['cookie'] === `sid=${id}`) seen.users.add(id)
    else seen.strangers++
    response.end(JSON.stringify({ token: id }))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const headers = { authorization: '{{step.token}}' }
  const login = { name: 'login', once: 'user', request: { url: `${url}/login` }, extract: { token: '$.token' } }
  const page = (name: string, more: object = {}): object => ({
    name,
    request: { url: `${url}/${name}`, headers },
    ...more,
  })
  return { seen, login, page, url }
}

const load = { connections: 4, requests: 40 }

describe('steps that are executed once per virtual user', () => {
  it.each([
    ['in sequence', {}, 80],
    ['by weight', { stepOrder: 'weighted' }, 40],
    ['in a flow', { flow: ['list', { parallel: ['list', 'show'] }] }, 120],
  ])('come first, and their values and cookies last for all iterations %s', async (_, order, pages) => {
    const { seen, login, page } = await shop()
    const { aggregate } = await runFlow({ load, steps: [page('list'), page('show'), login], ...order })
    expect(aggregate.errors()).toEqual([])
    expect(aggregate.ledger()).toMatchObject({ completed: 40, failed: 0 })
    expect(seen).toMatchObject({ logins: 4, pages, strangers: 0 })
    expect(seen.users.size).toBe(4)
    expect(aggregate.steps().find(({ name }) => name === 'login')?.requests).toBe(4)
  })

  it('are executed again in the next iteration if they fail', async () => {
    const { seen, login, page } = await shop(3)
    const { aggregate } = await runFlow({ load: { connections: 1, requests: 10 }, steps: [login, page('list')] })
    expect(aggregate.ledger()).toMatchObject({ completed: 10, failed: 3 })
    expect(seen).toMatchObject({ logins: 4, pages: 7, strangers: 0 })
  })

  it.each(['fail-at-end', 'continue'])('are executed again if their value is missing, with %s', async (onFailure) => {
    const { seen, login, page } = await shop(1)
    const steps = [{ ...login, onFailure, extract: { token: 'body "([2-9])"' } }, page('list')]
    const { aggregate } = await runFlow({ load: { connections: 1, requests: 10 }, steps })
    expect(aggregate.ledger()).toMatchObject({ completed: 10, failed: 1 })
    expect(seen).toMatchObject({ logins: 2, pages: 9, strangers: 0 })
  })

  it('are executed again if a later step fails to replace their value', async () => {
    const { seen, login, page } = await shop()
    const steps = [login, page('list', { extract: { token: 'body "([2-9])"' } })]
    const { aggregate } = await runFlow({ load: { connections: 1, requests: 10 }, steps })
    expect(aggregate.ledger()).toMatchObject({ completed: 10, failed: 1 })
    expect(seen).toMatchObject({ logins: 2, pages: 10, strangers: 0 })
  })

  it('belong to one user, also while others pause', async () => {
    const { seen, login, page } = await shop()
    const { aggregate } = await runFlow({ load, steps: [login, page('list', { thinkTime: '20ms' })] })
    expect(aggregate.ledger()).toMatchObject({ completed: 40, failed: 0 })
    expect(seen).toMatchObject({ logins: 4, strangers: 0 })
    expect(seen.users.size).toBe(4)
  })

  it('can extract values that later steps replace for all further iterations', async () => {
    const { seen, login, page } = await shop()
    const next = page('list', { extract: { token: '$.token' } })
    const { aggregate } = await runFlow({ load: { connections: 1, requests: 5 }, steps: [login, next] })
    expect(aggregate.ledger()).toMatchObject({ completed: 5, failed: 0 })
    expect(seen).toMatchObject({ logins: 1, pages: 5, strangers: 0 })
  })
})

describe('cookies', () => {
  it.each([
    ['of the virtual user, with "user"', 'user', 1],
    ['of the iteration, with true', true, 10],
  ])('have the scope %s', async (_, cookies, visitors) => {
    const sent: string[] = []
    const server = createServer(({ headers: { cookie = '' } }, response) => {
      sent.push(cookie)
      if (cookie === '') response.setHeader('set-cookie', `sid=${sent.length}`)
      response.end()
    })
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    onTestFinished(() => void server.close())
    const request = { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }
    await runFlow({ load: { connections: 1, requests: 10 }, cookies, steps: [{ request }, { request }] })
    expect(sent.filter((cookie) => cookie === '')).toHaveLength(visitors)
  })
})
