import { scriptText } from './workloads.ts'

/** Users who log in once, and then read a list and one of its items, with a pause after each. */
export interface Crowd {
  url: string
  users: number
  rampSeconds: number
  /** Includes the ramp. */
  seconds: number
  /** The shortest pause. The longest is twice as long. */
  pauseSeconds: number
}

export function crowdFiles(crowd: Crowd): { task: object; taskWithCode: object; script: string } {
  const { url, users, rampSeconds, seconds, pauseSeconds } = crowd
  const load = { users, ramp: `${rampSeconds}s`, duration: `${seconds}s` }
  const thinkTime = `${pauseSeconds}s-${2 * pauseSeconds}s`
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
        item,
      ],
    },
    taskWithCode: {
      load,
      code: { after: `pm.test('ok', () => pm.response.to.have.status(200))` },
      steps: [{ ...login, after: keep('token') }, { ...list, before, after: keep('id') }, item],
    },
    script: scriptOf(crowd),
  }
}

function scriptOf({ url, users: target, rampSeconds, seconds, pauseSeconds }: Crowd): string {
  const stages = [rampSeconds, seconds - rampSeconds].map((length) => ({ duration: `${length}s`, target }))
  const code = `token ??= checked(http.post('${url}/login', { u: __VU })).json('token')
  const id = checked(http.get('${url}/list', { headers: { authorization: 'Bearer ' + token } })).json('id')
  sleep(${pauseSeconds} * (1 + Math.random()))
  checked(http.get('${url}/item/' + id, { tags: { name: 'item' } }))
  sleep(${pauseSeconds} * (1 + Math.random()))`
  const top = `let token
function checked(response) {
  check(response, { ok: (r) => r.status === 200 })
  return response
}`
  return scriptText(code, { scenarios: { crowd: { executor: 'ramping-vus', stages, gracefulStop: '1s' } } }, top)
}
