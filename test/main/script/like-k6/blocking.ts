import type { ScriptCases } from './script-case.ts'

export const BLOCKING: ScriptCases = {
  'async functions do not overlap in their blocking calls': {
    body: `let token, total = 0
      async function page() {
        await http.asyncRequest('GET', __ENV.BASE)
        if (!token) token = (slow('login'), 't')
        total += echo(10).json()
      }
      await Promise.all([page(), page(), page()])
      see(total)`,
    seen: '(login login) 30',
  },
  'callbacks of promises wait for a blocking call, and come before timers': {
    body: `const done = new Promise((resolve) => setTimeout(() => resolve(see('timer')), 1))
      let n = 0
      Promise.resolve().then(() => n++).then(() => slow('then'))
      void (async () => { await null; n++ })()
      group('a', () => check(1, { a: () => !slow('a'), b: () => !slow('b') }))
      see(n)
      await done
      see(n)`,
    seen: '(a a) (b b) 0 (then then) timer 2',
  },
  'async functions take turns at each await': {
    body: `await Promise.all(['a', 'b'].map(async (name) => { for (const i of [1, 2, 3]) { slow(name + i); await (async () => {})() } }))`,
    seen: '(a1 a1) (b1 b1) (a2 a2) (b2 b2) (a3 a3) (b3 b3)',
  },
  'a rejection waits for a blocking call, but an exception does not': {
    body: `const all = [
        (async () => { try { await Promise.reject(1) } catch (_) { slow('catch') } })(),
        (async () => { try { await Promise.reject(1) } finally { see('finally') } })().catch(() => {}),
      ]
      try { slow('a'); throw 1 } catch (_) { see('own') }
      await Promise.all(all)`,
    seen: '(a a) own (catch catch) finally',
  },
  'a response and its callbacks wait for the blocking call of a timer': {
    body: `await new Promise((resolve) => setTimeout(() => {
        http.asyncRequest('GET', __ENV.BASE).then(() => resolve(see('response')))
        Promise.resolve().then(() => slow('a')).then(() => slow('b'))
        slow('timer')
      }, 1))`,
    seen: '(timer timer) (a a) (b b) response',
  },
  'async methods of built-in objects wait for the user that calls them': {
    init: `Array.prototype.inTurn = async function (visit) { for (const one of this) await visit(one) }`,
    body: `await Promise.all([['a', 'c'].inTurn(slow), ['b'].inTurn(slow)])`,
    seen: '(a a) (b b) (c c)',
  },
}
