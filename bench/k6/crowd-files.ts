import { scriptText } from './workloads.ts'

/** Users who log in once, and then read a list and one of its items, with a pause after each. */
export interface Crowd {
  url: string
  users: number
  rampSeconds: number
  /** Includes the ramp. */
  seconds: number
  pauseSeconds: number
}

/** The same requests in three forms. */
export interface Forms {
  task: object
  taskWithCode: object
  script: string
}

export const TEST_OF_STATUS = `pm.test('ok', () => pm.response.to.have.status(200))`

/** Each request after the login has its token, by which a server can tell the users apart. */
export function crowdFiles(crowd: Crowd): Forms {
  const { url, users, rampSeconds, seconds, pauseSeconds } = crowd
  const load = { users, ramp: `${rampSeconds}s`, duration: `${seconds}s` }
  const thinkTime = `${pauseSeconds}s`
  const login = { name: 'login', once: 'user', request: { url: `${url}/login`, form: { u: '{{uuid}}' } } }
  const list = { name: 'list', request: { url: `${url}/list` }, thinkTime }
  const item = { name: 'item', request: { url: `${url}/item/{{step.id}}` }, thinkTime }
  const headers = { authorization: 'Bearer {{step.token}}' }
  const keep = (name: string): string => `pm.variables.set('${name}', pm.response.json().${name})`
  const before = `pm.request.headers.add({ key: 'authorization', value: 'Bearer ' + pm.variables.get('token') })`
  return {
    task: {
      load,
      checks: ['status == 200'],
      steps: [
        { ...login, extract: { token: '$.token' } },
        { ...list, request: { ...list.request, headers }, extract: { id: '$.id' } },
        { ...item, request: { ...item.request, headers } },
      ],
    },
    taskWithCode: {
      load,
      code: { after: TEST_OF_STATUS },
      steps: [
        { ...login, after: keep('token') },
        { ...list, before, after: keep('id') },
        { ...item, before },
      ],
    },
    script: scriptOf(crowd),
  }
}

function scriptOf({ url, users: target, rampSeconds, seconds, pauseSeconds }: Crowd): string {
  const stages = [rampSeconds, seconds - rampSeconds].map((length) => ({ duration: `${length}s`, target }))
  const code = `token ??= checked(http.post('${url}/login', { u: __VU })).json('token')
  const headers = { authorization: 'Bearer ' + token }
  const id = checked(http.get('${url}/list', { headers })).json('id')
  sleep(${pauseSeconds})
  checked(http.get('${url}/item/' + id, { headers, tags: { name: 'item' } }))
  sleep(${pauseSeconds})`
  const top = `let token
function checked(response) {
  check(response, { ok: (r) => r.status === 200 })
  return response
}`
  const crowd = { executor: 'ramping-vus', startVUs: 0, stages, gracefulStop: '1s' }
  return scriptText(code, { scenarios: { crowd } }, top)
}
